import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';

import { ColdWatch } from '../../src/reconcile/cold-watch.js';
import type { RenderProgress } from '../../src/render/protocol/progress.js';

const PROGRESS: RenderProgress = {
  stage: 'instances',
  done: 40,
  known: 100,
  heapMiB: 90,
  instance: 'site of sites a/b',
};

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

function open(isOnTrial = false): {
  watch: ColdWatch;
  host: { rooted: boolean; rendersCold: boolean; progress: RenderProgress };
  lines: object[];
} {
  const host = { rooted: false, rendersCold: false, progress: PROGRESS };
  const lines: object[] = [];
  const warn = (fields: object, message: string): void => void lines.push({ ...fields, message });
  const watch = new ColdWatch(host, 30_000, { warn } as ConstructorParameters<typeof ColdWatch>[2], () => isOnTrial);
  return { watch, host, lines };
}

describe('the warning of a cold render', () => {
  it('comes once the render passes render.timeout, with its progress, the effect and the fix', () => {
    const { watch, lines } = open();
    watch.begin();
    jest.advanceTimersByTime(29_999);
    expect(lines).toEqual([]);
    jest.advanceTimersByTime(1);
    expect(lines).toEqual([
      expect.objectContaining({ done: 40, known: 100, heapMiB: 90, instance: 'site of sites a/b', stage: 'instances' }),
    ]);
    expect(lines[0]).toMatchObject({ effect: expect.any(String), fix: expect.any(String) });
  });

  it.each([
    [false, 'this replica cannot judge reviews'],
    [true, 'the previous configuration stays in use'],
  ])('says who answers reviews, if the configuration is on trial: %s', (isOnTrial, effect) => {
    const { watch, lines } = open(isOnTrial);
    watch.begin();
    jest.advanceTimersByTime(30_000);
    expect(lines).toMatchObject([{ effect: expect.stringContaining(effect) }]);
  });

  it('names the stage if no instance is running', () => {
    const { watch, host, lines } = open();
    host.progress = { ...PROGRESS, stage: 'outputs', instance: '' };
    watch.begin();
    jest.advanceTimersByTime(30_000);
    expect(lines).toMatchObject([{ fix: expect.stringMatching(/the templates of the outputs$/) }]);
    expect(lines[0]).not.toHaveProperty('instance');
  });

  it('comes once, however long it takes and however often it is tried', () => {
    const { watch, lines } = open();
    watch.begin();
    jest.advanceTimersByTime(90_000);
    watch.end();
    watch.begin();
    jest.advanceTimersByTime(90_000);
    expect(lines).toHaveLength(1);
  });

  it('does not come for a render that ends in time, nor for a warm one', () => {
    const { watch, host, lines } = open();
    watch.begin();
    jest.advanceTimersByTime(29_000);
    watch.end();
    host.rooted = true;
    watch.begin();
    jest.advanceTimersByTime(90_000);
    expect(lines).toEqual([]);
  });

  it('comes again for the cold render of a later thread', () => {
    const { watch, host, lines } = open();
    watch.begin();
    jest.advanceTimersByTime(30_000);
    watch.end();
    host.rooted = true;
    watch.begin();
    watch.end();
    host.rooted = false;
    watch.begin();
    jest.advanceTimersByTime(30_000);
    expect(lines).toHaveLength(2);
  });

  it('comes for each cold render after a journal gap', () => {
    const { watch, host, lines } = open();
    Object.assign(host, { rooted: true, rendersCold: true });
    for (let gaps = 1; gaps <= 2; gaps++) {
      watch.begin();
      jest.advanceTimersByTime(30_000);
      watch.end();
      expect(lines).toHaveLength(gaps);
    }
    expect(lines[0]).toMatchObject({ message: 'a full render takes longer than render.timeout', done: 40 });
  });
});
