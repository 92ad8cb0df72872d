// The chart's Pods, each in its own network namespace, with a relay in every link.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Component } from '../../src/install/manifest.js';
import type { ControlPlane } from '../e2e/setup/control-plane.js';
import { createPodNetwork, type PodNetwork } from '../e2e/setup/node/network.js';
import { CLI, PROJECT_ROOT } from '../support/project.js';
import type { Scratch } from '../support/scratch.js';
import { Link } from './link.js';
import { PodProcess } from './pod-process.js';
import type { Times } from './times.js';

export const NAMESPACE = 'rendergate';
export const FOLLOWERS = 'rendergate-haproxy-followers';
export const PORTS = { http: 8080, health: 8081, haproxyStatus: 8404, stream: 8444 } as const;

export interface PodContext {
  readonly plane: ControlPlane;
  readonly scratch: Scratch;
  readonly times: Times;
}

export interface Pod {
  readonly name: string;
  readonly component: Component;
  readonly network: PodNetwork;
  readonly folder: string;
  readonly api: Link;
}

export interface ServerPod extends Pod {
  readonly server: PodProcess;
  readonly checker: PodProcess;
}

export interface ProxyPod extends Pod {
  readonly follower: PodProcess;
  readonly haproxy: PodProcess;
  readonly streams: ReadonlyMap<ServerPod, Link>;
}

export async function startServer(name: string, context: PodContext): Promise<ServerPod> {
  const pod = await createPod(name, 'server', context);
  const socket = join(pod.folder, 'checker.sock');
  const checker = run(pod, 'checker', [process.execPath, CLI, 'checker', `--socket=${socket}`]);
  const server = run(pod, 'server', [
    ...commandOf('serve', pod, context),
    `--namespace=${NAMESPACE}`,
    '--leader-elect',
    `--lease-duration=${context.times.flag('leaseDuration')}`,
    `--checker-socket=${socket}`,
    `--certs=${join(pod.folder, 'certs')}`,
    '--publish-secret=rendergate-published/rendergate-published',
    `--followers=${FOLLOWERS}`,
    '--route-reports=rendergate:view-routes',
    `--stream-port=${PORTS.stream}`,
  ]);
  return { ...pod, server, checker };
}

export async function startProxy(name: string, servers: readonly ServerPod[], context: PodContext): Promise<ProxyPod> {
  const { times, scratch } = context;
  const pod = await createPod(name, 'haproxy', context);
  const streams = new Map<ServerPod, Link>();
  for (const server of servers) streams.set(server, await Link.open(server.network.ip, PORTS.stream, times.slowMs));
  const output = scratch.folder(`${name}/output`);
  const socket = join(pod.folder, 'master.sock');
  const follower = run(pod, 'follower', [
    ...commandOf('follow', pod, context),
    '--namespace=rendergate-published',
    `--reload-socket=${socket}`,
    `--reload-interval=${times.flag('reloadInterval')}`,
    '--confirm-endpoints',
    `--confirm-timeout=${times.flag('confirmTimeout')}`,
    `--servers=${[...streams.values()].map(({ address }) => address).join()}`,
  ]);
  const script = join(PROJECT_ROOT, 'deploy/chart/files/start-haproxy.sh');
  const haproxy = run(pod, 'haproxy', ['sh', script, output, socket, 'haproxy'], {
    RENDERGATE_AWAITS_OUTPUT: '1',
    RENDERGATE_HTTP_PORT: String(PORTS.http),
    RENDERGATE_STATUS_PORT: String(PORTS.haproxyStatus),
    HAPROXY_CPU_LIMIT: '1',
  });
  return { ...pod, follower, haproxy, streams };
}

async function createPod(name: string, component: Component, { plane, scratch, times }: PodContext): Promise<Pod> {
  const folder = scratch.folder(name);
  const api = await Link.open('127.0.0.1', Number(new URL(plane.url).port), times.slowMs);
  const account = component === 'server' ? 'rendergate' : 'rendergate-haproxy';
  const token = plane.mustKubectl(['create', 'token', account, '-n', NAMESPACE, '--duration=24h']).trim();
  const kubeconfig = {
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{ name, cluster: { server: `https://${api.address}`, 'insecure-skip-tls-verify': true } }],
    users: [{ name, user: { token } }],
  };
  writeFileSync(join(folder, 'kubeconfig'), JSON.stringify(kubeconfig));
  return { name, component, folder, api, network: createPodNetwork() };
}

function commandOf(subcommand: string, { folder, network }: Pod, { times }: PodContext): readonly string[] {
  return [
    process.execPath,
    CLI,
    subcommand,
    `--kubeconfig=${join(folder, 'kubeconfig')}`,
    `--api-timeout=${times.flag('apiTimeout')}`,
    `--output=${join(folder, 'output')}`,
    `--host=${network.ip}`,
    `--health-port=${PORTS.health}`,
  ];
}

function run({ name, network, folder }: Pod, container: string, command: readonly string[], env = {}): PodProcess {
  const logFile = join(folder, `${container}.log`);
  return new PodProcess({ network, command, logFile, env: { POD_NAME: name, POD_IP: network.ip, ...env } });
}
