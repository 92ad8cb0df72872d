import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { stringify } from 'yaml';

import { copyConfig } from '../cases/config-copy.js';
import { rendergate } from '../cli/run-cli.js';
import { makeScratch } from '../support/scratch.js';
import { freePorts } from '../support/free-ports.js';
import { startHaproxy } from '../support/haproxy.js';

export interface Answer {
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  readonly text: string;
}

export interface Ask {
  readonly host: string;
  readonly path?: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Address that the request comes from; that of `TRUSTED_PROXY` is one of `trustedProxies`. */
  readonly from?: string;
  /** Over TLS, with the host as SNI; `ca` is what is trusted. */
  readonly ca?: string;
}

export const TRUSTED_PROXY = '127.0.0.2';

/** A real HAProxy that serves what rendergate rendered for some objects. */
export interface Site {
  /** Where it listens for TLS. */
  readonly https: number;
  ask(ask: Ask): Promise<Answer>;
  close(): Promise<void>;
}

/**
 * Renders the objects with the shipped configuration by the real command and serves them with the real HAProxy, which
 * listens at these ports or any others.
 */
export async function openSite(
  objects: readonly object[],
  features: readonly string[] = [],
  ports: { readonly http?: number; readonly status?: number } = {},
  extraContext: Readonly<Record<string, unknown>> = {},
): Promise<Site> {
  const scratch = makeScratch('rg-site-');
  const [https = 0, ...free] = await freePorts(3);
  const { http = free[0] ?? 0, status = free[1] ?? 0 } = ports;
  const bind = { http: [`127.0.0.1:${http}`], https: [`127.0.0.1:${https}`], options: [] };
  const config = copyConfig(scratch.folder('config'), {
    features,
    values: [
      [['extraContext', 'bind'], bind],
      [
        ['extraContext', 'trustedProxies'],
        [`${TRUSTED_PROXY}/32`, '198.51.100.0/24'],
      ],
      [['extraContext', 'status'], { bind: `127.0.0.1:${status}`, page: true }],
      ...Object.entries(extraContext).map(([key, value]): [string[], unknown] => [['extraContext', key], value]),
    ],
  });
  const resources = scratch.folder('resources');
  writeFileSync(
    join(resources, 'objects.yaml'),
    objects.map((object) => stringify(object, { version: '1.1' })).join('---\n'),
  );
  const output = join(scratch.path, 'output');
  mkdirSync(output);
  await render(config.path, resources, output);
  const haproxy = await startHaproxy(output);
  const close = () => haproxy.stop().finally(() => scratch.remove());
  return { https, ask: (ask) => send(ask, ask.ca === undefined ? http : https), close };
}

export async function render(config: string, resources: string, output: string): Promise<void> {
  const { code, stderr } = await rendergate(['render', '--config', config, '--resources', resources, '-o', output]);
  if (code !== 0 || /^error/m.test(stderr)) throw new Error(`render ended with ${code}: ${stderr}`);
}

export async function untilHealthy(haproxy: ChildProcess, port: number): Promise<void> {
  let said = '';
  haproxy.stderr?.on('data', (data: Buffer) => (said += data.toString()));
  while (haproxy.exitCode === null) {
    const answer = await send({ host: 'localhost', path: '/healthz' }, port).catch(() => undefined);
    if (answer?.status === 200) return;
    await delay(20);
  }
  throw new Error(`HAProxy ended: ${said}`);
}

export async function send(ask: Ask, port: number): Promise<Answer> {
  const { host, path = '/', method = 'GET', headers, body, ca, from: localAddress } = ask;
  const to = { host: '127.0.0.1', port, localAddress } as const;
  const options = { ...to, path, method, headers: { host, ...headers }, agent: false } as const;
  const request = ca === undefined ? httpRequest(options) : httpsRequest({ ...options, ca, servername: host });
  // As curl does it: where there is no body, no length is told either.
  if (body === undefined) request.useChunkedEncodingByDefault = false;
  request.end(body);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const parts: Buffer[] = [];
  for await (const part of response) parts.push(part as Buffer);
  return { status: response.statusCode ?? 0, headers: response.headers, text: Buffer.concat(parts).toString() };
}
