import { hash } from 'node:crypto';
import type { ServerResponse } from 'node:http';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import pino from 'pino';
import { ApiClient } from '../../../src/cluster/client/api-client.js';
import { OccurrenceDecoder } from '../../../src/dataplane/follow/occurrence-decoder.js';
import { OccurrenceFollower } from '../../../src/dataplane/follow/occurrence-follower.js';
import { SecretSource } from '../../../src/dataplane/follow/secret-source.js';
import { indexText, packPart, partName } from '../../../src/dataplane/publish/published-occurrence.js';
import { cutOccurrence } from '../../support/encode-occurrence.js';
import { until } from '../../support/until.js';
import { event, FakeApiServer, list, refusal } from '../../cluster/fake-api-server.js';
import { configOf } from '../stream/stream-site.js';
import { scaleBackoff } from '../../support/backoff.js';

describe('a follower', () => {
  let fake: FakeApiServer;
  let client: ApiClient;
  let follower: OccurrenceFollower;
  let source: SecretSource;
  let pods;
  let watch: ServerResponse | undefined;
  /** Packed, by the names of their Secrets. */
  const parts = new Map<string, Buffer>();
  const fetched: string[] = [];
  const taken: string[] = [];

  beforeEach(async () => {
    for (const kept of [fetched, taken]) kept.length = 0;
    parts.clear();
    watch = undefined;
    fake = await FakeApiServer.start();
    client = new ApiClient({ kubeconfig: fake.kubeconfig });
    const log = pino({ level: 'silent' });
    pods = 'all';
    source = new SecretSource({ client, namespace: 'own', secret: 'published', log }, () => follower.refresh());
    follower = new OccurrenceFollower({
      source,
      log,
      confirmedPods: () => pods,
      apply: async ({ list }, { occurrence }) => void taken.push(`${occurrence}: ${(await list()).files.length}`),
    });
    // The wait after a failure takes days.
    scaleBackoff(1_000_000);
  });

  afterEach(async () => {
    jest.restoreAllMocks();
    await follower.close();
    await source.reflector.close();
    await client.close();
    await fake.stop();
  });

  const indexSecret = (text: string, version: number): object => {
    const data = { 'index.json': Buffer.from(text).toString('base64') };
    return { metadata: { namespace: 'own', name: 'published', resourceVersion: String(version) }, data };
  };

  /** The text of its index. */
  async function publish(occurrence: string, ...texts: readonly string[]): Promise<string> {
    const files = texts.map((text, at) => ({ name: String(at), text, sensitive: false }));
    const cut = await cutOccurrence(files, occurrence);
    for (const [digest, part] of cut.parts) parts.set(partName('published', digest), await packPart(part));
    return indexText(cut.index);
  }

  async function follow(index: string): Promise<void> {
    fake.lists.push((response, query, request) => {
      if (query.has('fieldSelector')) return list(1, [indexSecret(index, 1)])(response, query, request);
      const name = request.url?.split('/').at(-1) ?? '';
      const part = parts.get(name);
      if (part === undefined) return refusal(404)(response, query, request);
      fetched.push(name);
      response.end(JSON.stringify({ data: { part: part.toString('base64') } }));
    });
    fake.watches.push((response) => {
      response.flushHeaders();
      watch = response;
    });
    source.reflector.start();
    await until(() => watch !== undefined);
  }

  let version = 1;
  const change = (index: string): void => void watch?.write(event('MODIFIED', indexSecret(index, ++version)));

  it('takes a newer occurrence at once while it waits after a failure', async () => {
    await follow(JSON.stringify({ occurrence: 'lost', parts: ['f'.repeat(64)] }));
    await until(() => follower.problem?.includes('404') === true);
    change(await publish('newer'));
    await until(() => taken.length > 0, 20_000, 'the newer occurrence');
    expect(taken).toEqual(['newer: 0']);
  });

  it('fetches no part until a Retry-After has passed', async () => {
    await follow(await publish('one'));
    await until(() => taken.length === 1);
    fake.lists.unshift(refusal(429, { 'retry-after': '60' }));
    const json = jest.spyOn(client, 'json');
    const decode = jest.spyOn(OccurrenceDecoder.prototype, 'decode');
    change(await publish('two', 'a'));
    await until(() => follower.problem !== undefined);
    // A new index ends the back-off.
    change(await publish('three', 'b'));
    await until(() => decode.mock.calls.length === 2);
    expect([json.mock.calls.length, follower.problem]).toEqual([1, expect.stringContaining('429')]);
  });

  it('gives up the Pod addresses of what it runs while the newest cannot be fetched', async () => {
    const cut = await cutOccurrence(
      [{ name: 'haproxy.cfg', text: configOf({ web: ['10.0.0.1'] }), sensitive: false }],
      'one',
    );
    for (const [digest, part] of cut.parts) parts.set(partName('published', digest), await packPart(part));
    await follow(indexText(cut.index));
    await follower.taken;
    change(JSON.stringify({ occurrence: 'lost', parts: ['f'.repeat(64)] }));
    await until(() => follower.problem?.includes('404') === true);
    pods = 'none';
    follower.refresh();
    await until(() => taken.length === 2);
    expect(taken).toEqual(['one: 1', 'one.unconfirmed: 1']);
  });

  it('fetches only what has changed', async () => {
    const lines = Array.from({ length: 30_000 }, (_, line) => hash('sha256', String(line)));
    await follow(await publish('one', lines.join('\n'), 'small'));
    await until(() => taken.length === 1);
    const all = fetched.splice(0).length;
    change(await publish('two', lines.join('\n'), 'small', 'more'));
    await until(() => taken.length === 2);
    expect([taken, fetched.length]).toEqual([['one: 2', 'two: 3'], 1]);
    expect(all).toBeGreaterThan(2);
  });

  it('keeps what it has when another version has written the index, and says what to do', async () => {
    await follow(await publish('one'));
    await until(() => taken.length === 1);
    change(JSON.stringify({ occurrence: 'other', digest: 'f'.repeat(64), parts: 1 }));
    await until(() => follower.problem !== undefined);
    expect(follower.problem).toContain('run the same version as the server');
    expect(follower.running?.occurrence).toBe('one');
  });
});
