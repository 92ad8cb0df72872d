import { hash } from 'node:crypto';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { ApiError } from '../../../src/cluster/client/api-error.js';
import { type OccurrenceIndex, parseIndex, partName } from '../../../src/dataplane/publish/published-occurrence.js';
import { cutOccurrence } from '../../support/encode-occurrence.js';
import { publicationOf } from '../../../src/dataplane/publish/publication.js';
import { SecretPublisher } from '../../../src/dataplane/publish/secret-publisher.js';
import { AppliedObjectsApi } from '../../cluster/apply/applied-objects-api.js';

const SECRETS = '/api/v1/namespaces/own/secrets';

let api: AppliedObjectsApi;
let warnings: object[];
beforeEach(() => {
  api = new AppliedObjectsApi();
  warnings = [];
});

const filesOf = (text: string) => [{ name: 'haproxy.cfg', text, sensitive: false }];

/** A new publisher each time, as each leader has its own. */
async function publish(text: string, signal?: AbortSignal): Promise<SecretPublisher> {
  const log = { warn: (fields: object): void => void warnings.push(fields) };
  const publisher = new SecretPublisher({ client: api, namespace: 'own', secret: 'published', log });
  await publisher.publish(publicationOf(filesOf(text)), `of ${text.slice(0, 9)}`, signal);
  return publisher;
}

function indexInForce(): OccurrenceIndex {
  const { data } = api.objects.get(`${SECRETS}/published`) as unknown as { data: Record<string, string> };
  return parseIndex(Buffer.from(data['index.json'] ?? '', 'base64').toString('utf8'));
}

async function partsOf(...texts: readonly string[]): Promise<string[]> {
  const cut = await Promise.all(texts.map((text) => cutOccurrence(filesOf(text), text)));
  return cut.flatMap(({ index }) => index.parts.map((digest) => `${SECRETS}/${partName('published', digest)}`));
}

const heldParts = (): string[] => [...api.objects.keys()].filter((path) => path !== `${SECRETS}/published`);

describe('published Secrets', () => {
  it('are the parts of the occurrence in force and of the one before', async () => {
    for (const text of ['one', 'two', 'three']) await publish(text);
    expect(indexInForce().occurrence).toBe('of three');
    expect(heldParts().sort()).toEqual((await partsOf('two', 'three')).sort());
  });

  it('are not asked for until a Retry-After has passed', async () => {
    const publisher = await publish('one');
    const attempt = (signal?: AbortSignal) => publisher.publish(publicationOf(filesOf('two')), 'two', signal);
    let calls = 0;
    api.before = () => {
      calls++;
      throw new ApiError(429, 'too many requests', 60_000);
    };
    await expect(attempt()).rejects.toThrow('too many requests');
    await expect(attempt(AbortSignal.timeout(20))).rejects.toThrow('aborted');
    expect(calls).toBe(1);
  });

  it('are not written again where they are the same', async () => {
    const lines = Array.from({ length: 40_000 }, (_, line) => hash('sha256', String(line)));
    let bytes = 0;
    api.before = ({ body }) => void (bytes += JSON.stringify(body ?? '').length);
    await publish(lines.join('\n'));
    const all = bytes;
    await publish(lines.with(20_000, 'changed').join('\n'));
    expect(bytes - all).toBeLessThan(all / 3);
  });

  it('are listed again only after another leader has published or a part was lost', async () => {
    const publisher = await publish('one');
    const lists = async (text: string): Promise<boolean> => {
      api.calls.length = 0;
      await publisher.publish(publicationOf(filesOf(text)), text);
      expect(heldParts()).toEqual(expect.arrayContaining(await partsOf(text)));
      expect(heldParts().length).toBeLessThanOrEqual(2);
      return api.calls.includes('GET own/secrets');
    };
    for (const text of ['two', 'three', 'one']) expect(await lists(text)).toBe(false);
    for (const text of ['four', 'five']) await publish(text);
    expect(await lists('one')).toBe(true);
    for (const path of heldParts()) api.objects.delete(path);
    expect(await publisher.isIntact(new AbortController().signal)).toBe(false);
    expect(await lists('one')).toBe(true);
  });

  /** Another leader publishes the first text after this call; its parts are still there, and used again. */
  function publishAfter(call: string): void {
    api.after = async (title) => {
      if (title !== call) return;
      api.after = () => undefined;
      await publish('one');
    };
  }

  it('of a new leader are not removed by one that had stood still since it wrote its index', async () => {
    for (const text of ['one', 'two']) await publish(text);
    publishAfter('PUT secrets/published');
    await publish('three');
    expect(indexInForce().occurrence).toBe('of one');
    expect(heldParts()).toEqual(expect.arrayContaining(await partsOf('one')));
  });

  it('of a new leader stay in force when one writes that had stood still since it looked for parts', async () => {
    for (const text of ['one', 'two']) await publish(text);
    publishAfter('GET own/secrets');
    await expect(publish('three')).rejects.toThrow('another replica published concurrently');
    expect(indexInForce().occurrence).toBe('of one');
  });

  it('are published although old ones could not be removed', async () => {
    for (const text of ['one', 'two']) await publish(text);
    api.before = (_, title) => {
      if (title.startsWith('DELETE ')) throw new ApiError(429, 'too many requests');
    };
    await publish('three');
    expect([indexInForce().occurrence, heldParts().length]).toEqual(['of three', 3]);
    expect(warnings).toEqual([expect.objectContaining({ problem: 'too many requests' })]);
    api.before = () => undefined;
    await publish('four');
    expect(heldParts().sort()).toEqual((await partsOf('three', 'four')).sort());
  });

  it('are not named by an index where a quota has refused one as a conflict', async () => {
    await publish('one');
    api.before = ({ method }) => {
      if (method === 'POST') throw new ApiError(409, 'Operation cannot be fulfilled on resourcequotas "all"');
    };
    await expect(publish('two')).rejects.toThrow('Cannot publish of two');
    expect(indexInForce().occurrence).toBe('of one');
  });

  it('count as there while the API server does not say that they are gone', async () => {
    const publisher = await publish('one');
    const { signal } = new AbortController();
    api.objects.clear();
    expect(await publisher.isIntact(signal)).toBe(false);
    api.before = () => {
      throw new ApiError(503, 'no leader');
    };
    expect(await publisher.isIntact(signal)).toBe(true);
  });

  it('are touched no more when the term is over', async () => {
    await publish('one');
    await publish('two');
    const term = new AbortController();
    api.after = (title) => {
      if (title === 'PUT secrets/published') term.abort();
    };
    api.calls.length = 0;
    await expect(publish('three', term.signal)).rejects.toThrow('aborted');
    expect(api.calls.at(-1)).toBe('PUT secrets/published');
    expect(heldParts()).toHaveLength(3);
  });
});
