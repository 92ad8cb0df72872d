import assert from 'node:assert/strict';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { V1Pod } from '@kubernetes/client-node';
import { CLI, PROJECT_ROOT } from '../support/project.js';
import type { Machine } from './machines.js';

export const CHART = join(PROJECT_ROOT, 'deploy/chart');
export const WAIT = ['--wait', '--timeout=10m'];
export const IMAGE = 'example.com/rendergate';
export const OWN = ['-n', 'rendergate'];
export const TENANTS = ['t1', 't2', 't3', 't4', 't5', 't6'];
const WAIT_MS = 300_000;

export interface Answer {
  readonly tenant: string;
  /** The namespace of the Pod that answered, or undefined if none did. */
  readonly from: string | undefined;
}

export async function outputOf(child: ChildProcessWithoutNullStreams): Promise<string> {
  child.stdin.end();
  const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (code !== 0) throw new Error(`${child.spawnargs.join(' ')} exited with ${code}:\n${stdout}${stderr}`);
  return stdout.trim();
}

/** Repeats an assertion until it holds, and returns the seconds that this took. */
export async function eventually(assertion: () => unknown): Promise<number> {
  for (const started = performance.now(); ; await sleep(250)) {
    try {
      await assertion();
      return (performance.now() - started) / 1000;
    } catch (error) {
      if (performance.now() - started > WAIT_MS) throw error;
    }
  }
}

/** The chart on a machine, with one application in each of several namespaces. */
export class Installation {
  /** The cluster IP of the proxies. */
  address = '';

  constructor(readonly machine: Machine) {}

  shell = (script: string) => outputOf(this.machine.shell(script));
  kubectl = (...args: string[]) => outputOf(this.machine.client('kubectl', args));
  helm = (...args: string[]) => outputOf(this.machine.client('helm', [...args, ...OWN]));
  rendergate = (...args: string[]) => outputOf(this.machine.client(process.execPath, [CLI, ...args]));

  /** Each application answers with its namespace, whatever the host is. */
  async addTenants(): Promise<void> {
    this.address = await this.kubectl('get', 'service/rendergate-haproxy', ...OWN, '-o=jsonpath={.spec.clusterIP}');
    for (const tenant of TENANTS) {
      const program = `http.createServer((_, r) => r.end('from ${tenant}')).listen(8080); process.on('SIGTERM', process.exit)`;
      const kubectl = (...args: string[]) => this.kubectl('-n', tenant, ...args);
      await kubectl('create', 'namespace', tenant);
      await kubectl('create', 'deployment', 'web', `--image=${IMAGE}:test`, '--', 'node', '-e', program);
      await kubectl('expose', 'deployment', 'web', '--port=80', '--target-port=8080');
      await kubectl('create', 'ingress', 'web', '--class=rendergate', `--rule=${tenant}.test/*=web:80`);
    }
    await this.untilServed();
  }

  /** Of those that are not terminating. */
  async pods(component: string) {
    const selector = `-l=app.kubernetes.io/component=${component}`;
    const { items } = JSON.parse(await this.kubectl('get', 'pods', ...OWN, selector, '-o=json'));
    return items.filter(({ metadata }: V1Pod) => metadata?.deletionTimestamp === undefined);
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
    const request = `curl -sf -m 5 -H "Host: $tenant.test" http://${this.address}/`;
    const round = `for tenant in ${TENANTS.join(' ')}; do echo "$tenant $(${request})"; done`;
    const client = this.machine.shell(`touch /run/sending; while [ -e /run/sending ]; do ${round}; sleep 0.3; done`);
    const ended = once(client, 'close');
    const answers: Answer[] = [];
    createInterface(client.stdout).on('line', (line) => {
      const [tenant = '', , from] = line.split(' ');
      answers.push({ tenant, from });
    });
    try {
      await act();
    } finally {
      await this.shell('rm /run/sending');
      await ended;
    }
    assert.ok(answers.length > 0, 'no request was sent');
    assert.deepEqual(
      answers.filter(({ tenant, from }) => from !== undefined && from !== tenant),
      [],
    );
    return answers;
  }

  /** Returns the number of requests. */
  async withoutLoss(act: () => Promise<unknown>): Promise<number> {
    const answers = await this.underTraffic(act);
    const lost = answers.filter(({ from }) => from === undefined);
    assert.equal(lost.length, 0, `${lost.length} of ${answers.length} requests failed`);
    return answers.length;
  }
}
