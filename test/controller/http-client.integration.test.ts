import { createServer } from 'node:https';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import { issueCertificate } from '../../src/cluster/certificates/issue-certificate.js';
import { listen } from '../support/listen.js';
import { ingressClass } from '../support/objects.js';
import { freePorts } from '../support/free-ports.js';
import { openGatewaySite, renderCluster } from './gateway-support.js';

const pair = await issueCertificate({ names: ['127.0.0.1'], authority: 'test', lifetimeMs: 3_600_000 });
const origin = await listen(createServer(pair, (_request, response) => response.end('reached')));
const FETCH = `expert-mode on; httpclient GET https://127.0.0.1:${origin}/`;

/** Starts the shipped configuration, and returns a function that sends a command to it. */
async function openProxy(global: object): Promise<(command: string) => Promise<string>> {
  const [port = 0] = await freePorts(1);
  await openGatewaySite([ingressClass], { global: { 'stats socket': `127.0.0.1:${port} level admin`, ...global } });
  return (command) => {
    const socket = connect(port, '127.0.0.1');
    socket.write(`${command}\n`);
    return text(socket);
  };
}

it("loads no system CAs, and HAProxy's HTTP client still refuses a server that it cannot verify", async () => {
  const ask = await openProxy({});
  const files = await ask('show ssl ca-file');
  expect(files).toContain('no-cas.pem');
  expect(files).not.toContain('@system-ca');
  expect(await ask(FETCH)).not.toContain('reached');
});

it("leaves the client to the operator's setting", async () => {
  const ask = await openProxy({ 'httpclient.ssl.verify': 'none' });
  expect(await ask(FETCH)).toContain('reached');
});

it.each(['lua-load /etc/own.lua', 'ocsp-update.mode on', 'acme public', 'httpclient.retries 1'])(
  'keeps the system CAs for "%s"',
  async (template) => {
    const files = await renderCluster([ingressClass], {}, { snippets: { 'extra-global': { template } } });
    expect(files.get('haproxy.cfg')).not.toContain('no-cas.pem');
    expect(files.has('no-cas.pem')).toBe(false);
  },
);
