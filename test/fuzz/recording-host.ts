import type { RenderConfig } from '../../src/config/render-config.js';
import { InstanceIo } from '../../src/render/stages/instance-io.js';
import { planRender } from '../../src/render/session/plan.js';
import { ProgressBuffer } from '../../src/render/protocol/progress.js';
import type { RenderContext } from '../../src/render/session/render-context.js';
import { HttpStore } from '../../src/store/http-store.js';
import { compileAll } from '../../src/template/compile-all.js';
import type { TemplateCompartment } from '../../src/template/compartment.js';
import { TemplateHost } from '../../src/template/template-host.js';
import { EveryBody } from './every-body.js';

/** By the reads of a run: told when it has come to a result, which may still fail when its template has ended. */
const ENDS = new WeakMap<object, () => void>();
const { result } = InstanceIo.prototype;
InstanceIo.prototype.result = function (written) {
  const made = result.call(this, written);
  ENDS.get(this)?.();
  return made;
};

type RunArguments = Parameters<TemplateHost['run']>;

/** The real template host, with each run of a component instance noted: the engine's own counters are not trusted. */
export class RecordingHost extends TemplateHost {
  /** Component, alias, namespace and name of each run that was begun. */
  runs: string[] = [];
  /** Those of them that came to a result. */
  ended: string[] = [];
  onRun: (count: number) => void = () => undefined;

  override run(...[template, kind, call, io]: RunArguments): string {
    const subject = call.renderSubject as { alias: string; namespace: string; name: string } | undefined;
    if (subject !== undefined) {
      const run = `${template.name} ${subject.alias} ${subject.namespace} ${subject.name}`;
      this.runs.push(run);
      this.onRun(this.runs.length);
      ENDS.set(io, () => this.ended.push(run));
    }
    return super.run(template, kind, call, io);
  }

  /** What was run while `task` did its work. */
  during<T>(task: () => T): { readonly value: T; readonly runs: readonly string[] } {
    this.runs = [];
    this.ended = [];
    const value = task();
    const { runs } = this;
    return { value, runs };
  }
}

/** Counts the attempts to render. One `reconcile` makes several if a first render times out for lack of a CPU. */
class RecordingProgress extends ProgressBuffer {
  attempts = 0;

  override begin(render?: number): void {
    this.attempts++;
    super.begin(render);
  }
}

export interface RecordingContext extends RenderContext {
  readonly progress: RecordingProgress;
  readonly host: RecordingHost;
  readonly bodies: EveryBody;
  contents: HttpStore;
}

export function recordingContext(compartment: TemplateCompartment, config: RenderConfig): RecordingContext {
  return {
    plan: planRender(config),
    host: new RecordingHost(compartment, config, compileAll(config), config.render.maxInstanceBytes),
    contents: new HttpStore(),
    bodies: new EveryBody(),
    progress: new RecordingProgress(),
    softHeapBytes: Infinity,
  };
}
