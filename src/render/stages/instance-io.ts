import type { ComponentEffect, ComponentSpec } from '../../config/render-config.js';
import type { Reader } from '../../graph/session.js';
import { type JsonBudget, JsonTooLarge, jsonValue } from '../../store/json-value.js';
import type { EventOptions } from '../../template/event-options.js';
import { shown, SizeFault, TemplateFault } from '../../template/faults.js';
import type { SafeText } from '../../template/safe-text.js';
import type { PlanPart, PublishedKeys, TemplateIo, TrafficKind } from '../../template/template-io.js';
import { backendName, isBackendName, jsonWithNames } from '../../template/backend-name.js';
import { Contribution, type ContributionCall } from '../effects/contribution.js';
import { type DeclaredPlan, PlanDeclarations } from '../effects/declared-plan.js';
import { EMPTY_RESULT, type InstanceResult, type LogicalEvent } from './instance-result.js';
import { stringsIn } from './largest-field.js';
import { isOwner, type RenderPlan } from '../session/plan.js';
import { statusText } from '../effects/status-patch.js';
import { TrafficDeclarations } from '../traffic/traffic-declarations.js';
import { type ReadableRender, TrackedReads } from '../session/tracked-reads.js';

const CONTROL = /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/;
/** Keeps one object from flooding the log. Further Events are only counted. */
const MAX_EVENTS = 100;
/** Scheduled Events have their own limit, because few of them apply at any time. */
const MAX_SCHEDULED_EVENTS = 10_000;
/** The API server's limit for the note of an Event. */
const MAX_MESSAGE = 1_024;
const NONE: readonly never[] = Object.freeze([]);
const FILE_NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,250}$/;

/** The files of one instance can take this many times `render.maxInstanceBytes`. */
const FILES_FACTOR = 16;

/** Reads and effects of one component instance. */
export class InstanceIo extends TrackedReads implements TemplateIo {
  /** These are allocated on first use, because most instances need none. */
  #uniques: Contribution[] | undefined;
  #publications: Contribution[] | undefined;
  #events: LogicalEvent[] | undefined;
  #moreEvents = 0;
  #files: Map<string, string> | undefined;
  #fileLength = 0;
  #sectionLength = 0;
  #scheduledEvents = 0;
  #status: string | undefined;
  #partition: string | undefined;
  #declarations: PlanDeclarations | undefined;
  #traffic: TrafficDeclarations | undefined;
  #budget: JsonBudget | undefined;

  constructor(
    render: ReadableRender,
    reader: Pick<Reader, 'input'>,
    protected readonly plan: RenderPlan,
    private readonly component: ComponentSpec,
    /** The key of the instance. */
    private readonly owner: string,
    /** The instance's previous result. */
    private readonly before: InstanceResult = EMPTY_RESULT,
  ) {
    super(render, reader);
  }

  publish(cell: string, key: string, value: unknown, rank: string | undefined, title?: string | null): void {
    this.#requireEffect('publishValue', 'shared.publish');
    if (value === undefined || typeof value === 'function')
      throw new TemplateFault(`shared.publish("${cell}", ...) got ${typeof value}; publish null or nothing`);
    const isFile = this.plan.directories.get(this.component.group)?.has(cell) === true;
    if (isFile && typeof value === 'string') this.#exemptFile(key, value);
    this.#contribute((this.#publications ??= []), this.before.publications, {
      cell,
      key,
      rank: rank ?? '',
      title,
      value,
    });
    if (isFile) checkFile(key, value);
  }

  /** Files come from other objects, such as a CA from a Secret, so they have a limit of their own. A repeated one counts once. */
  #exemptFile(key: string, text: string): void {
    const files = (this.#files ??= new Map<string, string>());
    if (files.get(key) !== text) this.#fileLength += text.length;
    files.set(key, text);
    if (this.#fileLength <= FILES_FACTOR * this.plan.config.render.maxInstanceBytes)
      this.#sizeBudget.left += text.length;
  }

  unique(cell: string, key: string, text: string): void {
    const line = text.endsWith('\n') || text === '' ? text : `${text}\n`;
    this.#contribute((this.#uniques ??= []), this.before.uniques, { cell, key, rank: '', value: line }, line);
  }

  partition(name: string | undefined): void {
    if (name !== undefined) refuseControl(name);
    this.#partition = name;
  }

  /** Reuses the previous run's contribution at the same position if it is equal, which avoids a copy. */
  #contribute(list: Contribution[], before: readonly Contribution[], given: ContributionCall, text?: string): void {
    const known = before[list.length];
    list.push(
      known !== undefined && this.#isUnchanged(known, given) ? known : this.#newContribution(list.length, given, text),
    );
  }

  #isUnchanged(known: Contribution, given: ContributionCall): boolean {
    const budget = this.#sizeBudget;
    if (budget.keeps !== undefined) return false;
    try {
      return known.equalsCall(given, budget);
    } catch (error) {
      throw this.#asSizeFault(error, given.value);
    }
  }

  #newContribution(
    call: number,
    { cell, key, rank, title, value }: ContributionCall,
    text: string | undefined,
  ): Contribution {
    refuseControl(cell);
    refuseControl(key);
    if (rank !== '') refuseControl(rank);
    const kept = this.chargedCopy(value);
    const budget = this.#sizeBudget;
    const json = budget.kept === true ? jsonWithNames(kept) : text;
    budget.kept = false;
    return new Contribution(this.owner, call, cell, key, rank, kept, json, title);
  }

  /** Makes a frozen canonical copy, and charges it to the instance's size limit. */
  protected chargedCopy(value: unknown): unknown {
    try {
      return jsonValue(value, this.#sizeBudget);
    } catch (error) {
      throw this.#asSizeFault(error, value);
    }
  }

  #asSizeFault(error: unknown, value: unknown): unknown {
    if (!(error instanceof JsonTooLarge)) return error;
    const limit = this.plan.config.render.maxInstanceBytes;
    const earlier = (this.#publications ?? this.#uniques ?? []).map((one) => [one.key, one.value]);
    return new SizeFault('contributes', limit, [...stringsIn(value, limit), ...stringsIn(earlier, limit)]);
  }

  get #sizeBudget(): JsonBudget {
    return (this.#budget ??= this.#newBudget());
  }

  #newBudget(): JsonBudget {
    const left = this.plan.config.render.maxInstanceBytes;
    return this.plan.hasBackendPlan && !isOwner(this.component) ? { left, keeps: isBackendName } : { left };
  }

  event(type: 'Normal' | 'Warning', reason: string, message: string, options: EventOptions = {}): void {
    const { schedule, denial, compatibility } = options;
    this.#requireEffect('recordEvent', 'event');
    const events = (this.#events ??= []);
    const event = {
      type,
      reason,
      message: message.slice(0, MAX_MESSAGE),
      ...(denial && { denial }),
      ...(compatibility && { compatibility }),
    };
    // Other events must not crowd out a denial.
    const limit = denial === undefined ? MAX_EVENTS : 2 * MAX_EVENTS;
    if (schedule !== undefined && this.#scheduledEvents < MAX_SCHEDULED_EVENTS) {
      this.#scheduledEvents++;
      events.push({ ...event, schedule });
    } else if (schedule === undefined && events.length - this.#scheduledEvents < limit) events.push(event);
    else this.#moreEvents++;
  }

  status(patch: unknown): void {
    this.#requireEffect('statusPatch', 'status');
    if (this.#status !== undefined)
      throw new TemplateFault(
        `component ${this.component.name} calls status() twice; put all variants of the patch into one call`,
      );
    this.#status = statusText(patch);
  }

  declareTraffic(kind: TrafficKind, record: unknown): void {
    this.#requireEffect('declareTraffic', `traffic.${kind}`);
    this.#traffic ??= new TrafficDeclarations(
      this.owner,
      this.plan.config.render.maxInstanceBytes,
      this.before.traffic,
    );
    this.#traffic.add(kind, record);
  }

  profile(record: unknown, text: string): void {
    this.#requireEffect('backendPlan', 'profile');
    this.#plan.profile(record, this.#section(text));
  }

  backend(record: unknown, text: string, when: PublishedKeys | undefined): SafeText {
    this.#requireEffect('backendPlan', when === undefined ? 'backend' : 'backendWhenAny');
    return backendName({ owner: this.owner, ...this.#plan.backend(record, this.#section(text), when) });
  }

  /** Declared sections can be as long as written ones: the instance's own limit, plus that of `separateLimit`. */
  #section(text: string): string {
    const limit = this.plan.config.render.maxInstanceBytes;
    this.#sectionLength += text.length;
    if (this.#sectionLength > 2 * limit) throw new SizeFault('contributes', 2 * limit, [text]);
    return text;
  }

  get #plan(): PlanDeclarations {
    return (this.#declarations ??= new PlanDeclarations(this.owner));
  }

  /** Returns a function that undoes all later effects. Reads stay tracked, because the result depends on them. */
  checkpoint(): () => void {
    const lengths = [this.#uniques?.length, this.#publications?.length, this.#events?.length];
    const counts = [this.#moreEvents, this.#scheduledEvents, this.#fileLength, this.#sectionLength] as const;
    const status = this.#status;
    const files = this.#files && new Map(this.#files);
    const budget = this.#budget && { ...this.#budget };
    const declarations = this.#declarations;
    const undoDeclarations = this.#declarations?.checkpoint();
    const traffic = this.#traffic;
    const undoTraffic = this.#traffic?.checkpoint();
    return () => {
      [this.#uniques, this.#publications, this.#events].forEach((list, at) => list?.splice(lengths[at] ?? 0));
      [this.#moreEvents, this.#scheduledEvents, this.#fileLength, this.#sectionLength] = counts;
      this.#status = status;
      this.#files = files;
      this.#budget = budget;
      this.#declarations = declarations;
      this.#traffic = traffic;
      undoDeclarations?.();
      undoTraffic?.();
    };
  }

  /** Always throws. A component that declares the effect gets an OwnerIo instead. */
  derive(_patch: unknown): unknown {
    return this.#requireEffect('deriveResource', 'derive');
  }

  mount(group: string): SafeText {
    throw new TemplateFault(
      `group(${shown(group)}) works in outputs only; a component reads another group by shared.select`,
    );
  }

  mountPlan(part: PlanPart): SafeText {
    throw new TemplateFault(`${part}() works in outputs only: it writes what components have declared`);
  }

  protected override authorize(group: string): void {
    const { consumes, optionalConsumes, name } = this.component;
    if (consumes.includes(group) || optionalConsumes.includes(group)) return;
    throw new TemplateFault(`component ${name} reads the group ${shown(group)} without naming it in consumes`);
  }

  #requireEffect(effect: ComponentEffect, call: string): void {
    if (this.component.effects.includes(effect)) return;
    throw new TemplateFault(`component ${this.component.name} calls ${call} without declaring the effect ${effect}`);
  }

  /** Text, unique lines and publications exclude each other. Only publications can go with a backend plan. */
  result(written: string): InstanceResult {
    const text = written.trim() === '' ? '' : written.endsWith('\n') ? written : `${written}\n`;
    const uniques = compacted(this.#uniques, this.before.uniques);
    const publications = compacted(this.#publications, this.before.publications);
    const declared = this.#declarations?.all(publications);
    const others = Number(declared !== undefined || publications.length > 0);
    if (Number(text !== '') + Number(uniques.length > 0) + others > 1)
      this.#refuseMixing(text, uniques, publications, declared);
    const events = this.#allEvents();
    // Most results omit the optional fields, which saves memory.
    const status = this.#status;
    const traffic = this.#traffic?.all;
    const partition = text !== '' || uniques.length > 0 ? this.#partition : undefined;
    if (status === undefined && declared === undefined && traffic === undefined && partition === undefined)
      return { text, uniques, publications, events, derived: undefined };
    return { text, uniques, publications, events, derived: undefined, status, declared, traffic, partition };
  }

  #refuseMixing(
    text: string,
    uniques: readonly unknown[],
    publications: readonly unknown[],
    declared: DeclaredPlan | undefined,
  ): never {
    const kinds = [
      text !== '' && 'text',
      uniques.length > 0 && 'shared.unique',
      publications.length > 0 && 'shared.publish',
      declared !== undefined && 'the backend plan',
    ];
    const used = kinds.filter((kind) => kind !== false).join(' and ');
    throw new TemplateFault(`component ${this.component.name} mixes ${used}; one component uses one of them`);
  }

  #allEvents(): readonly LogicalEvent[] {
    const events = this.#events ?? NONE;
    if (this.#moreEvents === 0) return events;
    const message = `and ${this.#moreEvents} more events of component ${this.component.name}`;
    return [...events, { type: 'Warning', reason: 'MoreEvents', message }];
  }
}

/**
 * Returns the previous list if it is unchanged. Otherwise a copy, because an array that has grown keeps spare capacity.
 */
function compacted(list: readonly Contribution[] = NONE, before: readonly Contribution[]): readonly Contribution[] {
  const isSame = list.length === before.length && list.every((entry, at) => entry === before[at]);
  return isSame ? before : list.slice();
}

function refuseControl(part: string): void {
  if (CONTROL.test(part)) throw new TemplateFault(`the key ${shown(part)} holds a control character`, undefined, part);
}

function checkFile(key: string, value: unknown): void {
  if (!FILE_NAME.test(key)) throw new TemplateFault(`${shown(key)} is not a safe file name`, undefined, key);
  if (typeof value !== 'string') throw new TemplateFault(`the file ${shown(key)} needs a string as its content`);
}
