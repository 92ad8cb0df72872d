import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import pino from 'pino';
import { ApiError } from '../../../src/cluster/client/api-error.js';
import { StatusWriter } from '../../../src/cluster/status/status-writer.js';
import type { EffectNews } from '../../../src/render/protocol/messages.js';
import type { ObjectChange } from '../../../src/render/protocol/objects.js';
import type { StatusPatch } from '../../../src/render/protocol/status.js';
import { type Body, MANAGER, StatusApi } from './status-api.js';

const TARGET = { alias: 'sites', apiVersion: 'example.org/v1', kind: 'Site', resource: 'sites' };

let api: StatusApi;
let term: AbortController;
let results: string[];
let conflicts: string[];
let log: Record<string, unknown>[];
let running: Promise<void>;

beforeEach(() => {
  jest.useFakeTimers();
  jest.spyOn(Math, 'random').mockReturnValue(0);
  api = new StatusApi();
  term = new AbortController();
  results = [];
  conflicts = [];
  log = [];
  running = Promise.resolve();
});
afterEach(async () => {
  term.abort();
  await running;
  jest.restoreAllMocks();
  jest.useRealTimers();
});

const pass = (ms = 0): Promise<void> => jest.advanceTimersByTimeAsync(ms);

function open(): StatusWriter {
  const writer = new StatusWriter({
    client: api,
    targets: [TARGET],
    manager: MANAGER,
    log: pino({ base: null }, { write: (line: string) => void log.push(JSON.parse(line) as Record<string, unknown>) }),
    onResult: (result) => results.push(result),
    onConflict: ({ name }, uid, problem) => conflicts.push(`${name} ${uid} ${problem}`),
  });
  return writer;
}

/** A writer that leads and has deployed what is patched. */
async function leading(
  patches: Readonly<Record<string, StatusPatch>>,
  listed: readonly ObjectChange[],
): Promise<StatusWriter> {
  const writer = open();
  writer.listed({ alias: 'sites' }, listed);
  running = writer.lead(term.signal);
  writer.accepted(news(patches, true), []);
  writer.deployed();
  await pass();
  return writer;
}

function news(patches: Readonly<Record<string, StatusPatch | undefined>>, whole = false): EffectNews {
  const statuses = Object.entries(patches).map(([name, patch]) => ({
    alias: 'sites',
    namespace: 'shop',
    name,
    patch: patch === undefined ? undefined : JSON.stringify(patch),
  }));
  return { whole, statuses, events: [] };
}

const ref = (name: string): { alias: string; namespace: string; name: string } => ({
  alias: 'sites',
  namespace: 'shop',
  name,
});
const written = (): unknown[] => api.calls.map(({ body }) => [(body as Body).metadata.name, (body as Body).status]);
const UP = { deployed: { up: true } };

describe('a kept field', () => {
  const KEEP = { $keep: true };

  it('stays as the previous leader wrote it, until there is a new value', async () => {
    const writer = await leading({ a: { deployed: { addresses: KEEP } } }, [api.add('a', { addresses: ['old'] })]);
    expect(written()).toEqual([]);
    writer.accepted(news({ a: { deployed: { addresses: ['new'] } } }), []);
    writer.deployed();
    await pass();
    expect(written()).toEqual([['a', { addresses: ['new'] }]]);
  });

  it('is repeated when other fields change', async () => {
    await leading({ a: { deployed: { addresses: KEEP, up: false } } }, [
      api.add('a', { addresses: ['old'], up: true }),
    ]);
    expect(written()).toEqual([['a', { addresses: ['old'], up: false }]]);
  });

  it('is released with the rest when the object has no patch any more', async () => {
    const writer = await leading({ a: { deployed: { addresses: KEEP } } }, [api.add('a', { addresses: ['old'] })]);
    writer.accepted(news({ a: undefined }), []);
    await pass();
    expect(written()).toEqual([['a', undefined]]);
  });

  it('causes no write if it is absent, or if another manager has written it', async () => {
    const text = JSON.stringify({ metadata: { name: 'b', uid: 'b' }, status: { addresses: ['theirs'] } });
    const patch = { deployed: { addresses: KEEP } };
    await leading({ a: patch, b: patch }, [api.add('a'), { ...ref('b'), text }]);
    expect(written()).toEqual([]);
  });
});

describe('a status', () => {
  it('is applied to the subresource by its field manager and for this uid', async () => {
    await leading({ a: UP }, [api.add('a')]);
    expect(api.calls).toEqual([
      {
        method: 'PATCH',
        path: '/apis/example.org/v1/namespaces/shop/sites/a/status',
        query: { fieldManager: MANAGER },
        contentType: 'application/apply-patch+yaml',
        body: {
          apiVersion: 'example.org/v1',
          kind: 'Site',
          status: { up: true },
          metadata: { name: 'a', namespace: 'shop', uid: 'uid-11', resourceVersion: '11' },
        },
        signal: term.signal,
      },
    ]);
    expect(results).toEqual(['written']);
  });

  it('is not written where it stands already', async () => {
    const writer = await leading({ a: UP }, [api.add('a', { up: true })]);
    writer.changed([api.change('a')]);
    writer.deployed();
    await pass(1_000);
    expect(api.calls).toEqual([]);
  });

  it('is written where more of it is ours than is wanted', async () => {
    await leading({ a: UP }, [api.add('a', { up: true, old: 1 })]);
    expect(written()).toEqual([['a', { up: true }]]);
  });

  it('is not written again because a server keeps it in another form', async () => {
    const writer = await leading({ a: { deployed: { list: [1] } } }, [api.add('a')]);
    const other = api.overwrite('a', { list: [1, 2] });
    writer.changed([other]);
    await pass();
    api.overwrite('a', { list: [1, 2] });
    expect(api.calls).toHaveLength(2);
  });

  it('waits until what was accepted is published, in each term', async () => {
    const writer = open();
    writer.listed({ alias: 'sites' }, [api.add('a')]);
    running = writer.lead(term.signal);
    writer.accepted(news({ a: { rendered: { up: false }, ...UP } }, true), []);
    await pass(1_000);
    expect(api.calls).toEqual([]);
    writer.deployed();
    await pass();
    expect(written()).toEqual([['a', { up: true }]]);
  });

  it('goes by how things stand: rendered, not deployed, deployed, in quarantine, refused', async () => {
    const patch = (v: number): StatusPatch => ({
      rendered: { v, is: 'rendered' },
      deployed: { v, is: 'deployed' },
      renderFailed: { v, is: 'renderFailed' },
      deployFailed: { v, is: 'deployFailed' },
    });
    const writer = await leading({ a: patch(1) }, [api.add('a')]);
    const step = async (act: () => void): Promise<unknown> => {
      act();
      await pass();
      return Object.values(api.objects.get('a')?.status ?? {});
    };
    expect(await step(() => writer.accepted(news({ a: patch(2) }), []))).toEqual([2, 'rendered']);
    expect(await step(() => writer.notDeployed())).toEqual([2, 'deployFailed']);
    expect(await step(() => writer.deployed())).toEqual([2, 'deployed']);
    expect(await step(() => writer.accepted(news({}), [ref('a')]))).toEqual([2, 'renderFailed']);
    // Left out of the render altogether, it has no patch any more.
    expect(await step(() => writer.accepted(news({ a: undefined }), [ref('a')]))).toEqual([2, 'renderFailed']);
    expect(await step(() => writer.accepted(news({ a: patch(3) }), []))).toEqual([3, 'rendered']);
    expect(await step(() => writer.deployed())).toEqual([3, 'deployed']);
    expect(await step(() => writer.refused([ref('a')]))).toEqual([3, 'renderFailed']);
    expect(await step(() => writer.accepted(news({}), []))).toEqual([3, 'deployed']);
  });

  it('stays as it is where the patch has no such variant', async () => {
    const writer = await leading({ a: UP }, [api.add('a')]);
    writer.accepted(news({}), [ref('a')]);
    writer.refused([ref('a')]);
    await pass();
    expect(api.calls).toHaveLength(1);
  });

  it('is the rendered one as long as the patch has none for deployment', async () => {
    const writer = await leading({ a: { rendered: { v: 1 } } }, [api.add('a')]);
    expect(written()).toEqual([['a', { v: 1 }]]);
    writer.accepted(news({ a: { rendered: { v: 2 } } }), []);
    await pass();
    writer.notDeployed();
    writer.deployed();
    await pass();
    expect(written().slice(1)).toEqual([['a', { v: 2 }]]);
  });

  it('tells of no success while resources are on their way', async () => {
    const writer = await leading({ a: UP }, [api.add('a')]);
    writer.accepted(news({ a: { rendered: { up: 'soon' }, deployFailed: { up: 'no' } } }), [], true);
    await pass();
    expect(api.calls).toHaveLength(1);
    writer.notDeployed();
    await pass();
    expect(written().slice(1)).toEqual([['a', { up: 'no' }]]);
    writer.deployed();
    await pass();
    expect(written().slice(2)).toEqual([['a', { up: 'soon' }]]);
  });

  it('is given up when nobody patches it any more, also by whoever leads next', async () => {
    await leading({}, [api.add('a', { up: true }), api.add('b')]);
    expect(written()).toEqual([['a', undefined]]);
    expect(api.objects.get('a')?.status).toBeUndefined();
  });

  it('is written again where the server was restored to a revision before it', async () => {
    const before = api.add('a');
    const writer = await leading({ a: UP }, [before]);
    Object.assign(api.objects.get('a') ?? {}, { version: 11, status: undefined });
    writer.listed({ alias: 'sites' }, [before]);
    await pass();
    expect(api.objects.get('a')?.status).toEqual({ up: true });
  });

  it('is left alone while nothing was accepted, and by a follower', async () => {
    const writer = open();
    writer.listed({ alias: 'sites' }, [api.add('a', { old: true })]);
    running = writer.lead(term.signal);
    writer.notDeployed();
    await pass(1_000);
    term.abort();
    await running;
    writer.accepted(news({ a: UP }, true), []);
    writer.deployed();
    await pass(1_000);
    expect(api.calls).toEqual([]);
  });

  it('is written in a term during whose beginning the last call of the one before still hangs', async () => {
    let end: (error: Error) => void = () => undefined;
    jest.spyOn(api, 'json').mockImplementationOnce(() => new Promise((_, reject) => (end = reject)));
    const writer = await leading({ a: UP }, [api.add('a')]);
    term.abort();
    const before = running;
    term = new AbortController();
    running = writer.lead(term.signal);
    end(new Error('no connection'));
    await before;
    writer.deployed();
    await pass();
    expect(written()).toEqual([['a', { up: true }]]);
  });

  it('is put back, with a word, when another has taken it; not more than once a minute', async () => {
    const writer = await leading({ a: UP }, [api.add('a')]);
    const conflict = new ApiError(409, 'Apply failed with 1 conflict: conflict with "other"');
    for (let i = 0; i < 3; i++) {
      api.faults = [conflict];
      writer.changed([api.overwrite('a', { up: i })]);
      await pass(1_000);
    }
    expect(api.calls.map(({ query }) => query?.['force'])).toEqual([
      undefined,
      undefined,
      'true',
      undefined,
      undefined,
    ]);
    expect(api.objects.get('a')?.status).toEqual({ up: 2 });
    expect(conflicts).toEqual([expect.stringMatching(/^a uid-11 .*conflict with "other"/)]);
    api.faults = [conflict];
    await pass(60_000);
    expect(api.objects.get('a')?.status).toEqual({ up: true });
    expect(results).toEqual(['written', 'forced', 'forced']);
  });

  it('is put back when another has taken several fields of it, too', async () => {
    const writer = await leading({ a: UP }, [api.add('a')]);
    api.faults = [new ApiError(409, 'Apply failed with 2 conflicts: conflicts with "other": - .status.a - .status.b')];
    writer.changed([api.overwrite('a', { up: 1 })]);
    await pass(1_000);
    expect([api.objects.get('a')?.status, results]).toEqual([{ up: true }, ['written', 'forced']]);
  });
});

describe('a write that fails', () => {
  it('is repeated, and rests after five tries until something changes', async () => {
    api.faults = Array.from({ length: 9 }, () => new ApiError(500, 'broken'));
    const writer = await leading({ a: UP }, [api.add('a')]);
    await pass(120_000);
    expect([api.calls.length, results]).toEqual([5, Array.from({ length: 5 }, () => 'failed')]);
    expect(log).toEqual([
      expect.objectContaining({ msg: 'status not written', object: 'sites shop/a', problem: 'broken' }),
    ]);
    api.faults = [];
    writer.accepted(news({ a: { deployed: { up: 'again' } } }), []);
    writer.deployed();
    await pass(300_000);
    expect(api.objects.get('a')?.status).toEqual({ up: 'again' });
  });

  it('with 429 keeps all others waiting for as long as the server asks', async () => {
    api.faults = [new ApiError(429, 'too many', 7_000)];
    const writer = await leading({ a: UP }, [api.add('a')]);
    writer.changed([api.add('b')]);
    writer.accepted(news({ b: UP }), []);
    writer.deployed();
    await pass(6_900);
    expect(api.calls).toHaveLength(1);
    await pass(200);
    expect(api.calls).toHaveLength(3);
  });

  it('because the object is gone is no failure', async () => {
    const a = api.add('a');
    api.objects.delete('a');
    const writer = await leading({ a: UP }, [a]);
    writer.changed([{ ...a, text: undefined }]);
    await pass(60_000);
    expect([api.calls.length, results, log]).toEqual([1, ['gone'], []]);
  });

  it('because the object was made anew is repeated for the new one', async () => {
    const a = api.add('a');
    const again = api.add('a');
    const writer = await leading({ a: UP }, [a]);
    expect(api.objects.get('a')?.status).toBeUndefined();
    writer.changed([again]);
    await pass();
    expect([api.objects.get('a')?.status, results]).toEqual([{ up: true }, ['written']]);
  });

  it('for want of the right says what to do, once', async () => {
    api.faults = Array.from({ length: 4 }, () => new ApiError(403, 'forbidden'));
    await leading({ a: UP, b: UP }, [api.add('a'), api.add('b')]);
    await pass(2_000);
    expect(log).toEqual([expect.objectContaining({ fix: 'give the service account patch on sites/status' })]);
  });

  it('as nonsense is not repeated at once', async () => {
    api.faults = [new ApiError(422, 'status.up: must be a string')];
    await leading({ a: UP }, [api.add('a')]);
    await pass(120_000);
    expect(api.calls).toHaveLength(1);
  });

  it('ends with the term', async () => {
    api.faults = [new ApiError(500, 'broken')];
    await leading({ a: UP }, [api.add('a')]);
    term.abort();
    await running;
    await pass(60_000);
    expect(api.calls).toHaveLength(1);
  });
});

it('writes to the version in which the cluster serves the object', async () => {
  const { text = '', ...listed } = api.add('web');
  const object = { ...(JSON.parse(text) as object), apiVersion: 'example.org/v1alpha3' };
  await leading({ web: UP }, [{ ...listed, text: JSON.stringify(object) }]);
  expect(api.calls).toMatchObject([
    { path: '/apis/example.org/v1alpha3/namespaces/shop/sites/web/status', body: { apiVersion: object.apiVersion } },
  ]);
});
