// Puts the declarations of a view together again, with the withheld values that one request needs.
import { objectOfInstance, parseInstanceKey, refKey } from '../../render/protocol/keys.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import type {
  BackendServers,
  ReportedDeclaration,
  ReportedObject,
  Withheld,
} from '../../render/protocol/route-report.js';
import type { AccessRule, TrafficRequest } from '../../render/protocol/traffic.js';
import type { Declaration } from '../../render/traffic/declaration.js';
import { patternsOf } from '../../render/traffic/hosts.js';
import { NO_TRAFFIC, TrafficDraft, type TrafficIndex } from '../../render/traffic/traffic-index.js';
import { mapValues, reveal } from '../../render/traffic/withheld.js';
import { revisionReader } from '../live/live-objects.js';
import type { View } from '../live/view.js';
import { type Comparison, STALE, UNPUBLISHED } from '../routes/route-state.js';

export class ViewTraffic {
  readonly servers = new Map<string, BackendServers>();
  readonly sharedHosts = new Set<string>();
  /** By `refKey`. */
  readonly objects = new Map<string, ReportedObject & ObjectRef>();
  /** A value that decides the answer could not be read. */
  lacksValues = false;
  readonly #declarations: ReportedDeclaration[] = [];
  /** By the word that stands for it in the index. */
  readonly #withheld = new Map<string, { readonly owner: ObjectRef; readonly value: Withheld }>();
  readonly #current = new Map<string, Promise<Comparison>>();

  constructor(private readonly view: View) {
    for (const { namespace, objects, traffic } of view.parts) {
      for (const object of objects) this.objects.set(refKey({ ...object, namespace }), { ...object, namespace });
      try {
        const { declarations, context, sharedHosts, servers } = traffic();
        const own = declarations.filter(({ owner }) => parseInstanceKey(owner).namespace === namespace);
        for (const one of view.namespace === undefined ? own : [...own, ...context]) this.#declarations.push(one);
        for (const host of sharedHosts) this.sharedHosts.add(host);
        for (const [backend, found] of Object.entries(servers)) this.servers.set(backend, found);
      } catch {
        view.gaps.add(`a RouteReport of the namespace ${namespace} is damaged`);
      }
    }
  }

  async indexFor({ host, headers, target }: TrafficRequest): Promise<TrafficIndex> {
    const query = new URLSearchParams(target.replace(/^[^?]*/, ''));
    const isSent = (field: string, name: string): boolean =>
      field === 'headers' ? headers.some(([sent]) => sent === name) : field === 'query' && query.has(name);
    const hosts = patternsOf(host);
    const needed = new Map<string, string | undefined>();
    const declarations = this.#declarations.map(({ kind, owner, record }) => ({
      kind,
      owner,
      record: mapValues(record, (value: Withheld, field, name) => {
        if (typeof value === 'string') return value;
        const word = `withheld${this.#withheld.size}`;
        this.#withheld.set(word, { owner: objectOfInstance(parseInstanceKey(owner)), value });
        if (isSent(field, name) && hosts.has(String((record as { host?: unknown }).host))) needed.set(word, undefined);
        return word;
      }),
    }));
    await Promise.all([...needed.keys()].map(async (word) => needed.set(word, await this.#valueOf(word))));
    if ([...needed.values()].includes(undefined))
      this.#lack('the value that a rule expects of a header or parameter could not be read, so that rule was left out');
    const revealed = (one: ReportedDeclaration): ReportedDeclaration =>
      needed.size === 0 ? one : { ...one, record: mapValues(one.record, (word: string) => needed.get(word) ?? word) };
    const draft = new TrafficDraft(NO_TRAFFIC);
    draft.install([], declarations.map(revealed) as Declaration[]);
    return draft.toIndex();
  }

  /** A rule whose values are unknown loses them. @param isNeeded Whether they decide the answer. */
  async withValues(rule: AccessRule, isNeeded: boolean): Promise<AccessRule> {
    if (rule.values === undefined) return rule;
    const values = await Promise.all(rule.values.map((word) => this.#valueOf(word)));
    if (values.every((value) => value !== undefined)) return { ...rule, values };
    const ofParent = await this.#networksOfParent(rule);
    if (ofParent !== undefined) return { ...rule, values: ofParent };
    if (isNeeded) this.#lack(`the values of the ${rule.type} could not be read`);
    return { ...rule, values: undefined };
  }

  /** A report locates values only in the route's own object, so the list of a Gateway is read from its annotation. */
  async #networksOfParent({ parent = '', sources }: AccessRule): Promise<readonly string[] | undefined> {
    const [kind, namespace = '', name = ''] = parent.split(/[ /]/);
    const alias = this.view.sources.find((source) => source.kind === kind)?.alias;
    if (alias === undefined || sources === undefined) return undefined;
    const { same } = await this.comparisonOf({ alias, namespace, name });
    return same?.metadata.annotations?.[`rendergate.dev/${sources}-source-range`]?.match(/[^\s,]+/g) ?? undefined;
  }

  #lack(gap: string): void {
    this.lacksValues = true;
    this.view.gaps.add(gap);
  }

  async #valueOf(word: string): Promise<string | undefined> {
    const withheld = this.#withheld.get(word);
    return withheld === undefined ? word : reveal(withheld.value, (await this.comparisonOf(withheld.owner)).same);
  }

  /** With the object in the cluster, if the user may read it. */
  comparisonOf(ref: ObjectRef): Promise<Comparison> {
    return this.#current.getOrInsertComputed(refKey(ref), () => this.#read(ref));
  }

  async #read(ref: ObjectRef): Promise<Comparison> {
    const source = this.view.sources.find(({ alias }) => alias === ref.alias);
    const object = source && (await this.view.live?.get(source, ref.namespace, ref.name));
    if (source === undefined || object === undefined) return {};
    const isSame = object !== null && revisionReader(source)(object) === this.objects.get(refKey(ref))?.revision;
    return isSame ? { same: object } : { difference: object === null ? STALE : UNPUBLISHED };
  }
}
