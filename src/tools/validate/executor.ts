import { type ReviewResult, withoutWork } from '../../admission/verdict.js';
import { scopeOf } from '../../admission/reviewed-change.js';
import type { CheckOutcome } from '../../check/checker.js';
import { createHaproxyChecker } from '../../check/haproxy-checker.js';
import { inNamespace } from '../../config/resources/controller-resources.js';
import type { RenderConfig } from '../../config/render-config.js';
import { acceptsOf } from '../../manifests/embedded-cluster.js';
import { placesOf } from '../../manifests/manifest-set.js';
import { OfflineCluster } from '../../manifests/offline-cluster.js';
import type { RenderHost } from '../../render/host/render-host.js';
import { refKey } from '../../render/protocol/keys.js';
import type { EffectNews, ReconcileReply, TracedFault } from '../../render/protocol/messages.js';
import { describeNeed, type HttpAnswer, type HttpNeed } from '../../render/protocol/need.js';
import type { ObjectChange, ObjectRef } from '../../render/protocol/objects.js';
import type { FlatFile } from '../../render/protocol/outputs.js';
import type { ImpactReport } from '../../render/protocol/traffic.js';
import type { WinningPublication } from '../../render/protocol/validation.js';
import { UsageError } from '../../util/usage-error.js';
import { type View, viewOfEngine } from '../live/view.js';
import { requestAbout } from '../offline/admission-request.js';
import { Engine } from '../offline/engine.js';
import { ALL_IMPACTS, impactOf } from '../offline/impact.js';
import type { Change, Fixtures } from './fixtures.js';
import { type KindOwnership, ownershipByKind } from './ignored-kinds.js';
import { describeRenderFault, TestAborted } from './result.js';

export interface Rendered extends Extract<ReconcileReply, { kind: 'rendered' }> {
  readonly objects: readonly ObjectChange[];
  readonly files: readonly FlatFile[];
  readonly effects: EffectNews;
  readonly publications: readonly WinningPublication[];
}

export interface Reviewed extends ReviewResult {
  readonly impact?: ImpactReport | undefined;
}

/** Fixed, so that results do not depend on the Pod in which CI runs. */
const CONTROLLER_NAMESPACE = 'rendergate';

/**
 * Renders fixtures cold on one render thread, which keeps only its compiled templates between renders.
 * `review`, `check` and `trace` take the latest render.
 */
export class Executor {
  readonly #host: RenderHost;
  readonly #engine: Engine;
  /** By output digest. Tests often share their fixtures. */
  readonly #outcomes = new Map<string, CheckOutcome>();
  readonly #missingUrls = new Set<string>();
  #http: Fixtures['http'] = new Map();

  constructor(readonly config: RenderConfig) {
    const log = (message: string): void => void process.stderr.write(`warning: ${message}\n`);
    this.#engine = new Engine({
      config,
      cluster: new OfflineCluster(),
      checker: createHaproxyChecker({ settings: config.check, log }),
      urls: { provide: (needs) => Promise.resolve(needs.map((need) => this.#answer(need))) },
    });
    this.#host = this.#engine.host;
  }

  async render(fixtures: Fixtures): Promise<Rendered> {
    const objects = await this.#load(fixtures);
    const reply = await this.#engine.render();
    this.#requireHttpFixtures();
    if (reply.kind === 'stopped') throw new TestAborted('error', { message: reply.message });
    if (reply.kind === 'failed') throw new TestAborted('failed', ...reply.faults.map(describeRenderFault));
    const { render } = reply;
    const [files, effects, publications] = await Promise.all([
      this.#host.request('files', { render, all: true }),
      this.#host.request('effects', { render }),
      this.#host.request('publications', { render }),
    ]);
    return { ...reply, objects, files, effects, publications };
  }

  /** `base` must have passed the checker. */
  async review(base: Rendered, { object, operation }: Change): Promise<Reviewed> {
    const scope = scopeOf(requestAbout(object, operation), this.config);
    if (scope.kind === 'refused') throw new TestAborted('error', { message: scope.message });
    if (scope.kind === 'outside') return withoutWork({ kind: 'allowed', reason: scope.reason });
    await this.#host.accept(base.render);
    // A dry run stays out of the ledger, whose entries would outlive the test.
    const result = await this.#engine.judge({ ...scope.change, dryRun: true }, { isolated: true });
    this.#requireHttpFixtures();
    if (result.verdict.kind === 'unjudged') throw new TestAborted('error', { message: result.verdict.message });
    return { ...result, impact: await impactOf(result, this.#engine, ALL_IMPACTS) };
  }

  /** Runs the checker on the whole output. */
  async check({ render, digest }: Rendered): Promise<{ passed: boolean; faults: readonly TracedFault[] }> {
    const outcome = this.#outcomes.get(digest) ?? (await this.#engine.check(render));
    if (outcome.kind === 'unavailable') throw new TestAborted('error', { message: outcome.message });
    this.#outcomes.set(digest, outcome);
    if (outcome.kind === 'passed') return { passed: true, faults: [] };
    return { passed: false, faults: await this.#host.request('trace', { render, findings: outcome.findings }) };
  }

  /** Finds the template line and the object that wrote a line of an output. */
  async trace({ render }: Rendered, file: string, line: number): Promise<TracedFault | undefined> {
    const findings = [{ severity: 'alert', file, line, mentions: [], text: '' }] as const;
    return (await this.#host.request('trace', { render, findings }))[0];
  }

  /** Finds the template line that fails for a quarantined object, by rendering that object again. */
  async traceQuarantined({ render, objects }: Rendered, ref: ObjectRef): Promise<TracedFault | undefined> {
    const change = objects.find((object) => refKey(object) === refKey(ref));
    if (change === undefined) return undefined;
    await this.#host.accept(render);
    const result = await this.#engine.preview(change);
    return result.kind === 'fault' ? result.faults[0] : undefined;
  }

  /** What the render serves, as `explain` reads it. */
  async view({ render }: Rendered): Promise<View> {
    await this.#host.accept(render);
    try {
      return await viewOfEngine(this.#engine);
    } catch (error) {
      throw error instanceof UsageError ? new TestAborted('error', { message: `requests: ${error.message}` }) : error;
    }
  }

  /** Which kinds have an object of this controller, in the latest render. */
  ownership({ extraContext }: Fixtures): KindOwnership {
    return ownershipByKind({ ...this.config, extraContext }, this.#engine.cluster);
  }

  close(): Promise<void> {
    return this.#engine.close();
  }

  async #load({ objects, http, extraContext }: Fixtures): Promise<readonly ObjectChange[]> {
    const accepts = acceptsOf(inNamespace(CONTROLLER_NAMESPACE, this.config.watchedResources));
    const changes = [...objects.values()].flatMap((object) => placesOf(object, accepts));
    const { cluster } = this.#engine;
    cluster.apply([...cluster.objects().map((object) => ({ ...object, text: undefined })), ...changes]);
    this.#http = http;
    this.#missingUrls.clear();
    await this.#host.request('reset', { extraContext });
    const { refused } = await this.#host.request('store', { changes });
    if (refused.length > 0) throw new TestAborted('error', ...refused.map((message) => ({ message })));
    return changes;
  }

  #answer(need: HttpNeed): HttpAnswer {
    const text = this.#http.get(new URL(need.url).href);
    if (text === undefined && need.isPersistent !== true) this.#missingUrls.add(describeNeed(need));
    const content = { authority: '', version: 1, ...(typeof text === 'string' && { text }) };
    return { kind: 'http', key: need.key, content };
  }

  #requireHttpFixtures(): void {
    if (this.#missingUrls.size === 0) return;
    const urls = [...this.#missingUrls].join(', ');
    throw new TestAborted('error', {
      message: `no fixture for ${urls}; add the body to fixtures.http, or null for a 404`,
    });
  }
}
