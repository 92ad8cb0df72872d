import assert from 'node:assert/strict';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { V1Pod } from '@kubernetes/client-node';
import { CLI, PROJECT_ROOT } from '../support/project.js';
import type { Machine } from './machines.js';
import { type Answer, assertNoLoss, recordTraffic } from './traffic.js';

export const CHART = join(PROJECT_ROOT, 'deploy/chart');
export const WAIT = ['--wait', '--timeout=10m'];
export const IMAGE = 'example.com/rendergate';
export const OWN = ['-n', 'rendergate'];
export const TENANTS = ['t1', 't2', 't3', 't4', 't5', 't6'];
const WAIT_MS = 300_000;

export async function outputOf(child: ChildProcessWithoutNullStreams, input?: string): Promise<string> {
  child.stdin.end(input);
  const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (code !== 0) throw new Error(`${child.spawnargs.join(' ')} exited with ${code}:\n${stdout}${stderr}`);
  return stdout.trim();
}

/** Repeats an assertion until it holds, and returns the seconds that this took. */
export async function eventually(assertion: () => unknown, limitMs: number = WAIT_MS): Promise<number> {
  for (const started = performance.now(); ; await sleep(250)) {
    try {
      await assertion();
      return (performance.now() - started) / 1000;
    } catch (error) {
      if (performance.now() - started > limitMs) throw error;
    }
  }
}

/** Leaves the installation as it found it, and returns what it measured. */
export type Scenario = (install: Installation) => Promise<string>;

/**
 * A program that answers with the value of `name`, or with 421 if the request has passed no proxy. After a power cut, kube-proxy can
 * send requests to the former address of a proxy, which an application may have by then.
 */
export function application(name: string): string {
  return `http.createServer((q, r) => r.writeHead(q.headers['x-forwarded-for'] ? 200 : 421).end('from ' + ${name})).listen(8080);
    process.on('SIGTERM', () => process.exit())`;
}

/** The chart on a machine, with one application in each of several namespaces. */
export class Installation {
  /** The cluster IP of the proxies. */
  address = '';

  constructor(readonly machine: Machine) {}

  shell = (script: string, node?: string) => outputOf(this.machine.shell(script, node));
  signal = (...args: Parameters<Machine['signal']>) => outputOf(this.machine.signal(...args));
  kubectl = (...args: string[]) => outputOf(this.machine.client('kubectl', args));
  helm = (...args: string[]) => outputOf(this.machine.client('helm', [...args, ...OWN]));
  rendergate = (...args: string[]) => outputOf(this.machine.client(process.execPath, [CLI, ...args]));

  async apply(items: readonly object[]): Promise<void> {
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    await outputOf(this.machine.client('kubectl', ['apply', '--server-side', '-f', '-']), list);
  }

  /** Installs or upgrades with the chart's defaults, except that the cluster has no load balancer. */
  async deploy(chart: string = CHART, tag: string = 'test', ...options: string[]): Promise<void> {
    const values = `--set-string=image.repository=${IMAGE},image.tag=${tag},service.type=ClusterIP`;
    await this.helm('upgrade', '--install', 'rendergate', chart, '--create-namespace', values, ...options, ...WAIT);
    this.address = await this.kubectl('get', 'service/rendergate-haproxy', ...OWN, '-o=jsonpath={.spec.clusterIP}');
  }

  /** Each application answers with its namespace, whatever the host is. */
  async addTenants(): Promise<void> {
    for (const tenant of TENANTS) {
      const program = application(`'${tenant}'`);
      const kubectl = (...args: string[]) => this.kubectl('-n', tenant, ...args);
      await kubectl('create', 'namespace', tenant);
      await kubectl('create', 'deployment', 'web', `--image=${IMAGE}:test`, '--', 'node', '-e', program);
      await kubectl('expose', 'deployment', 'web', '--port=80', '--target-port=8080');
      await kubectl('create', 'ingress', 'web', '--class=rendergate', `--rule=${tenant}.test/*=web:80`);
    }
  }

  /** Of those that are not terminating. */
  async pods(component: string, namespace: string = 'rendergate') {
    const selector = `-l=app.kubernetes.io/component=${component}`;
    const { items } = JSON.parse(await this.kubectl('get', 'pods', '-n', namespace, selector, '-o=json'));
    return items.filter(({ metadata }: V1Pod) => metadata?.deletionTimestamp === undefined);
  }

  /** The name of the Pod that holds the Lease. */
  async leader(): Promise<string> {
    const identity = await this.kubectl('get', 'lease/rendergate', ...OWN, '-o=jsonpath={.spec.holderIdentity}');
    return identity.replace(/_.*/, '');
  }

  get(host: string, options = ''): Promise<string> {
    return this.shell(`curl -sSf -m 2 ${options} -H 'Host: ${host}.test' http://${this.address}/`);
  }

  untilServed(): Promise<number> {
    return eventually(async () => {
      for (const tenant of TENANTS) assert.equal(await this.get(tenant), `from ${tenant}`);
    });
  }

  /** Until all Pods are Ready and nothing needs attention. */
  untilHealthy(): Promise<number> {
    return eventually(async () => {
      await this.rendergate('wait', '--timeout=10');
      await this.rendergate('status');
    });
  }

  /** Requests every tenant's host throughout `act`. An answer from another namespace is a failure in any case. */
  async underTraffic(act: () => Promise<unknown>): Promise<readonly Answer[]> {
    const routes = TENANTS.map((host) => ({ host }));
    const answers = await recordTraffic(this, [this.address], routes, act);
    assert.deepEqual(
      answers.filter(({ host, from }) => from !== undefined && from !== host),
      [],
    );
    return answers;
  }

  /** Returns the number of requests. */
  async withoutLoss(act: () => Promise<unknown>): Promise<number> {
    const answers = await this.underTraffic(act);
    assertNoLoss(answers.filter(({ from }) => from === undefined));
    return answers.length;
  }
}
