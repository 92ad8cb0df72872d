import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { afterEach, expect, it } from '@jest/globals';
import { MasterSession } from '../../../src/dataplane/runtime/master-session.js';
import { makeScratch } from '../../support/scratch.js';
import { until } from '../../support/until.js';

const NEVER = new AbortController().signal;
let stop;
afterEach(() => stop());

/** A master that passes each line but `prompt` to `answer`. */
async function open(answer) {
  const scratch = makeScratch();
  const clients = [];
  const master = createServer((client) => {
    clients.push(client);
    const lines = createInterface({ input: client }).on('error', () => undefined);
    lines.on('line', (line) => (line === 'prompt' ? client.write('master> ') : answer(client, line)));
  }).listen(join(scratch.path, 'master.sock'));
  await once(master, 'listening');
  stop = () => {
    for (const client of clients) client.destroy();
    master.close();
    scratch.remove();
  };
  return { session: new MasterSession(master.address()), clients };
}

it('sends commands that follow each other on one connection, and closes it when none follows', async () => {
  const { session, clients } = await open((client, line) => client.write(`${line}\n\nmaster> `));
  for (const command of ['a', 'b', 'c']) expect(await session.ask(command, NEVER)).toBe(`${command}\n\n`);
  expect(clients).toHaveLength(1);
  await until(() => clients[0].destroyed);
  expect(await session.ask('d', NEVER)).toBe('d\n\n');
});

it.each([
  ['a payload', ['+ + + \nmaster> '], '\n'],
  ['a payload that no worker answers', ['+ + master> '], ''],
  ['a failed reload', ['ok\nmaster[ReloadFailed](x)> '], 'ok\n'],
  ['a prompt in pieces', ['ok\nmas', 'ter>', ' '], 'ok\n'],
  ['a value that looks like a prompt', ['0x1 key master> ', '\nmaster> '], '0x1 key master> \n'],
])('finds the end of the answer after %s', async (_, pieces, expected) => {
  const { session } = await open(async (client) => {
    for (const piece of pieces) await setTimeout(5, client.write(piece));
  });
  expect(await session.ask('command', NEVER)).toBe(expected);
});

it('gives an empty answer if the master closes, and connects again', async () => {
  const { session } = await open((client, line) =>
    line === 'close' ? client.destroy() : client.write('ok\nmaster> '),
  );
  expect([await session.ask('close', NEVER), await session.ask('next', NEVER)]).toEqual(['', 'ok\n']);
});

it('does not wait for a prompt after the master has not found the worker', async () => {
  const { session } = await open((client) => client.write("Can't find the target PID matching the prefix '@!7'\n"));
  expect(await session.ask('@!7 show info', NEVER)).toMatch(/^Can't find/);
});

it('never takes a late answer for that of the next command', async () => {
  const giveUp = new AbortController();
  const { session } = await open((client, line) => {
    if (line === 'slow') giveUp.abort();
    client.write(`${line}\nmaster> `);
  });
  await expect(session.ask('slow', giveUp.signal)).rejects.toThrow();
  expect(await session.ask('next', NEVER)).toBe('next\n');
});
