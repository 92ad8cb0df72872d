import type { EventOptions } from './event-options.js';
import type { TemplateSource } from '../config/render-config.js';
import type { HttpRequest } from './http-request.js';
import type { SafeText } from './safe-text.js';

/** Reads and effects of the instance or output that runs at the moment, as the render layer provides them. */
export interface TemplateIo {
  list(alias: string): readonly unknown[];
  get(alias: string, prefix: readonly string[]): readonly unknown[];
  find(alias: string, namespace: string, name: string): unknown;
  /** Whether the cluster knows the optional resource. */
  isPresent(alias: string): boolean;
  publish(cell: string, key: string, value: unknown, rank: string | undefined, title?: string | null): void;
  unique(cell: string, key: string, text: string): void;
  /** Puts the instance's text or unique lines into a part of its group that is mounted by itself. */
  partition(name: string | undefined): void;
  select(group: string, cell: string, key: string): unknown;
  selectValues(group: string, cell: string): readonly unknown[];
  count(group: string, cell: string): number;
  exceeds(group: string, cell: string, limit: number): boolean;
  selects(group: string, cell: string, key: string, text: string): boolean;
  event(type: 'Normal' | 'Warning', reason: string, message: string, options?: EventOptions): void;
  /** Patch of the source object's status; once an instance. */
  status(patch: unknown): void;
  /** Declares a named `defaults` section of the backend plan. */
  profile(record: unknown, text: string): void;
  /** Declares a backend of the plan; `when`: only while the instance has one of these publications. Gives its name. */
  backend(record: unknown, text: string, when: PublishedKeys | undefined): SafeText;
  /** Declares something that the object serves. */
  declareTraffic(kind: TrafficKind, record: unknown): void;
  /** Applies a JSON Merge Patch to the own object; gives the object as derived so far. */
  derive(patch: unknown): unknown;
  /** Text at a URL; undefined where there is none. */
  fetch(request: HttpRequest): string | undefined;
  /** Whether the clock has reached a moment, in milliseconds since 1970. */
  hasPassed(moment: number): boolean;
  /** Returns a function that undoes all later effects. */
  checkpoint?(): () => void;
  /** What has abandoned the run, if anything: nothing that the template made of it counts. */
  readonly suspension?: Error | undefined;
  /** Mounts a group in an output: the text that stands for it until the output is put together. */
  mount(group: string, partition: string | undefined): SafeText;
  mountPlan(part: PlanPart): SafeText;
}

export const TRAFFIC_KINDS = [
  'listener',
  'certificate',
  'route',
  'backend',
  'canary',
  'fault',
  'reservation',
  'handoff',
] as const;
export type TrafficKind = (typeof TRAFFIC_KINDS)[number];

/** Publications of one cell. */
export interface PublishedKeys {
  readonly cell: string;
  readonly keys: readonly string[];
}

/** Sections of the backend plan that an output mounts together. */
export type PlanPart = 'profiles' | 'backends';

/** What changes from call to call. Everything in it is frozen or a plain string. */
export interface TemplateCall {
  readonly item?: unknown;
  readonly source?: string;
  readonly props?: unknown;
  readonly renderSubject?: unknown;
  readonly args?: unknown;
  /** Of a bindings template: what the configuration plans. */
  readonly plan?: unknown;
  /** Of a bindings template: where files will stand. */
  readonly paths?: unknown;
  /** Of a bindings template: bounds and modes of the configuration. */
  readonly settings?: unknown;
  /** Of a bindings template: the values that its render was begun with. */
  readonly extraContext?: unknown;
}

/** One piece of text that a traced run wrote, in order. */
export interface TracePiece {
  /** The template itself, or a snippet that it calls. */
  readonly source: TemplateSource;
  /** Of the source's file, from 1. */
  readonly line: number;
  readonly column: number;
  /** Source of the expression that wrote it; '' for the template's own text. */
  readonly code: string;
  readonly text: string;
}

/** Calls of ours that take text. */
export type TextCall = 'unique' | 'profile' | 'backend' | 'publish';

/** Text that a template gave to a call of ours, such as `backend()`: the call, and what wrote the text. */
export interface GivenText {
  readonly call: TracePiece;
  readonly pieces: readonly TracePiece[];
}
