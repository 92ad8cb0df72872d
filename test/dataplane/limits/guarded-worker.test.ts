// The answers follow those of HAProxy 3.4 in the first moment of a flood of HTTP/2 uploads.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it } from '@jest/globals';
import { SUFFIXES } from '../../../src/config/shipped-contract.js';
import { GuardedWorker } from '../../../src/dataplane/limits/guarded-worker.js';
import { closeAtEnd } from '../../support/cleanup.js';
import { makeScratch } from '../../support/scratch.js';

const BLOCKED = 'scf=[8,200h,fd=14,rex=,wex=] scb=[8,401h,fd=67,rex=,wex=59s]';
const SENDING = 'scf=[8,0h,fd=19,rex=1m,wex=] scb=[8,401h,fd=120,rex=,wex=]';
const SENT = 'scf=[8,402h,fd=128,rex=,wex=] scb=[8,1411h,fd=129,rex=59s,wex=]';
const HTTP3 = '  co0=0x7f4e6fb89680 ctrl=quic4 xprt=QUIC mux=QUIC';
const http2 = (buffers: number) => `  h2s.id=1 .st=OPN .rxbuf.c=${buffers}`;
const FULL_WINDOW_MIB = 5;

/** Returns the kind and the MiB of each stream, as read from a worker that has these streams. */
async function holdings(streams: [namespace: string, ends: string, details: string][]) {
  const lines = streams.map(([namespace, ends], at) => {
    const route = `proto=tcpv4 src=127.0.0.1:${40_000 + at} fe=http be=${namespace}_web_web_80 srv=127.0.0.1:8080`;
    const channels = 'rq[f=870101h,i=0,an=8000h,ax=] rp[f=80000000h,i=0,an=1400000h,ax=]';
    return `0x${at}: ${route} ts=00 epoch=0 age=1s calls=2 rate=0 cpu=0 lat=0 ${channels} ${ends} exp=4s rc=0 c_exp=`;
  });
  const answers = new Map([
    ['show info float', 'PoolUsed_bytes: 0'],
    ['show sess', lines.join('\n')],
    ...streams.map(([, , details], at) => [`show sess 0x${at}`, details]),
  ]);
  const server = createServer((socket) => {
    createInterface(socket).on('line', (command) => socket.write(`${answers.get(command) ?? ''}\n\n> `));
  });
  const masterSocket = join(makeScratch().path, 'master.sock');
  await once(server.listen(masterSocket + SUFFIXES.limitsSocket), 'listening');
  closeAtEnd(() => server.close());
  const worker = await GuardedWorker.open(masterSocket);
  closeAtEnd(() => worker.close());
  return (await worker.streams()).map(({ kind, bytes }) => [kind, Math.round(bytes / 2 ** 20)]);
}

it('counts the window of an upload that was listed before it was blocked', async () => {
  const found = await holdings([
    ['blog', BLOCKED, http2(100)],
    ['shop', SENDING, http2(100)],
  ]);

  expect(found).toEqual([
    ['uploads', FULL_WINDOW_MIB],
    ['uploads', FULL_WINDOW_MIB],
  ]);
});

it('does not count that window for the finished requests of the same namespace', async () => {
  const found = await holdings([
    ['shop', SENT, http2(0)],
    ['shop', SENDING, http2(100)],
  ]);

  expect(found).toEqual([
    ['requests', 0],
    ['uploads', FULL_WINDOW_MIB],
  ]);
});

it('counts a request as no upload while its server takes all that the client sends', async () => {
  expect(await holdings([['shop', SENDING, http2(0)]])).toEqual([['requests', 0]]);
});

it('assumes a full HTTP/3 window only for a blocked upload', async () => {
  const found = await holdings([
    ['blog', SENDING, HTTP3],
    ['shop', BLOCKED, HTTP3],
  ]);

  expect(found).toEqual([
    ['requests', 0],
    ['uploads', FULL_WINDOW_MIB],
  ]);
});
