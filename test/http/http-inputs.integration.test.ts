import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import type { HttpOrigin, RenderConfig } from '../../src/config/render-config.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { post } from '../admission/posting.js';
import { component, type ConfigParts, gone, output, renderConfig, site } from '../support/render-config.js';
import { openRooted, type World, type WorldOptions } from '../support/runtime-world.js';
import { makeScratch, type Scratch } from '../support/scratch.js';
import { Held, ScriptedChecker } from '../support/scripted-checker.js';
import { until } from '../support/until.js';
import { TextServer } from './text-server.js';

let server: TextServer;
let scratch: Scratch;
let world: World;
beforeEach(async () => {
  server = await TextServer.start();
  scratch = makeScratch();
});
afterEach(async () => {
  await world.close();
  await server.close();
  scratch.remove();
});

async function open(
  objects: readonly ObjectChange[],
  about: Partial<HttpOrigin> = {},
  { urlBounds, ...parts }: Pick<WorldOptions, 'urlBounds'> & ConfigParts = {},
): Promise<ScriptedChecker> {
  const text = `<% const { line, list } = item.spec; %>
<%= line ?? (http.fetch('${server.origin}/' + encodeURIComponent(list)) ?? 'nothing').trim() %>\n`;
  const http = { origins: { [server.origin]: { intervalMs: 30, ...about } }, timeoutMs: 2_000, maxBytes: 1_000 };
  const config = renderConfig({ components: [component('site', text)], http, ...parts } as Partial<RenderConfig>);
  const checker = new ScriptedChecker();
  world = await openRooted({ config, objects, checker, credentials: scratch.path, urlBounds });
  return checker;
}

async function served(): Promise<string> {
  return (await world.runtime.host.request('acceptedFiles', null)).map(({ text }) => text).join('');
}

const comes = (text: string): Promise<void> => until(async () => (await served()) === text, 5_000, text);
const said = (msg: string): number => world.log.filter((line) => line.msg === msg).length;

const OBJECTS = [site('a', { line: 'plain' }), site('b', { list: 'x' }), site('c', { list: 'y' })];

describe('the content of a URL', () => {
  it('makes its readers run again when it changes, away and back, and nobody else', async () => {
    server.answers.set('/x', 'one\n').set('/y', 'why\n');
    await open(OBJECTS);
    expect(await served()).toBe('plain\none\nwhy\n');
    for (const text of ['two', 'one']) {
      server.answers.set('/x', text);
      await comes(`plain\n${text}\nwhy\n`);
    }
    server.answers.delete('/x');
    await comes('plain\nnothing\nwhy\n');
    await world.runtime.coordinator.settled();
    const executed = world.log.flatMap((line) => (line.msg === 'reconciled' ? [line['executed']] : []));
    expect(executed).toEqual([3, 1, 1, 1]);
  });

  it('costs nothing while it stays: 304 is no change', async () => {
    server.answers.set('/x', 'one');
    await open([site('b', { list: 'x' })]);
    await until(() => server.log.filter((line) => line === '/x 304').length > 2);
    expect(world.reports).toHaveLength(1);
  });

  it('stays in use when nobody answers any more, and that is told once', async () => {
    server.answers.set('/x', 'one');
    await open([site('b', { list: 'x' })]);
    server.answers.set('/x', (_, response) => void response.writeHead(503).end());
    await until(() => server.log.includes('/x 503') && said('cannot fetch a URL') > 0);
    expect(await served()).toBe('one\n');
    server.answers.set('/x', 'two');
    await comes('two\n');
    expect([said('cannot fetch a URL'), said('a URL is reachable again')]).toEqual([1, 1]);
  });

  it('that the checker refuses is taken back, and the objects that read it are still served', async () => {
    server.answers.set('/x', 'one').set('/y', 'why');
    const checker = await open(OBJECTS);
    server.answers.set('/x', 'refused');
    await until(() => said('the new content of a URL was rejected: it does not produce a valid configuration') > 2);
    await world.runtime.coordinator.settled();
    expect(await served()).toBe('plain\none\nwhy\n');
    expect(world.runtime.coordinator.quarantined).toEqual([]);
    // Neither forgotten nor tried for ever.
    const { runs } = checker;
    server.answers.set('/y', 'because');
    await comes('plain\none\nbecause\n');
    expect(checker.runs).toBe(runs + 1);
    server.answers.set('/x', 'three');
    await comes('plain\nthree\nbecause\n');
  });

  it('is served if it arrives while the checker refuses the previous one', async () => {
    server.answers.set('/x', 'one');
    const checker = await open([site('b', { list: 'x' })]);
    const check = new Held();
    checker.verdict = check.verdict;
    server.answers.set('/x', 'refused');
    await check.started;
    server.answers.set('/x', 'fixed');
    await until(() => server.headers.some((headers) => headers['if-none-match'] === '"fixed"'));
    check.end();
    await world.runtime.coordinator.settled();
    expect(await served()).toBe('fixed\n');
  });

  it('is not asked for any more when nobody reads it', async () => {
    server.answers.set('/x', 'one').set('/y', 'why');
    await open(OBJECTS);
    await world.store(gone('sites', 'shop', 'b'));
    const count = (path: string): number => server.log.filter((line) => line.startsWith(path)).length;
    let before = 0;
    // One that was under way may still come.
    await until(async () => {
      const same = count('/x') === before;
      before = count('/x');
      const seen = count('/y');
      await until(() => count('/y') > seen + 2);
      return same && count('/x') === before;
    });
  });

  it('is not forgotten while the render that reads it waits for another one', async () => {
    const asked = (): number => server.log.filter((line) => line.startsWith('/x')).length;
    server.answers.set('/x', 'one');
    server.answers.set('/own', (_, response) => {
      void until(() => asked() > 5, 1_500).then(
        () => response.end('own'),
        () => response.writeHead(500).end(),
      );
    });
    const outputs = [output('out.txt', `<%~ group('lines') %><%= http.fetch('${server.origin}/own') %>\n`)];
    await open([site('b', { list: 'x' })], {}, { outputs });
    expect(await served()).toBe('one\nown\n');
  });

  it('is asked for with the credentials of its origin, which nobody else sees', async () => {
    writeFileSync(join(scratch.path, 'token'), 'Bearer s3cret\n');
    const echo = (request: { headers: { authorization?: string } }, response: { end(text: string): void }): void =>
      response.end(String(request.headers.authorization?.length));
    server.answers.set('/x', echo as never);
    await open([site('b', { list: 'x' })], { credentials: 'token' });
    expect(await served()).toBe('13\n');
    writeFileSync(join(scratch.path, 'token'), 'Bearer another\n');
    await comes('14\n');
    writeFileSync(join(scratch.path, 'token'), '\u0000');
    await until(() => said('cannot fetch a URL') > 0);
    const explained = await world.runtime.host.request('explain', {
      object: { alias: 'sites', namespace: 'shop', name: 'b' },
    });
    expect(explained.instances[0]?.reads).toContain(`http ${server.origin}/x`);
    expect(JSON.stringify([world.log, explained])).not.toMatch(/s3cret|another/);
  });
});

it('a text is not for other credentials than those that it was given to, when they are refused', async () => {
  const token = join(scratch.path, 'token');
  writeFileSync(token, 'Bearer old');
  let valid = 'Bearer old';
  server.answers.set('/x', ({ headers }, response) => {
    response.writeHead(headers.authorization === valid ? 200 : 403).end('for some');
  });
  await open([site('b', { list: 'x' })], { credentials: 'token' });
  const effects = (): unknown[] =>
    world.log.flatMap((line) => (line.msg === 'cannot fetch a URL' ? [line['effect']] : []));
  // The server has had enough of the same ones: that says nothing of the text.
  valid = 'Bearer none';
  await until(() => effects().length === 1);
  expect(await served()).toBe('for some\n');
  valid = 'Bearer old';
  await until(() => said('a URL is reachable again') === 1);
  writeFileSync(token, 'Bearer new');
  await comes('nothing\n');
  expect(effects()).toEqual(['its last content stays in use', 'http.fetch() returns undefined for it']);
  writeFileSync(token, 'Bearer old');
  await comes('for some\n');
});

describe('beyond the limit', () => {
  const urlBounds = { most: 2, pollMs: 20 };

  it('a URL is a fault of who needs it, and of nobody else, until there is room', async () => {
    server.answers.set('/x', 'one').set('/y', 'why').set('/z', 'last');
    await open([site('b', { list: 'x' }), site('c', { list: 'y' })], { intervalMs: 60_000 }, { urlBounds });
    const answer = await post(world, 'd', { list: 'z' });
    expect(answer).toMatchObject({ allowed: false, code: 400 });
    expect(answer.message).toContain(`http.fetch does not read ${server.origin}/z: 2 URLs are read already`);
    await world.store(site('d', { list: 'z' }));
    expect(await served()).toBe('one\nwhy\n');
    expect(world.runtime.coordinator.quarantined).toMatchObject([{ name: 'd' }]);
    // If the review's URL was dropped before the object was stored, the limit has been exceeded twice.
    const warnings = said('too many URLs are read');
    expect([1, 2]).toContain(warnings);
    await world.store(gone('sites', 'shop', 'b'));
    await comes('why\nlast\n');
    expect(said('too many URLs are read')).toBe(warnings);
  });

  it('an output still has its own, without which there is no configuration', async () => {
    server.answers.set('/x', 'one').set('/y', 'why').set('/own', 'own');
    const outputs = [output('out.txt', `<%~ group('lines') %><%= http.fetch('${server.origin}/own') %>\n`)];
    await open([site('b', { list: 'x' }), site('c', { list: 'y' })], {}, { urlBounds, outputs });
    expect(await served()).toBe('one\nwhy\nown\n');
  });
});

describe('a review', () => {
  it('leaves nothing behind for long of what only it has read', async () => {
    server.answers.set('/x', 'one');
    await open([site('a', { line: 'plain' })], { intervalMs: 3_600_000 }, { urlBounds: { most: 1, pollMs: 1 } });
    await until(async () => {
      await post(world, 'b', { list: 'x' });
      return server.log.length > 1;
    });
  });

  it('reads what only its object needs, and what it has read is there when the object is stored', async () => {
    server.answers.set('/x', 'one').set('/bad', 'refused');
    await open([site('a', { line: 'plain' })], { intervalMs: 60_000 });
    expect(await post(world, 'b', { list: 'x' })).toMatchObject({ allowed: true, executed: 1 });
    expect(await post(world, 'c', { list: 'bad' })).toMatchObject({ allowed: false, code: 400 });
    expect(await served()).toBe('plain\n');
    await world.store(site('b', { list: 'x' }));
    expect(await served()).toBe('plain\none\n');
    expect(server.log).toEqual(['/x 200', '/bad 200']);
  });

  it('whose URL does not answer in time is not judged, says why, and never names the query', async () => {
    server.answers.set('/slow', () => undefined);
    await open([site('a', { line: 'plain' })]);
    const answer = await post(world, 'b', { list: 'slow' }, { timeout: '1s' });
    expect(answer).toMatchObject({ allowed: false, code: 504, reason: 'input-late', retryAfterSeconds: 1 });
    expect(answer.message).toContain(`${server.origin}/slow did not answer in time`);
  });
});
