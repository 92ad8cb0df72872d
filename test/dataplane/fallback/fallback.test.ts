import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, jest } from '@jest/globals';
import { Fallback, fallbackSecret, type FallbackStore } from '../../../src/dataplane/fallback/fallback.js';
import { until } from '../../support/until.js';

const files = (text: string) => [{ name: 'haproxy.cfg', text, sensitive: false }];

function setUp() {
  const save = jest.fn<FallbackStore['save']>().mockResolvedValue(undefined);
  const clear = jest.fn<FallbackStore['clear']>().mockResolvedValue(undefined);
  const warn = jest.fn();
  const saved = () => save.mock.calls.map(([given]) => given[0]?.text);
  return { save, clear, warn, saved, term: new AbortController(), fallback: new Fallback([{ save, clear }], { warn }) };
}

describe('the fallback', () => {
  it('writes only the newest output, and nothing after the term has ended', async () => {
    const { fallback, term, saved } = setUp();
    for (const text of ['a', 'b']) fallback.save(files(text), term.signal);
    await setImmediate();
    fallback.save(files('c'), term.signal);
    term.abort();
    await setImmediate();
    expect(saved()).toEqual(['b']);
  });

  it('retries a failed write', async () => {
    const { fallback, term, save, saved, warn } = setUp();
    save.mockRejectedValueOnce(new Error('disk full'));
    fallback.save(files('a'), term.signal);
    await until(() => saved().length === 2);
    expect(warn.mock.calls).toEqual([[expect.objectContaining({ problem: 'disk full' }), expect.any(String)]]);
  });

  it('restores the newest output when it is deleted', async () => {
    const { term, save, clear, saved, warn } = setUp();
    const isIntact = jest.fn(async () => true);
    const fallback = new Fallback([{ save, clear, isIntact }], { warn }, 1);
    for (const text of ['a', 'b']) fallback.save(files(text), term.signal);
    await until(() => isIntact.mock.calls.length > 1);
    isIntact.mockResolvedValueOnce(false);
    await until(() => saved().length === 2);
    term.abort();
    expect(saved()).toEqual(['b', 'b']);
  });

  it('is cleared once per term', async () => {
    const { fallback, term, clear } = setUp();
    for (const { signal } of [term, term, new AbortController()]) {
      fallback.clear(signal);
      await setImmediate();
    }
    expect(clear).toHaveBeenCalledTimes(2);
  });

  it('has a Secret name that fits a label', () => {
    expect(fallbackSecret('a'.repeat(63))).toHaveLength(63);
  });
});
