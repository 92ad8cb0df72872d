import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pino from 'pino';
import { HttpInputs } from '../../src/http/http-inputs.js';
import { UNREADABLE } from '../../src/http/persistent-contents.js';
import { closeAtEnd } from '../support/cleanup.js';
import { makeScratch } from '../support/scratch.js';
import { until } from '../support/until.js';
import { TextServer } from './text-server.js';

const server = await TextServer.start();
closeAtEnd(() => server.close());
const { signal } = new AbortController();
const urlOf = (name) => `${server.origin}/${name}`;
const need = (name, more = {}) => ({
  kind: 'http',
  key: name,
  url: urlOf(name),
  headers: {},
  isPersistent: true,
  ...more,
});
const stored = (name) => ({ key: `?http\0${urlOf(name)}\0persistent `, text: `old ${name}` });
const requestsFor = (name) => server.log.filter((line) => line.startsWith(`/${name} `)).length;
async function untilPolled(name) {
  const before = requestsFor(name);
  await until(() => requestsFor(name) > before + 3);
}
const NO_VERDICTS = { accepted: [], refused: [] };

function open(record, { origin = {}, ...options } = {}) {
  const written = [];
  const offered = [];
  const store = { record, read: async () => store.record, write: (value) => written.push(value) };
  const inputs = new HttpInputs({
    settings: { origins: { [server.origin]: { intervalMs: 10, ...origin } }, timeoutMs: 5_000, maxBytes: 1_000 },
    credentials: '',
    log: pino({ enabled: false }),
    holds: async () => true,
    onChange: (answers) => offered.push(...answers),
    store,
    ...options,
  });
  closeAtEnd(() => inputs.close());
  const textOf = async (wanted) => (await inputs.provide([wanted], signal))[0].content.text;
  return { inputs, written, offered, store, textOf };
}

it('keeps the stored URLs that a long first render has not read yet', async () => {
  const { inputs, written } = open({ contents: [stored('early'), stored('late')] });
  await inputs.provide([need('early')], signal);
  await until(() => server.log.filter((line) => line.startsWith('/early')).length > 2);
  expect(await inputs.provide([need('late')], signal)).toMatchObject([{ content: { text: 'old late' } }]);
  inputs.settled({ accepted: [], refused: [] });
  expect(written[0]).toEqual({ contents: [stored('early'), stored('late')] });
});

describe('a refused content', () => {
  async function refuse(times, retryRefusedMs) {
    server.answers.set('/keys', 'new keys');
    const { inputs, offered } = open({ contents: [stored('keys')] }, { bounds: { retryRefusedMs } });
    await inputs.provide([need('keys')], signal);
    for (let count = 1; count <= times; count++) {
      await until(() => offered.length === count);
      inputs.settled({ accepted: [], refused: [{ key: 'keys', version: offered.at(-1).content.version }] });
    }
    return offered;
  }

  it('is offered again after a while', async () => {
    const offered = await refuse(5, 0);
    expect(offered.map(({ content }) => content.text)).toEqual(Array(offered.length).fill('new keys'));
  });

  it('is not offered after each request', async () => {
    const offered = await refuse(3, 3_600_000);
    await untilPolled('keys');
    expect(offered).toHaveLength(3);
  });
});

it.each([
  ['are denied', (_, response) => response.writeHead(401).end()],
  ['get the same text', 'old private'],
])('changes nothing after a restart with credentials that %s', async (_, answer) => {
  const scratch = makeScratch();
  closeAtEnd(() => scratch.remove());
  writeFileSync(join(scratch.path, 'token'), 'Bearer s3cret');
  server.answers.set('/private', answer);
  const record = { contents: [{ ...stored('private'), authority: 'the digest of an earlier process' }] };
  const { textOf, offered } = open(record, { credentials: scratch.path, origin: { credentials: 'token' } });
  expect(await textOf(need('private'))).toBe('old private');
  await untilPolled('private');
  expect([offered, server.headers.at(-1).authorization]).toEqual([[], 'Bearer s3cret']);
});

it('keeps the text of a document that moves until the new URL answers, also across a restart', async () => {
  const document = 'keys of staff';
  const first = open({ contents: [stored('here')] });
  await first.textOf(need('here', { document }));
  first.inputs.settled(NO_VERDICTS);
  expect(await first.textOf(need('there', { document }))).toBe('old here');
  expect(await first.textOf(need('elsewhere', { document: 'keys of guests' }))).toBeUndefined();
  first.inputs.settled(NO_VERDICTS);
  await first.inputs.close();

  const second = open(JSON.parse(JSON.stringify(first.written.at(-1))));
  expect(await second.textOf(need('there', { document }))).toBe('old here');
  server.answers.set('/there', 'new');
  await until(() => second.offered.at(-1)?.content.text === 'new');
});

describe('a record that cannot be read', () => {
  it('is waited for', async () => {
    const { textOf, store } = open(UNREADABLE, { bounds: { storeWaitMs: 3_600_000 } });
    const text = textOf(need('down'));
    store.record = { contents: [stored('down')] };
    expect(await text).toBe('old down');
  });

  it('is not overwritten, and comes into use later', async () => {
    const { inputs, textOf, store, written, offered } = open(UNREADABLE, { bounds: { storeWaitMs: 0 } });
    expect(await textOf(need('down'))).toBeUndefined();
    inputs.settled(NO_VERDICTS);
    await untilPolled('down');
    expect(written).toEqual([]);

    store.record = { contents: [stored('down'), stored('linked')] };
    await until(() => written.length > 0);
    expect(offered).toMatchObject([{ content: { text: 'old down' } }]);
    // Only a render with the first text asks for this one.
    expect(await textOf(need('linked'))).toBe('old linked');
    inputs.settled(NO_VERDICTS);
    expect(written.at(-1)).toEqual(store.record);
  });

  it('does not replace a text that was accepted in the meantime', async () => {
    server.answers.set('/up', 'new');
    const { inputs, textOf, store, offered } = open(UNREADABLE, { bounds: { storeWaitMs: 0 } });
    const answers = await inputs.provide([need('up'), need('down')], signal);
    const fetched = () => [...answers, ...offered].find(({ content }) => content.text === 'new');
    await until(() => fetched() !== undefined);
    inputs.settled({ accepted: [{ key: 'up', version: fetched().content.version }], refused: [] });
    store.record = { contents: [stored('up'), stored('down')] };
    await until(() => offered.some(({ content }) => content.text === 'old down'));
    expect(await textOf(need('up'))).toBe('new');
  });
});

it('takes unordered JSON in another order for no change', async () => {
  const contents = [{ ...stored('set'), text: '{"keys":[{"a":1,"b":2},"x"]}' }];
  server.answers.set('/set', '{ "keys": ["x", { "b": 2, "a": 1 }] }');
  const { textOf, offered } = open({ contents });
  await textOf(need('set', { isUnordered: true }));
  await untilPolled('set');
  expect(offered).toEqual([]);
  server.answers.set('/set', '{"keys":["x",{"b":1,"a":2}]}');
  await until(() => offered.length === 1);
});

it('pauses for as long as the origin asks', async () => {
  server.answers.set('/busy', (_, response) => response.writeHead(429, { 'retry-after': '200' }).end());
  const { inputs } = open(undefined);
  await inputs.provide([need('busy'), need('calm')], signal);
  await until(() => requestsFor('busy') > 0);
  await untilPolled('calm');
  expect(requestsFor('busy')).toBe(1);
});

it('pauses after a 429 that names no time', async () => {
  server.answers.set('/throttled', (_, response) => response.writeHead(429).end());
  const { inputs } = open(undefined);
  await inputs.provide([need('throttled'), need('calm')], signal);
  await until(() => requestsFor('throttled') > 0);
  await untilPolled('calm');
  expect(requestsFor('throttled')).toBe(1);
});

it('fetches anew if the record has an unknown format', async () => {
  server.answers.set('/other', 'text');
  const { inputs, offered } = open({ contents: 'damaged' });
  const answers = await inputs.provide([need('other')], signal);
  await until(() => [...answers, ...offered].some(({ content }) => content.text === 'text'));
  expect(answers[0].content.wasAccepted).toBeUndefined();
});
