import type { GraphSession, Reader } from '../../graph/session.js';
import { FieldFault } from '../../template/faults.js';
import { checkInstanceResources } from '../output/check-resources.js';
import { deriverOf } from './derived-fields.js';
import { stopOverLimit } from '../session/heap-limit.js';
import { instanceCall, itemOf } from './instance-call.js';
import type { InstanceResult } from './instance-result.js';
import type { RenderFault } from '../protocol/render-fault.js';
import { instanceKey } from '../protocol/keys.js';
import { distinct, type Need, RenderSuspended } from '../protocol/need.js';
import type { PendingInstances } from './pending-instances.js';
import type { PendingWave } from './pending-wave.js';
import { type ChangedInstance, DERIVE_WAVE, type PlannedInstance } from './planned-instance.js';
import { isProjection } from '../session/plan.js';
import { mayBePrivate } from '../session/private-reads.js';
import { type ProjectingRender, projectResource } from './projection.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { RenderContext } from '../session/render-context.js';
import { faultOf, RenderFailure, RenderStopped } from './template-fault.js';

/** Reading the heap's size takes about 2 us; an instance writes at most 1 MiB by default. */
const HEAP_CHECK_EVERY = 64;

/** The parts of the session that the runner uses. */
export interface RunningRender extends ProjectingRender {
  readonly graph: GraphSession;
  ownerReads(ref: ObjectRef): readonly string[];
}

/** Decides when a render lets other work have the thread. */
export interface Pacer {
  mayStartInstance(): boolean;
}

/** The pacer has stopped the render between two instances. The session takes no edits until it has run on. */
export class RenderPaused extends Error {
  override readonly name = 'RenderPaused';
  readonly code = 'RENDER_PAUSED';
}

/** A wave that is being run. */
interface WaveRun {
  readonly rest: Iterator<PlannedInstance>;
  next: IteratorResult<PlannedInstance>;
  /** Why instances did not complete. */
  readonly faults: RenderFault[];
  readonly needs: Need[];
}

/** Runs the instances of a session, one wave at a time, and reports progress. */
export class InstanceRunner {
  readonly executedKeys: string[] = [];
  /** By instance key: the inputs that a failed instance had read. */
  readonly failedReads = new Map<string, readonly string[]>();
  /** The instance that is running, or was when the render was interrupted. */
  running: PlannedInstance | undefined;
  /** A `performance.now()` time. */
  runningSince = 0;
  #done = 0;
  readonly #paused = new Map<PendingWave, WaveRun>();

  constructor(
    private readonly context: RenderContext,
    private readonly render: RunningRender,
    private readonly pending: PendingInstances,
    private readonly pacer?: Pacer,
  ) {}

  get isPaused(): boolean {
    return this.#paused.size > 0;
  }

  /**
   * Installs each result at once, which is safe because no instance reads its own wave's publications. After the whole
   * wave, throws RenderSuspended with everything needed from the main thread, or else RenderFailure with every fault.
   * Suspension comes first, so that what is quarantined does not depend on what this thread has cached.
   */
  run(wave: PendingWave, install: (change: ChangedInstance) => void): void {
    const run = this.#paused.get(wave) ?? startRun(wave);
    this.#paused.delete(wave);
    while (run.next.done !== true && this.pacer?.mayStartInstance() !== false) {
      const change = this.#runInstance(run.next.value, run);
      if (change !== undefined) install(change);
      run.next = run.rest.next();
    }
    // From here on, a timeout or heap overflow is not attributed to an instance.
    this.running = undefined;
    this.context.progress.rest();
    if (run.next.done !== true) {
      this.#paused.set(wave, run);
      throw new RenderPaused();
    }
    if (run.needs.length > 0) throw new RenderSuspended(distinct(run.needs));
    if (run.faults.length > 0) throw new RenderFailure(run.faults);
  }

  #runInstance(instance: PlannedInstance, { faults, needs }: WaveRun): ChangedInstance | undefined {
    this.#beforeInstance(instance);
    const { key, isNew } = instance;
    const { graph } = this.render;
    try {
      const { value, before, changed, outcome } = isNew ? graph.evaluateNew(key) : graph.evaluate(key);
      if (outcome === 'executed') this.executedKeys.push(key);
      if (!changed) return undefined;
      return { instance, before: before as InstanceResult | undefined, after: value as InstanceResult };
    } catch (error) {
      if (error instanceof RenderStopped) throw error;
      this.pending.requeue(instance);
      if (error instanceof RenderSuspended) needs.push(...error.needs);
      else this.#fail(instance, error, faults);
      return undefined;
    }
  }

  #fail(instance: PlannedInstance, error: unknown, faults: RenderFault[]): void {
    const own = error instanceof RenderFailure ? error.faults : this.#faults(instance, error);
    // A projection's fault names a matching object, so its key differs from the projection's own.
    for (const fault of own) {
      const key = fault.instance === undefined ? instance.key : instanceKey(fault.instance);
      this.failedReads.set(key, this.render.graph.failedReads);
    }
    faults.push(...own);
  }

  #beforeInstance(instance: PlannedInstance): void {
    const { progress, softHeapBytes } = this.context;
    progress.counts(++this.#done, this.pending.known);
    this.running = instance;
    this.runningSince = performance.now();
    if (progress.cancelled) throw new RenderStopped('cancelled', 'the render was cancelled');
    progress.instance(instance.key);
    if (this.#done % HEAP_CHECK_EVERY === 1) stopOverLimit(progress, softHeapBytes);
  }

  compute(key: string, reader: Reader, before: InstanceResult | undefined): InstanceResult {
    const instance = this.running;
    if (instance?.key !== key) throw new Error(`${key} is computed although it is not the instance that runs`);
    const { template, kind } = instance.spec;
    if (isProjection(instance.spec)) return projectResource(this.render, reader, this.context.plan, instance);
    const { io, call } = instanceCall(this.render, reader, this.context.plan, instance, before);
    const result = io.result(this.context.host.run(template, kind, call, io));
    if (kind === 'resources') checkInstanceResources(this.context, this.render, instance, result);
    return result;
  }

  #faults(instance: PlannedInstance, error: unknown): RenderFault[] {
    const { spec, subject } = instance;
    const { alias: source, namespace, name } = subject.ref;
    const compiled = this.context.host.throwerOf(error, spec.template);
    const { config } = this.context.plan;
    // A derived object may contain data from a Secret, which messages must not show.
    const isOwn = !mayBePrivate(config, this.render.ownerReads(subject.ref));
    const item = itemOf(this.render, isOwn ? instance : { ...instance, wave: DERIVE_WAVE });
    const isPrivate = !isOwn || mayBePrivate(config, this.render.graph.failedReads);
    const isSecret = config.watchedResources.some(({ alias, kind }) => alias === source && kind === 'Secret');
    const errors = error instanceof FieldFault ? [error, ...error.also] : [error];
    return errors.map((one) => {
      const fault = faultOf(one, compiled, { component: spec.name, source, namespace, name }, item, isPrivate);
      const isSeen = fault.field !== undefined && instance.wave !== DERIVE_WAVE;
      const derivedBy = isSeen ? deriverOf(this.render, subject.ref, fault.field) : undefined;
      const showsValue = !isSecret && (isOwn || derivedBy === undefined);
      return {
        ...fault,
        value: showsValue ? fault.value : undefined,
        ...(derivedBy === undefined ? {} : { derivedBy }),
      };
    });
  }
}

function startRun(wave: PendingWave): WaveRun {
  const rest = wave.take()[Symbol.iterator]();
  return { rest, next: rest.next(), faults: [], needs: [] };
}
