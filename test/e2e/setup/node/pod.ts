import { appendFileSync, chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { V1Container, V1ContainerStatus, V1Pod } from '@kubernetes/client-node';
import { hasStatus } from '../../../../src/cluster/client/api-error.js';
import { pullImage } from '../images.js';
import { type Container, startContainer } from './container.js';
import { unsupported } from './environment.js';
import { forwardHostPorts } from './host-ports.js';
import { createPodNetwork, NODE_IP, NODE_NAME, NODE_NETWORK, type PodNetwork } from './network.js';
import { pathOf } from './node-api.js';
import { runPreStop, sleep, untilFailing, untilPassing } from './probes.js';
import { Volume, type VolumeSources } from './volumes.js';

const SYNC_SECONDS = 0.25;
const RESTART_SECONDS = 2;
/** What a kubelet keeps of a termination message. */
const MESSAGE_BYTES = 4096;

/** Runs one Pod, from scheduling to deletion. */
export class PodWorker {
  readonly #network: PodNetwork;
  readonly #deletion = new AbortController();
  readonly #running = new Set<Container>();
  readonly #ready = new Set<V1Container>();
  readonly #pod: V1Pod;
  readonly #name: string;
  readonly #containers: readonly V1Container[];
  readonly #volumes: readonly Volume[];
  #lastStatus = '';
  #phase = 'Running';
  #ended: readonly V1ContainerStatus[] | undefined;

  constructor(
    pod: V1Pod,
    private readonly sources: VolumeSources,
    private readonly directory: string,
  ) {
    const { metadata, spec } = pod;
    if (spec === undefined || spec.restartPolicy === 'OnFailure') unsupported('restartPolicy: OnFailure');
    if ([spec.hostPID, spec.shareProcessNamespace].includes(true)) unsupported('shared namespaces');
    this.#network = spec.hostNetwork === true ? NODE_NETWORK : createPodNetwork();
    const podIP = this.#network.ip;
    this.#pod = {
      ...pod,
      spec: { ...spec, nodeName: NODE_NAME },
      status: { hostIP: NODE_IP, podIP, podIPs: [{ ip: podIP }] },
    };
    this.#name = `${metadata?.namespace ?? ''}_${metadata?.name ?? ''}`;
    this.#containers = [...(spec.initContainers ?? []), ...spec.containers];
    this.#volumes = (spec.volumes ?? []).map(
      (volume) => new Volume(join('/run/pods', this.#name, volume.name), volume, this.#pod, sources),
    );
  }

  async run(): Promise<void> {
    const binding = { metadata: { name: this.#pod.metadata?.name }, target: { name: NODE_NAME } };
    try {
      await this.sources.api.create(`${pathOf('pods', this.#pod)}/binding`, binding);
    } catch (error) {
      // The Pod was deleted before it was scheduled.
      if (hasStatus(error, 404) || hasStatus(error, 409)) return this.#network.remove();
      throw error;
    }
    const hostPorts = forwardHostPorts(this.#pod.spec ?? { containers: [] }, this.#network.ip);
    let starting: Promise<void> | undefined;
    do {
      const missing = await this.#prepare();
      if (missing === undefined) starting ??= this.#start();
      await this.#report(starting === undefined ? missing : undefined);
    } while (await sleep(SYNC_SECONDS, this.#deletion.signal));
    await this.#terminate();
    for (const listener of hostPorts) listener.close();
    this.#network.remove();
    await this.sources.api.deleteNow('pods', this.#pod);
  }

  delete(): void {
    this.#deletion.abort();
  }

  #isDeleted(): boolean {
    return this.#deletion.signal.aborted;
  }

  /** Updates the volumes, and returns what keeps the Pod from starting. */
  async #prepare(): Promise<string | undefined> {
    const mounts = await Promise.all(this.#volumes.map((volume) => volume.sync()));
    if (this.#containers.some(({ image = '' }) => pullImage(this.directory, image) === undefined))
      return 'ErrImagePull';
    return mounts.find((reason) => reason !== undefined);
  }

  async #report(reason?: string): Promise<void> {
    const conditions = [{ type: 'Ready', status: this.#ready.size === this.#containers.length ? 'True' : 'False' }];
    const status = {
      ...this.#pod.status,
      phase: reason === undefined ? this.#phase : 'Pending',
      reason: reason ?? null,
      conditions,
      containerStatuses: this.#ended,
    };
    if (JSON.stringify(status) === this.#lastStatus) return;
    this.#lastStatus = JSON.stringify(status);
    const stamped = conditions.map((condition) => ({ ...condition, lastTransitionTime: new Date() }));
    await this.sources.api.patchStatus('pods', this.#pod, { ...status, conditions: stamped });
  }

  async #start(): Promise<void> {
    for (const spec of this.#pod.spec?.initContainers ?? []) {
      if (isSidecar(spec)) await new Promise<void>((onStarted) => void this.#keepRunning(spec, onStarted));
      else await this.#runToCompletion(spec);
    }
    const { containers = [], restartPolicy } = this.#pod.spec ?? {};
    if (restartPolicy === 'Never') return this.#runOnce(containers);
    for (const spec of containers) void this.#keepRunning(spec);
  }

  async #runOnce(containers: readonly V1Container[]): Promise<void> {
    const codes = await Promise.all(containers.map(async (spec) => (await this.#startContainer(spec)).exitCode));
    this.#ended = containers.map((spec, at) => {
      const message = readFileSync(this.#messageFile(spec)).subarray(-MESSAGE_BYTES).toString();
      const state = { terminated: { exitCode: codes[at] ?? 0, message } };
      return { name: spec.name, image: spec.image ?? '', imageID: '', ready: false, restartCount: 0, state };
    });
    this.#phase = codes.every((code) => code === 0) ? 'Succeeded' : 'Failed';
  }

  async #runToCompletion(spec: V1Container): Promise<void> {
    while (!this.#isDeleted()) {
      const code = await (await this.#startContainer(spec)).exitCode;
      if (code === 0) return void this.#ready.add(spec);
      await this.#backOff(spec, code);
    }
  }

  async #keepRunning(spec: V1Container, onStarted?: () => void): Promise<void> {
    const { periodSeconds = 10, failureThreshold = 3 } = spec.startupProbe ?? {};
    while (!this.#isDeleted()) {
      const container = await this.#startContainer(spec);
      if (await untilPassing(container, spec.startupProbe, periodSeconds * failureThreshold)) {
        onStarted?.();
        void this.#followReadiness(container);
        await untilFailing(container, spec.livenessProbe);
      }
      if (this.#isDeleted()) return;
      if (!container.ended.aborted) this.#recordFailure(spec, 'failed its startup or liveness probe');
      container.kill('SIGKILL');
      await this.#backOff(spec, await container.exitCode);
    }
  }

  async #followReadiness(container: Container): Promise<void> {
    while (await untilPassing(container, container.spec.readinessProbe)) {
      this.#ready.add(container.spec);
      await untilFailing(container, container.spec.readinessProbe);
      this.#ready.delete(container.spec);
    }
  }

  async #startContainer(spec: V1Container): Promise<Container> {
    if (spec.lifecycle?.postStart !== undefined) unsupported('postStart');
    const image = pullImage(this.directory, spec.image ?? '') ?? unsupported('removing an image');
    const logFile = join(this.directory, 'logs', `${this.#name}_${spec.name}.log`);
    // A hook has the name of the one before it.
    if (this.#pod.spec?.restartPolicy === 'Never' && !isSidecar(spec)) writeFileSync(logFile, '');
    const messageFile = this.#messageFile(spec);
    mkdirSync(dirname(messageFile), { recursive: true });
    writeFileSync(messageFile, '');
    chmodSync(messageFile, 0o666);
    const container = await startContainer({
      pod: this.#pod,
      spec,
      image,
      network: this.#network,
      volumes: this.#volumes,
      logFile,
      messageFile,
    });
    this.#running.add(container);
    void container.exitCode.then(() => this.#running.delete(container));
    if (this.#isDeleted()) container.kill('SIGKILL');
    return container;
  }

  #messageFile({ name }: V1Container): string {
    return join('/run/messages', `${this.#name}_${name}`);
  }

  async #backOff(spec: V1Container, code: number): Promise<void> {
    if (!this.#isDeleted()) this.#recordFailure(spec, `exited with code ${code} and is restarted`);
    await sleep(RESTART_SECONDS, this.#deletion.signal);
  }

  /** Stops sidecars last, and kills what outlasts the grace period. */
  async #terminate(): Promise<void> {
    const containers = [...this.#running];
    const graceMs = (this.#pod.spec?.terminationGracePeriodSeconds ?? 30) * 1000;
    const timer = setTimeout(() => containers.forEach((container) => container.kill('SIGKILL')), graceMs);
    await Promise.all(containers.filter(({ spec }) => !isSidecar(spec)).map((container) => this.#stop(container)));
    for (const container of containers.filter(({ spec }) => isSidecar(spec)).reverse()) await this.#stop(container);
    clearTimeout(timer);
  }

  async #stop(container: Container): Promise<void> {
    const hook = container.spec.lifecycle?.preStop;
    if (hook !== undefined && !(await runPreStop(container, hook)))
      this.#recordFailure(container.spec, 'failed its preStop hook');
    container.kill();
    const code = await container.exitCode;
    if (code !== 0) this.#recordFailure(container.spec, `stopped with code ${code}`);
  }

  #recordFailure({ name }: V1Container, failure: string): void {
    appendFileSync(join(this.directory, 'logs', 'failures.log'), `${this.#name}_${name} ${failure}\n`);
  }
}

function isSidecar({ restartPolicy }: V1Container): boolean {
  return restartPolicy === 'Always';
}
