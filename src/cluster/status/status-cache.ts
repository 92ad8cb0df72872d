import { refKey } from '../../render/protocol/keys.js';
import type { EffectNews } from '../../render/protocol/messages.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import type { StatusPatch } from '../../render/protocol/status.js';
import type { Fields } from './status-fields.js';

/** `leave`: keep the current status. `release`: remove the fields that we own. */
export type WantedStatus = 'leave' | 'release' | Fields;

interface Patch {
  /** Canonical JSON. */
  readonly text: string;
  /** The sequence number of the accepted render that produced it. */
  readonly acceptance: number;
  /** The object's `metadata.generation` at that time. */
  readonly generation: number | undefined;
}

/**
 * Chooses which variant of each object's status patch to write:
 * - `renderFailed` while the object is quarantined, or has changed and no render was accepted since.
 * - `rendered` until its revision is published and HAProxy runs it.
 * - `deployFailed` if that fails.
 * - `deployed` afterwards, or `rendered` if the patch has no such variant.
 * A deployed object does not go back to `rendered` unless its own generation changes.
 */
export class StatusCache {
  /** The newest patch of each object. */
  readonly #patches = new Map<string, Patch>();
  /** The oldest patch that is not deployed yet. It lets a status advance even if every render changes it again. */
  readonly #waiting = new Map<string, Patch>();
  /** For waiting objects, the patch that was deployed last. */
  readonly #deployed = new Map<string, Patch>();
  #acceptances = 0;
  readonly #quarantined = new Set<string>();
  readonly #suspects = new Set<string>();
  #notApplied: ReadonlySet<string> = new Set();
  #deployFailed = false;
  /** Whether `rendered` must be withheld, because the rendered resources are not applied yet. */
  #awaitsResources = false;
  #hasAccepted = false;
  /** Whether a deployment has succeeded or failed in this term. Until then, the previous leader's statuses stay. */
  #hasOutcome = false;

  constructor(private readonly generationOf: (key: string) => number | undefined = () => undefined) {}

  /** Starts a term. Every patch counts as not deployed until the first deployment. */
  begin(): void {
    this.#hasOutcome = false;
    this.#notApplied = new Set();
    this.#deployed.clear();
    for (const [key, patch] of this.#patches) this.#waiting.set(key, patch);
  }

  /** Returns the keys of the objects whose wanted status may have changed, as do the methods below. */
  accepted(
    { whole, statuses }: EffectNews,
    quarantined: readonly ObjectRef[],
    awaitsResources: boolean,
  ): readonly string[] {
    this.#acceptances++;
    this.#awaitsResources = awaitsResources;
    const touched = new Set<string>([...this.#suspects, ...this.#quarantined]);
    this.#suspects.clear();
    this.#quarantined.clear();
    for (const ref of quarantined) this.#quarantined.add(refKey(ref));
    const named = new Map(statuses.map((news) => [refKey(news), news.patch]));
    if (whole) for (const key of this.#patches.keys()) if (!named.has(key)) named.set(key, undefined);
    for (const [key, patch] of named) this.#put(key, patch);
    this.#hasAccepted = true;
    return [...touched, ...this.#quarantined, ...named.keys()];
  }

  /** A quarantined object that renders no patch keeps its previous one. */
  #put(key: string, given: string | undefined): void {
    const before = this.#patches.get(key);
    if (given === undefined) for (const map of [this.#patches, this.#waiting, this.#deployed]) map.delete(key);
    else if (before !== undefined && !this.#waiting.has(key)) this.#deployed.set(key, before);
    const text = given ?? (this.#quarantined.has(key) ? before?.text : undefined);
    if (text === undefined) return;
    const patch = { text, acceptance: this.#acceptances, generation: this.generationOf(key) };
    this.#patches.set(key, patch);
    if (!this.#hasOutcome || !this.#waiting.has(key)) this.#waiting.set(key, patch);
  }

  refused(suspects: readonly ObjectRef[]): readonly string[] {
    const keys = suspects.map(refKey);
    for (const key of keys) this.#suspects.add(key);
    return keys;
  }

  /** The newest `pending` acceptances are not deployed yet. */
  deployed(pending = 0): readonly string[] {
    const reached = this.#acceptances - pending;
    const keys: string[] = [];
    for (const [key, oldest] of this.#waiting) {
      if (this.#deployFailed || oldest.acceptance <= reached) keys.push(key);
      const newest = this.#patches.get(key) ?? oldest;
      if (newest.acceptance <= reached) {
        this.#waiting.delete(key);
        this.#deployed.delete(key);
      } else if (oldest.acceptance <= reached) {
        this.#waiting.set(key, newest);
        this.#deployed.set(key, oldest);
      }
    }
    this.#deployFailed = false;
    this.#hasOutcome = true;
    return keys;
  }

  notDeployed(): readonly string[] {
    this.#deployFailed = true;
    this.#hasOutcome = true;
    return [...this.#waiting.keys()];
  }

  notApplied(refs: readonly ObjectRef[]): readonly string[] {
    const before = this.#notApplied;
    this.#notApplied = new Set(refs.map(refKey));
    return [...before, ...this.#notApplied];
  }

  /** Whether the wanted statuses are known yet. */
  get isSettled(): boolean {
    return this.#hasAccepted && this.#hasOutcome;
  }

  wanted(key: string): WantedStatus {
    if (!this.isSettled) return 'leave';
    const newest = this.#patches.get(key);
    if (newest === undefined) return this.#quarantined.has(key) ? 'leave' : 'release';
    if (this.#quarantined.has(key) || this.#suspects.has(key)) return this.#renderFailed(key, newest) ?? 'leave';
    const patch = JSON.parse(newest.text) as StatusPatch;
    if (this.#notApplied.has(key)) return patch.deployFailed ?? 'leave';
    if (!this.#waiting.has(key)) return patch.deployed ?? patch.rendered ?? 'leave';
    return this.#whileWaiting(patch, this.#deployedAt(key, newest.generation)) ?? 'leave';
  }

  /** The template ran for the last accepted revision, so it writes null for the generation that failed. */
  #renderFailed(key: string, { text }: Patch): Fields | undefined {
    const fill = (name: string, value: unknown): unknown =>
      name === 'observedGeneration' && value === null ? this.generationOf(key) : value;
    return (JSON.parse(text, fill) as StatusPatch).renderFailed;
  }

  #whileWaiting({ rendered, deployed, deployFailed }: StatusPatch, before: Fields | undefined): Fields | undefined {
    if (this.#deployFailed && deployFailed !== undefined) return deployFailed;
    if (this.#awaitsResources) return before;
    return deployed === undefined ? rendered : (before ?? rendered);
  }

  /** The status that was deployed last, if it is for this generation of the object. */
  #deployedAt(key: string, generation: number | undefined): Fields | undefined {
    const before = this.#deployed.get(key);
    if (generation === undefined || before?.generation !== generation) return undefined;
    const { deployed, rendered } = JSON.parse(before.text) as StatusPatch;
    return deployed ?? rendered;
  }
}
