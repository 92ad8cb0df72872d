import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import pino from 'pino';

import { HttpInputs, type HttpInputsOptions } from '../../src/http/http-inputs.js';
import { CONCURRENT_REQUESTS, OriginQueue } from '../../src/http/origin-queue.js';
import type { HttpAnswer, HttpNeed } from '../../src/render/protocol/need.js';
import { until } from '../support/until.js';
import { SilentServer } from './silent-server.js';
import { TextServer } from './text-server.js';

const { signal } = new AbortController();

let server: TextServer;
let silent: SilentServer;
let inputs: HttpInputs;
let news: HttpAnswer[][];
beforeEach(async () => {
  [server, silent] = await Promise.all([TextServer.start(), SilentServer.start()]);
  news = [];
});
afterEach(async () => {
  await inputs.close();
  await Promise.all([server.close(), silent.close()]);
});

interface About extends Pick<HttpInputsOptions, 'bounds'> {
  readonly intervalMs?: number;
  readonly timeoutMs?: number;
  readonly isRead?: boolean;
}

function open({ intervalMs = 60_000, timeoutMs = 5_000, isRead = true, bounds }: About): void {
  const origins = { [server.origin]: { intervalMs }, [silent.origin]: { intervalMs } };
  inputs = new HttpInputs({
    settings: { origins, timeoutMs, maxBytes: 10 },
    credentials: '',
    onChange: (answers) => news.push([...answers]),
    holds: () => Promise.resolve(isRead),
    log: pino({ enabled: false }),
    bounds,
  });
}

function need(origin: string, name: string | number): HttpNeed {
  const url = `${origin}/${name}`;
  return { kind: 'http', key: url, url, headers: {} };
}

function needs(origin: string, count: number): readonly HttpNeed[] {
  return Array.from({ length: count }, (_, at) => need(origin, at));
}

describe('an origin that can not be connected to', () => {
  it('keeps nobody from reading another one', async () => {
    server.answers.set('/x', 'text');
    open({ timeoutMs: 600_000 });
    void inputs.provide(needs(silent.origin, 100), signal);
    await until(() => silent.sockets.length > 0);
    expect(await inputs.provide([need(server.origin, 'x')], signal)).toMatchObject([{ content: { text: 'text' } }]);
    expect(silent.sockets.length).toBeLessThanOrEqual(16);
  });

  it('is not tried for each of its URLs that a render waits for', async () => {
    open({ timeoutMs: 200 });
    const answers = await inputs.provide(needs(silent.origin, 1_000), signal);
    expect(answers?.filter(({ content }) => content.text === undefined)).toHaveLength(1_000);
    // A second round has begun before the first one is over, and some are asked again already.
    expect(silent.sockets.length).toBeLessThan(100);
  });
});

it('what a render waits for goes before what is only asked again', async () => {
  open({});
  const line = new OriginQueue();
  const order: string[] = [];
  const ask = (name: string, isUrgent = false): Promise<unknown> =>
    line.ask(() => {
      order.push(name);
      return Promise.resolve({ fetched: { kind: 'none' }, authority: '' });
    }, isUrgent);
  const running = Array.from({ length: CONCURRENT_REQUESTS }, () => 'under way');
  await Promise.all([...running.map((name) => ask(name)), ask('again'), ask('first', true)]);
  expect(order).toEqual([...running, 'first', 'again']);
});

describe('when texts take all the memory that they may', () => {
  const bounds = { mostText: 15 };
  beforeEach(() => {
    for (const name of ['0', '1', '2', '3']) server.answers.set(`/${name}`, `${name} is long`);
  });

  it('no other URL is read, also where all are asked at once', async () => {
    open({ bounds });
    const answers = await inputs.provide(needs(server.origin, 4), signal);
    const contents = answers?.map(({ content }) => (content.problem === undefined ? 'text' : 'problem'));
    expect(contents?.sort()).toEqual(['problem', 'problem', 'text', 'text']);
  });

  it('there is room again once a new text is accepted, which replaces the old one', async () => {
    open({ bounds, intervalMs: 1 });
    await inputs.provide([need(server.origin, 0)], signal);
    server.answers.set('/0', '0 is other');
    await until(() => news.length > 0);
    const refused = await inputs.provide([need(server.origin, 1)], signal);
    expect(refused).toMatchObject([{ content: { problem: expect.stringContaining('MiB of text') } }]);
    const accepted = news.flat().map(({ key, content: { version } }) => ({ key, version }));
    inputs.settled({ accepted, refused: [] });
    expect(await inputs.provide([need(server.origin, 2)], signal)).toMatchObject([{ content: { text: '2 is long' } }]);
  });
});

it('when much was forgotten a render is asked for, after which the render thread needs no notes of it', async () => {
  open({ isRead: false, bounds: { most: 10, pollMs: 1 } });
  await inputs.provide(needs(server.origin, 1_000), signal);
  await until(() => news.length > 0);
  expect(news).toEqual([[]]);
});
