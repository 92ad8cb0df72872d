import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '../src/check/program/find-program.js';
import { nginxClass, protectedIngress } from '../test/controller/external-auth/objects.js';
import { service } from '../test/support/objects.js';
import { send } from '../test/controller/site.js';
import { startHaproxy } from '../test/support/haproxy.js';
import { until } from '../test/support/until.js';
import { compared, sampleInTurn } from './comparison.js';
import { cpuMsOf } from './creation/process-usage.js';
import { renderedProxy } from './one-proxy.js';
import { median, medianRatio } from './statistics.js';
import { reported, type Row, skipped } from './table.js';
import { temporaryDirectory } from './tls/server.js';
import { HTTP_PORT, POD_PORT } from './tls/traffic.js';
import { runWrk } from './wrk.js';

const ROUNDS = 5;
const AUTH_PORT = 4180;
const NGINX_PORT = 8001;
const COOKIE = `session=${'s'.repeat(200)}`;

/** The application refuses a request without the user's name, so wrk notices a proxy that skips the service. */
const PODS = `global
  nbthread 1
defaults
  mode http
  timeout client 60s
frontend application
  bind 127.0.0.1:${POD_PORT}
  http-request return status 200 if { req.hdr(x-user) -m str alice } || { req.hdr(host) -m str open.test }
  http-request return status 403
frontend service
  bind 127.0.0.1:${AUTH_PORT}
  http-request return status 202 hdr x-user alice if { req.cook(session) -m found }
  http-request return status 401
`;

/** Sends the service the headers that ingress-nginx does, but has none of its Lua. */
const nginxServer = (host: string, upstream: string): string => `server {
    listen 127.0.0.1:${NGINX_PORT};
    server_name ${host};
    location = /_auth {
      internal;
      proxy_pass_request_body off;
      proxy_set_header Connection "${upstream === 'service' ? '' : 'close'}";
      proxy_set_header Content-Length "";
      proxy_set_header X-Request-ID $request_id;
      proxy_set_header X-Original-URL $scheme://$http_host$request_uri;
      proxy_set_header X-Original-Method $request_method;
      proxy_set_header X-Real-IP $remote_addr;
      proxy_set_header X-Forwarded-For $remote_addr;
      proxy_set_header X-Auth-Request-Redirect $request_uri;
      proxy_pass http://${upstream}/auth;
    }
    location / {
      auth_request /_auth;
      auth_request_set $user $upstream_http_x_user;
      auth_request_set $auth_cookie $upstream_http_set_cookie;
      add_header Set-Cookie $auth_cookie;
      proxy_set_header Connection "";
      proxy_set_header Host $http_host;
      proxy_set_header X-User $user;
      proxy_set_header X-Request-ID $request_id;
      proxy_set_header X-Real-IP $remote_addr;
      proxy_set_header X-Forwarded-For $remote_addr;
      proxy_set_header X-Forwarded-Host $http_host;
      proxy_set_header X-Forwarded-Port $server_port;
      proxy_set_header X-Forwarded-Proto $scheme;
      proxy_pass http://application;
    }
  }`;

const nginxConfig = (): string => `daemon off;
master_process off;
pid nginx.pid;
events { worker_connections 4096; }
http {
  access_log /dev/null;
  ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`).join(' ')}
  proxy_http_version 1.1;
  upstream application { server 127.0.0.1:${POD_PORT}; keepalive 320; keepalive_requests 10000; }
  upstream service { server 127.0.0.1:${AUTH_PORT}; keepalive 320; keepalive_requests 10000; }
  ${nginxServer('default.test', `127.0.0.1:${AUTH_PORT}`)}
  ${nginxServer('keepalive.test', 'service')}
}
`;

/** Requests per second with external authentication. Each proxy has one thread, and shares this machine with wrk and the Pods. */
export async function externalAuthRows(names: readonly string[]): Promise<readonly Row[]> {
  const missing = ['wrk', 'nginx'].find((name) => findProgram(name, process.env['PATH']).kind === 'missing');
  if (missing) return names.map((name) => skipped(name, `needs ${missing}`));
  const { path } = temporaryDirectory();
  writeFileSync(join(path, 'haproxy.cfg'), PODS);
  writeFileSync(join(path, 'nginx.conf'), nginxConfig());
  const stops: (() => Promise<unknown>)[] = [];
  try {
    stops.push((await startHaproxy(path, { socket: join(path, 'pods.sock') })).stop);
    const proxy = await startHaproxy(rendered(), { socket: join(path, 'proxy.sock') });
    stops.push(proxy.stop);
    const nginx = spawn('nginx', ['-p', path, '-c', 'nginx.conf', '-e', 'stderr'], { stdio: 'inherit' });
    const exited = once(nginx, 'exit');
    stops.push(() => {
      nginx.kill();
      return exited;
    });
    const isUp = async (): Promise<boolean> =>
      Boolean(await send({ host: 'default.test' }, NGINX_PORT).catch(() => false));
    await until(isUp, 10_000, 'an answer of nginx');
    const targets = {
      ours: targetAt(HTTP_PORT, 'app.test', proxy.pid),
      nginx: targetAt(NGINX_PORT, 'default.test', Number(nginx.pid)),
      keepalive: targetAt(NGINX_PORT, 'keepalive.test', Number(nginx.pid)),
      open: targetAt(HTTP_PORT, 'open.test', proxy.pid),
    };
    const rates = await sampleInTurn(targets, requestRate, ROUNDS);
    const cpu = { ours: targets.ours.cpu, theirs: targets.keepalive.cpu, unit: 'µs' };
    const note = 'CPU time for a request; nginx reuses connections';
    return [...rowsOf(rates), compared('external-auth-cpu', cpu, { atMost: 1.2 }, note)];
  } finally {
    for (const stop of stops) await stop();
  }
}

type Rates = Record<'ours' | 'nginx' | 'keepalive' | 'open', number[]>;

function rowsOf(rates: Rates): Row[] {
  const ratio = (other: keyof Rates): number => medianRatio(rates.ours, rates[other]);
  const note = (other: keyof Rates, what: string): string =>
    `${Math.round(median(rates.ours))} against ${Math.round(median(rates[other]))} requests/s; ${what}`;
  const byDefault = "nginx's auth_request with a connection for each check, the default of ingress-nginx";
  return [
    reported('external-auth-to-nginx', ratio('nginx'), 'x', note('nginx', byDefault)),
    reported(
      'external-auth-to-nginx-keepalive',
      ratio('keepalive'),
      'x',
      note('keepalive', 'nginx reuses connections'),
    ),
    reported('external-auth-to-open', ratio('open'), 'x', note('open', 'an Ingress without authentication')),
  ];
}

function rendered(): string {
  const annotations = { 'auth-url': `http://127.0.0.1:${AUTH_PORT}/auth`, 'auth-response-headers': 'X-User' };
  const ingresses = [protectedIngress('app', annotations), protectedIngress('open', {})];
  const settings = { externalAuth: { exemptNetworks: ['127.0.0.1'] } };
  return renderedProxy([nginxClass, ...service('shop', 'web', POD_PORT), ...ingresses], settings);
}

interface Target {
  readonly port: number;
  readonly host: string;
  readonly pid: number;
  /** The proxy's microseconds of CPU time for a request, in each round. */
  readonly cpu: number[];
}

function targetAt(port: number, host: string, pid: number): Target {
  return { port, host, pid, cpu: [] };
}

async function requestRate({ port, host, pid, cpu }: Target): Promise<number> {
  const before = cpuMsOf([pid]);
  const headers = ['-H', `Host: ${host}`, '-H', `Cookie: ${COOKIE}`];
  const { requests, perSecond } = await runWrk(`http://127.0.0.1:${port}/a`, headers);
  cpu.push((1000 * (cpuMsOf([pid]) - before)) / requests);
  return perSecond;
}
