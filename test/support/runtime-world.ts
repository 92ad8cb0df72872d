import pino from 'pino';

import type { ReviewRecord } from '../../src/admission/review-record.js';
import type { Checker } from '../../src/check/checker.js';
import { createRuntime, type Runtime, type RuntimeOptions } from '../../src/app/runtime.js';
import { acceptsOf, EmbeddedCluster } from '../../src/manifests/embedded-cluster.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import type { ReconcileReport } from '../../src/reconcile/coordinator.js';
import { createReloader, type Reloader, type ReloadTarget } from '../../src/dataplane/reload/reload.js';
import type { Applier, ApplyReport } from '../../src/reconcile/rollout/applier.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { ScriptedChecker } from './scripted-checker.js';
import { borrowThread } from './shared-threads.js';

export interface WorldOptions extends Pick<RuntimeOptions, 'fallback' | 'onCheck' | 'isVerifiedElsewhere'> {
  readonly config: RenderConfig;
  readonly objects?: readonly ObjectChange[];
  readonly checker?: Checker;
  /** Output directory; nothing is published without one. */
  readonly output?: string;
  /** Publishes only in the terms that its coordinator is given. */
  readonly isElected?: boolean;
  readonly reload?: ReloadTarget;
  /** Told what has become of the objects. */
  readonly outcome?: RuntimeOptions['outcome'];
  /** Further places of publication. */
  readonly publishTo?: RuntimeOptions['publishTo'];
  /** Takes rendered resources instead of the output directory. */
  readonly applier?: Applier | undefined;
  readonly reloader?: Reloader;
  /** Directory of the credentials for URLs. */
  readonly credentials?: string;
  readonly urlBounds?: RuntimeOptions['urlBounds'];
}

export type WorldLine = Readonly<Record<string, unknown>> & { readonly msg: string; readonly level: number };

/** All that `serve` runs but the server and the watch: a real render thread, coordinator and admission. */
export interface World {
  readonly runtime: Runtime;
  readonly records: ReviewRecord[];
  readonly reports: ReconcileReport[];
  readonly log: WorldLine[];
  /** Handled occurrences of resources, and the revisions of those that were applied whole. */
  readonly applies: ApplyReport[];
  readonly applied: number[];
  /** Stores changes as the watch would, and resolves when the cycle for them is over. */
  store(...changes: ObjectChange[]): Promise<void>;
  close(): Promise<void>;
}

/** Nothing is rendered yet: `runtime.coordinator.cycle()` makes the first render. */
export function openWorld(options: WorldOptions): World {
  const {
    config,
    objects = [],
    checker = new ScriptedChecker(),
    output,
    isElected = false,
    reload,
    publishTo,
    applier,
    outcome,
  } = options;
  const cluster = new EmbeddedCluster('.', acceptsOf(config.watchedResources));
  cluster.apply(objects);
  const records: ReviewRecord[] = [];
  const reports: ReconcileReport[] = [];
  const log: WorldLine[] = [];
  const applies: ApplyReport[] = [];
  const logger = pino({ base: null }, { write: (line: string) => void log.push(JSON.parse(line) as WorldLine) });
  const runtime = createRuntime({
    config,
    cluster,
    output,
    checker,
    isElected,
    ...(publishTo === undefined ? {} : { publishTo }),
    reloader: reload === undefined ? options.reloader : createReloader({ target: reload, log: logger }),
    applier,
    onApply: (report) => applies.push(report),
    ...(outcome === undefined ? {} : { outcome }),
    fallback: options.fallback,
    isVerifiedElsewhere: options.isVerifiedElsewhere,
    startThread: borrowThread,
    onCheck: (...check) => options.onCheck?.(...check),
    credentials: options.credentials,
    urlBounds: options.urlBounds,
    log: logger,
    onReconcile: (report) => reports.push(report),
  });
  return {
    runtime,
    records,
    reports,
    log,
    applies,
    get applied() {
      return log.filter(({ msg }) => msg === 'resources applied').map(({ revision }) => Number(revision));
    },
    store: async (...changes) => {
      cluster.apply(changes);
      runtime.admission.ledger.shown(changes, runtime.coordinator.change(changes));
      await runtime.coordinator.settled();
    },
    close: () => runtime.close(),
  };
}

/** The same with the first render accepted. */
export async function openRooted(options: WorldOptions): Promise<World> {
  const world = openWorld(options);
  await world.runtime.coordinator.cycle();
  return world;
}
