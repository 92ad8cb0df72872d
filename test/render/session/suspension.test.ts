import { afterEach, describe, expect, it } from '@jest/globals';

import type { HttpSettings, RenderConfig } from '../../../src/config/render-config.js';
import type { Answer, HttpNeed, Need } from '../../../src/render/protocol/need.js';
import type { ReconcileReply, ReviewRender } from '../../../src/render/protocol/messages.js';
import type { ObjectChange } from '../../../src/render/protocol/objects.js';
import { RenderHost } from '../../../src/render/host/render-host.js';
import { KEPT } from '../../support/rooted-host.js';
import { component, output, renderConfig, site } from '../../support/render-config.js';

const HTTP: HttpSettings = {
  origins: { 'https://lists.test': { intervalMs: 60_000 } },
  timeoutMs: 1_000,
  maxBytes: 1_000,
};
const NEVER = new AbortController().signal;

/** Answers with the last part of each URL. */
function echo(needs: readonly Need[]): readonly Answer[] {
  return urlsOf(needs).map(({ key, url }) => ({
    kind: 'http',
    key,
    content: { text: url.split('/').at(-1) ?? '', authority: '', version: 1 },
  }));
}

function urlsOf(needs: readonly Need[]): readonly HttpNeed[] {
  return needs.filter((need): need is HttpNeed => need.kind === 'http');
}

let host: RenderHost;
let asked: string[];
afterEach(() => host.close());

type Provide = (needs: readonly Need[], signal: AbortSignal) => Promise<readonly Answer[] | undefined>;

function open(config: RenderConfig, objects: readonly ObjectChange[], provide: Provide = async (needs) => echo(needs)) {
  asked = [];
  host = new RenderHost({
    config,
    objects: () => objects,
    provide: (needs, signal) => {
      asked.push(
        urlsOf(needs)
          .map(({ url }) => url.replace('https://lists.test/', ''))
          .join(' '),
      );
      return provide(needs, signal);
    },
  });
}

function configOf(text: string, more: Partial<RenderConfig> = {}): RenderConfig {
  return renderConfig({ components: [component('site', text)], http: HTTP, ...more } as Partial<RenderConfig>);
}

async function reconcile(signal = NEVER): Promise<ReconcileReply> {
  const reply = await host.reconcile({ timeoutMs: 5_000 }, signal, KEPT);
  if (reply.kind === 'rendered') await host.accept(reply.render);
  return reply;
}

async function written(): Promise<string> {
  return (await host.request('acceptedFiles', null)).map(({ text }) => text).join('');
}

async function review(change: ObjectChange, signal = NEVER): Promise<ReviewRender> {
  const body = { without: [], change, timeoutMs: 10_000, expiresAt: Date.now() + 60_000 };
  return (await host.review(body, signal, KEPT)).render;
}

/** Resolves when its signal aborts. */
const never: Provide = (_, signal) =>
  new Promise((resolve) => signal.addEventListener('abort', () => resolve(undefined)));

const FETCH =
  "<%= item.spec.list === undefined ? item.spec.line : http.fetch('https://lists.test/' + item.spec.list) %>\n";

describe('a render that needs what its thread has not', () => {
  it('asks once for all that it needs, and runs only those again that need it', async () => {
    open(configOf(FETCH), [site('a', { line: 'plain' }), site('b', { list: 'x' }), site('c', { list: 'y' })]);
    expect(await reconcile()).toMatchObject({ kind: 'rendered', executed: 3 });
    expect(asked).toEqual(['x y']);
    expect(await written()).toBe('plain\nx\ny\n');
    // What is known is not asked for again.
    await host.request('store', { changes: [site('d', { list: 'x' })] });
    expect(await reconcile()).toMatchObject({ executed: 1 });
    expect(asked).toEqual(['x y']);
  });

  it('lets nobody run before what it may read is complete', async () => {
    const components = [
      component(
        'list',
        "<% shared.publish('lists', item.metadata.name, http.fetch('https://lists.test/' + item.spec.list)); %>",
        {
          group: 'lists',
        },
      ),
      component('other', "<% shared.publish('all', 'one', 1); %>", { group: 'others' }),
      component('reader', "<%= shared.selectValues('lists', 'lists').join('+') %>\n", { consumes: ['lists'] }),
      component('third', "<%= shared.count('others', 'all') %> <%= http.fetch('https://lists.test/third') %>\n", {
        consumes: ['others'],
      }),
    ];
    open(configOf('', { components }), [site('a', { list: 'x' }), site('b', { list: 'y' })]);
    expect(await reconcile()).toMatchObject({ kind: 'rendered', executed: 8 });
    expect(asked).toEqual(['x y', 'third']);
    expect(await written()).toBe('x+y\nx+y\n1 third\n1 third\n');
  });

  it('goes on in an output template, too', async () => {
    const outputs = [
      output('out.txt', "<%~ group('lines') %>\n"),
      output('one.txt', "<%= http.fetch('https://lists.test/one') %>\n"),
      output('two.txt', "<%= http.fetch('https://lists.test/two') %>\n"),
    ];
    open(configOf('<%= item.spec.line %>\n', { outputs }), [site('a', { line: 'a' })]);
    expect(await reconcile()).toMatchObject({ kind: 'rendered', executed: 1 });
    expect(asked).toEqual(['one two']);
    expect(await written()).toBe('a\none\ntwo\n');
  });

  it('is not deceived by a template that catches the suspension', async () => {
    const text = `<% let text = 'caught'; try { text = http.fetch('https://lists.test/x'); } catch { if (item.spec.fails) fail('spec', 'no'); } %>
<%= text %>\n`;
    open(configOf(text), [site('a', {}), site('b', { fails: true })]);
    expect(await reconcile()).toMatchObject({ kind: 'rendered', quarantined: [] });
    expect(await written()).toBe('x\nx\n');
  });

  it('leaves nothing behind when it is cancelled or its thread dies', async () => {
    let provide = never;
    open(configOf(FETCH), [site('a', { list: 'x' })], (needs, signal) => provide(needs, signal));
    const leaving = new AbortController();
    const cancelled = reconcile(leaving.signal);
    while (asked.length === 0) await new Promise(setImmediate);
    leaving.abort();
    expect(await cancelled).toMatchObject({ kind: 'stopped', why: 'cancelled' });
    provide = async (needs) => echo(needs);
    expect(await reconcile()).toMatchObject({ kind: 'rendered', cold: true, executed: 1 });
    expect(await written()).toBe('x\n');
  });
});

describe('a review that needs what the thread has not', () => {
  it('gets it within its time and renders what it changes, once', async () => {
    open(configOf(FETCH), [site('a', { line: 'a' })]);
    await reconcile();
    expect(await review(site('b', { list: 'x' }))).toMatchObject({ kind: 'rendered', executed: 1, unchanged: false });
    expect(asked).toEqual(['x']);
    expect(await written()).toBe('a\n');
  });

  it('stays suspended when its time is up, and hinders nobody', async () => {
    open(configOf(FETCH), [site('a', { line: 'a' })], never);
    await reconcile();
    const limit = new AbortController();
    const waiting = review(site('b', { list: 'x' }), limit.signal);
    while (asked.length === 0) await new Promise(setImmediate);
    expect(await review(site('c', { line: 'c' }))).toMatchObject({ kind: 'rendered', executed: 1 });
    limit.abort();
    expect(await waiting).toMatchObject({ kind: 'suspended', needs: [{ url: 'https://lists.test/x' }] });
  });
});

it('counts an instance that runs again in the total of the progress too', async () => {
  const sites = ['a', 'b', 'c'].map((name) => site(name, {}));
  open(configOf("<%= http.fetch('https://lists.test/' + item.metadata.name) %>\n"), sites);
  expect(await reconcile()).toMatchObject({ kind: 'rendered' });
  expect(host.progress).toMatchObject({ done: 6, known: 6 });
});
