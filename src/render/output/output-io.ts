import type { OutputSpec } from '../../config/render-config.js';
import type { Reader } from '../../graph/session.js';
import { shown, TemplateFault } from '../../template/faults.js';
import { safeText, type SafeText } from '../../template/safe-text.js';
import type { PlanPart, TemplateCall, TemplateIo } from '../../template/template-io.js';
import { partitionKey } from '../effects/group-drafts.js';
import type { RenderPlan } from '../session/plan.js';
import { type ReadableRender, TrackedReads } from '../session/tracked-reads.js';

/** The name under which an output mounts a part of the backend plan. No group name starts with `?`. */
export const planMount = (part: PlanPart): string => `?${part}`;

export const outputCall = ({ key }: OutputSpec): TemplateCall => ({ args: Object.freeze({ key }) });

/** Marks the place of a mounted group in an output's text. NUL can't come from a template or a value. */
const MARK = '\0';

/** Reads of one output template, and the groups it mounts. */
export class OutputIo extends TrackedReads implements TemplateIo {
  readonly mounted: string[] = [];
  /** Demand-driven groups whose publications were read. */
  readonly asked: string[] = [];
  /** A demand-driven group that was read before it was up to date. The template's output must then be discarded. */
  awaited: string | undefined;

  constructor(
    render: ReadableRender,
    reader: Pick<Reader, 'input'>,
    private readonly plan: RenderPlan,
    private readonly kind: string,
  ) {
    super(render, reader);
  }

  mount(name: string, partition: string | undefined): SafeText {
    const group = this.plan.groups.get(name);
    if (group === undefined) throw new TemplateFault(`there is no group called ${shown(name)}`);
    if (group.kind !== this.kind) {
      throw new TemplateFault(`the group ${name} is written for ${group.kind}, this output is of kind ${this.kind}`);
    }
    return this.#marked(partitionKey(name, partition));
  }

  #marked(name: string): SafeText {
    this.mounted.push(name);
    return safeText(`${MARK}${this.mounted.length - 1}${MARK}`);
  }

  /** Returns a function that removes all later mounts. */
  checkpoint(): () => void {
    const { length } = this.mounted;
    return () => void this.mounted.splice(length);
  }

  publish(): never {
    throw new TemplateFault('an output publishes nothing; shared.publish belongs in a component');
  }

  unique(): never {
    throw new TemplateFault('an output contributes nothing; shared.unique belongs in a component');
  }

  partition(): never {
    throw new TemplateFault('an output is in no group; shared.partition belongs in a component');
  }

  derive(): never {
    throw new TemplateFault(
      'derive() comes too late in an output: the derived view is frozen before outputs; a component with the effect deriveResource may call it',
    );
  }

  event(): never {
    throw new TemplateFault('an output records no events; event() belongs in a component');
  }

  status(): never {
    throw new TemplateFault('an output has no object whose status it could patch; status() belongs in a component');
  }

  declareTraffic(): never {
    throw new TemplateFault('an output has no object that could serve traffic; call traffic in a component');
  }

  profile(): never {
    throw new TemplateFault('an output declares no profile; profile() belongs in a component, profiles() mounts them');
  }

  backend(): never {
    throw new TemplateFault('an output declares no backend; backend() belongs in a component, backends() mounts them');
  }

  /** Mounts the plan's profiles or backends. */
  mountPlan(part: PlanPart): SafeText {
    if (this.kind !== 'haproxy')
      throw new TemplateFault(`${part}() writes sections for HAProxy, this output is of kind ${this.kind}`);
    return this.#marked(planMount(part));
  }

  protected override authorize(group: string): void {
    const planned = this.plan.groups.get(group);
    if (planned === undefined) throw new TemplateFault(`there is no group called ${shown(group)}`);
    if (planned.chain === undefined || this.asked.includes(group)) return;
    this.asked.push(group);
    if (this.render.isSettled(group)) return;
    this.awaited ??= group;
    throw new TemplateFault(`the group ${group} is not up to date yet`);
  }
}

/** Splits an output's text at the marks: text, index of a mounted group, text, ... */
export function splitAtMarks(text: string): readonly string[] {
  return text.split(MARK);
}
