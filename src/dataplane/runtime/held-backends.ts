// A backend is held while the worker may send it requests that the published files would refuse. A held backend gets no
// new server, so a Pod that starts after an access rule is never reached without that rule.
import {
  CANARY_BACKEND,
  hostOf,
  locationOf,
  objectOfAuxiliaryBackend,
  objectOfBackend,
} from '../../config/shipped-contract.js';
import { accessRulesOf } from './access-rules.js';
import { bindsOf, changedVerification } from './client-verification.js';
import { parseCrtList } from './crt-list.js';
import type { LiveState } from './live-state.js';
import { type Entry, parseMap } from './plan-map.js';
import { type RouteChange, routeChanges, RouteTable } from './route-table.js';
import { hasServers, type Section, sourceOf } from './sections.js';
import { serverNames } from './server-selection.js';

interface Routing {
  readonly changes: readonly RouteChange[];
  readonly live: RouteTable;
  /** Has the new entries too. */
  readonly next: RouteTable;
  /** The changed maps that hold data for rules, and no routes. */
  readonly dataMaps: ReadonlySet<string>;
}

type Rules = Record<'running' | 'published', ReadonlyMap<string, string>>;

/** The names of the held backends. */
export function heldBackends(state: LiveState): ReadonlySet<string> {
  const { config, definitions, desired, maps, pending } = state;
  const sections = [...config.sections, ...definitions.values()].filter((section) => section !== undefined);
  const all = new Set([...sections, ...desired].filter(hasServers).map(({ name }) => name));
  const hasChanged = (file: string): boolean => pending.has(file) && (pending.get(file) ?? '') !== maps.get(file);
  const verified = withOtherVerification(state, hasChanged).map(hostOf);
  const changedMaps = [...maps.keys()].filter(hasChanged);
  const routing = routingOf(state, changedMaps, all, changedMaps.length > 0 || verified.length > 0);
  const isData = (file: string, user: Section): boolean =>
    hasServers(user) || !maps.has(file) || routing.dataMaps.has(file);
  const running = accessRulesOf(sections);
  const published = accessRulesOf(desired, (file, user) => hasChanged(file) && isData(file, user));

  // A host without routes of its own has those of its wildcard.
  const isRouted = (name: string): boolean => name !== '' && routing.next.entriesOf(name).length > 0;
  const hosts = verified.map((name) => (isRouted(name) ? name : name.replace(/^[^.]*\./, '')));
  if (!hosts.every(isRouted)) return all;

  const frontends = desired.filter(({ keyword }) => keyword === 'frontend').map(({ title }) => title);
  const held = new Set([
    ...[...all, ...frontends].filter(
      (name) => published.has(name) && isStricter(published.get(name), running.get(name)),
    ),
    ...hosts.flatMap((name) => routing.live.backendsOf(name)),
    ...losingRequests(desired, routing, { running, published }),
  ]);
  // A frontend passes its requests on, and so does a filter such as a mirror.
  const texts = new Map(held.size > 0 ? sections.filter(hasServers).map(({ name, text }) => [name, text]) : []);
  for (const name of held) {
    const lines = [
      ...(running.get(name)?.match(/^\["(use_backend|default_backend)".*/gm) ?? []),
      ...(texts.get(name)?.match(/^[ \t]*filter[ \t].*/gm) ?? []),
    ].join('\n');
    if (/^\["use_backend","[^"]*%/m.test(lines)) return all;
    for (const word of lines.match(/[\w.:-]+/g) ?? []) if (all.has(word)) held.add(word);
  }
  // A canary that is no longer published can still run, with the old rules.
  for (const name of all) if (held.has(name.replace(CANARY_BACKEND, ''))) held.add(name);
  // A script can copy them to another backend of the object, as for error pages.
  const objects = new Set<string | undefined>([...held].map(objectOfBackend));
  for (const name of all) if (objects.has(objectOfAuxiliaryBackend(name))) held.add(name);
  return held;
}

/** Rules that differ count as stricter, unless there are none. */
function isStricter(published: string | undefined, running: string | undefined): boolean {
  return published !== '' && published !== running;
}

/** The names of sockets and hosts. */
function withOtherVerification(state: LiveState, hasChanged: (file: string) => boolean): string[] {
  const { config, desired, crtLists, pending } = state;
  return [
    ...changedVerification(bindsOf(config.sections), bindsOf(desired), hasChanged),
    ...[...crtLists].flatMap(([name, list]) => {
      const text = pending.get(name);
      return changedVerification(list.entries, (text === undefined ? list : parseCrtList(text)).entries, hasChanged);
    }),
  ];
}

function routingOf(state: LiveState, changedMaps: string[], backends: Set<string>, isNeeded: boolean): Routing {
  const { config, desired, maps, pending } = state;
  const entries = new Map(isNeeded ? [...maps].map(([name, text]) => [name, parseMap(text)]) : []);
  const changes = new Map(changedMaps.map((map) => [map, routeChanges(maps.get(map) ?? '', pending.get(map) ?? '')]));
  const newIn = (map: string): Entry[] => changes.get(map)?.map(({ key, after = '' }) => [key, after]) ?? [];
  const live = new RouteTable([...entries.values()].flat(), backends);
  const next = new RouteTable(changedMaps.flatMap(newIn), backends, live);
  const sockets = new Set([...bindsOf(config.sections), ...bindsOf(desired)].flatMap(({ names }) => names));
  const servers = new Set([...config.selecting.values()].flatMap((one) => serverNames(state.backends.get(one, one))));
  const isRoute = ([key, value]: Entry): boolean =>
    backends.has(key) ||
    servers.has(value) ||
    sockets.has(locationOf(key).listener) ||
    next.backendsOf(value).length > 0;
  const dataMaps = changedMaps.filter((map) => !newIn(map).some(isRoute) && !entries.get(map)?.some(isRoute));
  return { changes: [...changes.values()].flat(), live, next, dataMaps: new Set(dataMaps) };
}

/** The backends with requests that the published maps send nowhere, or to a backend with stricter rules. */
function losingRequests(desired: readonly Section[], routing: Routing, { running, published }: Rules): string[] {
  const { changes, live, next } = routing;
  // An entry whose key is the name of a backend can hold a rule for it.
  const losers = changes.map(({ key }) => key).filter((key) => running.has(key));
  const targets = new Set<string>();
  const namespaces = new Map(
    changes.length > 0 ? desired.map((one) => [one.name, sourceOf(one)?.split(/[ /]/)[1]]) : [],
  );
  const isNeighbor = (one: string, other: string): boolean => {
    const own = namespaces.get(one);
    const others = namespaces.get(other);
    return own !== undefined && others !== undefined && own !== others;
  };
  for (const { key, before, after = '' } of changes) {
    const winners = new Set(next.backendsOf(after));
    // The rules of another namespace's new path protect only that namespace's Pods.
    const former =
      before === undefined
        ? live.backendsAround(key).filter((name) => ![...winners].every((one) => isNeighbor(name, one)))
        : live.backendsOf(before);
    const isClosed = before !== undefined && winners.size === 0;
    for (const name of former.filter((one) => !winners.has(one)))
      if (isClosed || [...winners].some((one) => isStricter(published.get(one), running.get(name)))) losers.push(name);
    for (const name of winners) if (published.get(name) !== '') targets.add(name);
  }
  // Wildcards and defaults have requests of any new host. They count if they lead to the same Pods.
  const backends = targets.size > 0 ? desired.filter(hasServers) : [];
  const rulesAt = new Map<string, Set<string | undefined>>();
  for (const backend of backends.filter(({ name }) => targets.has(name)))
    for (const address of addressesOf(backend))
      rulesAt.getOrInsert(address, new Set()).add(published.get(backend.name));
  for (const backend of backends) {
    const others = addressesOf(backend).flatMap((address) => [...(rulesAt.get(address) ?? [])]);
    if (others.some((rules) => isStricter(rules, running.get(backend.name)))) losers.push(backend.name);
  }
  return losers;
}

function addressesOf({ text }: Section): string[] {
  return Array.from(text.matchAll(/\n[ \t]*server[ \t]+\S+[ \t]+(\S+)/g), ([, address = '']) => address);
}
