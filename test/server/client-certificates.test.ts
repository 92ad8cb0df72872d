import { mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { clientCheck } from '../../src/app/startup/start-listening.js';
import { type ClientCheck, loadClientCa, watchClientCa } from '../../src/server/client-certificates.js';
import { makeCa, type Pair, sign } from '../support/client-pairs.js';
import {
  type Answer,
  freshCertificate,
  openTls,
  type Post,
  readAll,
  recordingLog,
  scratchDirectory,
  send,
  startTestServer,
  type TestServer,
  until,
} from './running-server.js';

let one: Pair;
let two: Pair;
let caller: Pair;
let stranger: Pair;
let server: TestServer;
let agents: Agent[];

beforeAll(async () => {
  [one, two] = await Promise.all([makeCa('one'), makeCa('two')]);
  [caller, stranger] = await Promise.all([sign(one), sign(two)]);
});

beforeEach(() => {
  agents = [];
});

afterEach(async () => {
  for (const agent of agents) agent.destroy();
  await server.server.close();
});

async function start(more: Partial<ClientCheck> = {}): Promise<void> {
  server = await startTestServer({ clients: { ca: one.cert, names: [], ...more } });
}

function agentOf(pair: Pair | undefined, more: object = {}): Agent {
  const agent = new Agent({ ca: server.tls.ca, keepAlive: true, maxSockets: 1, ...pair, ...more });
  agents.push(agent);
  return agent;
}

const ask = (pair: Pair | undefined, post: Post = {}, more: object = {}): Promise<Answer> =>
  send(server, { body: '{}', agent: agentOf(pair, more), ...post });
const messageOf = ({ text }: Answer): string => (JSON.parse(text) as { message: string }).message;

describe('a caller of /validate', () => {
  it.each(['TLSv1.2', 'TLSv1.3'])('with a certificate of the CA gets its review (%s)', async (version) => {
    await start();
    const versions = { minVersion: version, maxVersion: version };
    expect((await ask(caller, {}, versions)).status).toBe(200);
    expect((await ask(undefined, {}, versions)).status).toBe(401);
    expect((await ask(stranger, {}, versions)).status).toBe(401);
    expect(server.calls).toHaveLength(1);
  });

  it('without one gets a clear 401, over a connection that lives on for probes', async () => {
    await start();
    const agent = agentOf(undefined);
    const get = { method: 'GET', headers: {}, agent } as const;
    const probe = await send(server, { ...get, path: '/livez' });
    const review = await send(server, { body: '', agent });
    const later = await send(server, { ...get, path: '/readyz' });
    expect([probe.status, review.status, later.status]).toEqual([200, 401, 200]);
    expect(new Set([probe.localPort, review.localPort, later.localPort]).size).toBe(1);
    expect(JSON.parse(review.text)).toMatchObject({ kind: 'Status', reason: 'Unauthorized', code: 401 });
    expect(messageOf(review)).toMatch(/none was presented; nothing was reviewed; let the API server present one/);
    expect(server.calls).toEqual([]);
  });

  it('without one is refused before its body is read', async () => {
    await start();
    const answer = await ask(undefined, { body: Buffer.alloc(5_000_000, 'x') });
    expect([answer.status, answer.headers['connection']]).toEqual([401, 'close']);
  });

  it('with one of another CA, an expired one, or one for servers gets a 401 that says why', async () => {
    await start();
    const [expired, forServers] = await Promise.all([sign(one, { ends: -1 }), sign(one, { usage: 'serverAuth' })]);
    const reasons = await Promise.all([stranger, expired, forServers].map(async (pair) => messageOf(await ask(pair))));
    expect(reasons).toEqual([
      expect.stringContaining('not accepted (UNABLE_TO_'),
      expect.stringContaining('not accepted (CERT_HAS_EXPIRED)'),
      expect.stringContaining('not accepted (INVALID_PURPOSE)'),
    ]);
    expect(server.calls).toEqual([]);
  });

  it('cannot sign for itself, nor with a certificate that is none of a CA', async () => {
    await start();
    const [self, byLeaf] = await Promise.all([makeCa('one'), sign(caller)]);
    expect([(await ask(self)).status, (await ask(byLeaf)).status]).toEqual([401, 401]);
  });

  it('cannot bring back a session in which it showed none', async () => {
    await start();
    for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
      const sessions: Buffer[] = [];
      const first = openTls(server, { maxVersion });
      first.on('session', (session: Buffer) => sessions.push(session));
      const request =
        'POST /validate HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 0\r\nConnection: close\r\n\r\n';
      first.write(request);
      expect(await readAll(first)).toContain('401');
      const session = sessions.at(-1) ?? first.getSession();
      const again: TLSSocket = openTls(server, { maxVersion, ...(session === undefined ? {} : { session }) });
      again.write(request);
      expect(await readAll(again)).toContain('HTTP/1.1 401');
    }
    expect(server.calls).toEqual([]);
  });

  it('needs one of the names, where names are given', async () => {
    await start({ names: ['kube-apiserver', 'other'] });
    const [jane, both, similar] = await Promise.all(
      [['jane'], ['jane', 'kube-apiserver'], ['kube-apiserver ']].map((names) => sign(one, { names })),
    );
    expect((await ask(caller)).status).toBe(200);
    for (const pair of [jane, both, similar]) {
      const answer = await ask(pair);
      expect([answer.status, JSON.parse(answer.text).reason]).toEqual([403, 'Forbidden']);
      expect(messageOf(answer)).toContain('is not one of --client-name');
      expect(messageOf(answer)).not.toContain('jane');
    }
    expect((await ask(undefined)).status).toBe(401);
    expect(server.calls).toHaveLength(1);
  });
});

describe('the CAs of callers', () => {
  it('change for new connections; an open one ends with its next answer', async () => {
    await start();
    const agent = agentOf(caller);
    const first = await send(server, { body: '{}', agent });
    server.server.setClientCa(one.cert + two.cert);
    const second = await send(server, { body: '{}', agent });
    const third = await send(server, { body: '{}', agent });
    expect([first.status, second.status, third.status]).toEqual([200, 200, 200]);
    expect([first, second].map(({ headers }) => headers['connection'])).toEqual(['keep-alive', 'close']);
    expect(third.localPort).not.toBe(second.localPort);
    expect((await ask(stranger)).status).toBe(200);

    server.server.setClientCa(two.cert);
    expect([(await ask(caller)).status, (await ask(stranger)).status]).toEqual([401, 200]);
  });

  it('stay when the server certificate is renewed', async () => {
    await start();
    const next = await freshCertificate();
    server.server.setTls(next);
    const to = { url: server.url, tls: next };
    const post = (pair?: Pair): Promise<Answer> => send(to, { body: '{}', agent: agentOf(pair, { ca: next.ca }) });
    expect([(await post()).status, (await post(caller)).status]).toEqual([401, 200]);
  });

  it('are not asked for where no CA is given', async () => {
    server = await startTestServer();
    expect((await ask(undefined)).status).toBe(200);
    expect((await ask(stranger)).status).toBe(200);
  });
});

describe('the file of the CAs', () => {
  let scratch: ReturnType<typeof scratchDirectory>;

  beforeEach(async () => {
    scratch = scratchDirectory();
    await start();
  });
  afterEach(() => scratch.remove());

  const path = (name: string): string => join(scratch.path, name);
  function write(text: string): string {
    writeFileSync(path('ca.crt'), text);
    return path('ca.crt');
  }

  it('holds one or several', () => {
    expect(loadClientCa(write(one.cert))).toBe(one.cert);
    expect(loadClientCa(write(`# ours\n${one.cert}\n\n${two.cert}`))).toBe(one.cert + two.cert);
  });

  it.each([
    ['nothing', () => '', /must contain only complete CERTIFICATE PEM blocks/],
    ['no PEM', () => 'canary', /must contain only complete CERTIFICATE PEM blocks/],
    ['a block without its end', () => one.cert + two.cert.slice(0, 200), /only complete CERTIFICATE PEM blocks/],
    ['a key', () => one.cert + one.key, /only complete CERTIFICATE PEM blocks/],
    ['a certificate that is none of a CA', () => one.cert + caller.cert, /certificate 2 is not a CA certificate/],
    [
      'a block that is no certificate',
      () => '-----BEGIN CERTIFICATE-----\nY2FuYXJ5\n-----END CERTIFICATE-----\n',
      /certificate 1 cannot be parsed/,
    ],
  ])('is not used with %s', (_what, text, message) => {
    const file = write(text());
    expect(() => loadClientCa(file)).toThrow(message);
    expect(() => loadClientCa(file)).toThrow(/^client CA file .*put PEM certificates of CAs there/);
  });

  it('has to be there', () => {
    expect(() => loadClientCa(path('none'))).toThrow('it cannot be read (ENOENT)');
  });

  it('is followed through the swaps of a mounted ConfigMap; a bad one leaves the last good one in use', async () => {
    const mount = (version: string, text: string): void => {
      mkdirSync(path(version));
      writeFileSync(path(`${version}/ca.crt`), text);
      symlinkSync(version, path('..data_tmp'));
      renameSync(path('..data_tmp'), path('..data'));
    };
    mount('v1', one.cert);
    symlinkSync('..data/ca.crt', path('ca.crt'));
    const seen: string[] = [];
    const log: Record<string, unknown>[] = [];
    const watching = watchClientCa(path('ca.crt'), (ca) => seen.push(ca), recordingLog(log), {
      served: loadClientCa(path('ca.crt')),
      rereadMs: 5,
    });
    mount('v2', two.cert.slice(0, 100));
    await until(() => log.some(({ msg }) => String(msg).startsWith('client CA not reloaded')));
    expect(seen).toEqual([]);
    mount('v3', two.cert);
    await until(() => seen.length > 0);
    watching.close();
    expect(seen).toEqual([two.cert]);
  });

  it('is needed where names are given', () => {
    expect(() => clientCheck({ clientName: ['kube-apiserver'] })).toThrow('--client-name needs --client-ca');
    expect(clientCheck({})).toBeUndefined();
    expect(clientCheck({ clientCa: write(one.cert) })).toEqual({ ca: one.cert, names: [] });
  });
});
