// A frontend often tries several keys in one map. Comments in it can declare which keys it prefers, so that the map can be
// updated entry by entry. See src/dataplane/README.md#map-updates.
import type { Sections } from './sections.js';

/** In each list, a key belongs to the first expression that matches it, or else comes last. */
export interface MapOrder {
  /** Orders changes across maps: all maps finish one stage before the next begins. */
  readonly stages: readonly RegExp[];
  /** Orders changes within a map and a stage. */
  readonly lookups: readonly RegExp[];
}

const DECLARATION = /\n[ \t]*# (lookup-order|update-stages|update-early) (\S+)(.*)/g;

/** Only frontends count, because backends can contain lines from tenants. */
function declarationsIn(sections: Sections): RegExpExecArray[] {
  return sections
    .filter(({ keyword }) => keyword === 'frontend')
    .flatMap(({ text }) => [...text.matchAll(DECLARATION)]);
}

/** The maps whose entries depend on no backend or rule, so that they need not wait for a pending reload. */
export function earlyMaps(sections: Sections): Set<string> {
  return new Set(declarationsIn(sections).flatMap(([, keyword, map = '']) => (keyword === 'update-early' ? map : [])));
}

/** By map name. */
export function declaredOrders(sections: Sections): Map<string, MapOrder> {
  const declarations = declarationsIn(sections);
  const orders = new Map<string, MapOrder>();
  for (const [, keyword, map = '', lookups = ''] of declarations) {
    if (keyword !== 'lookup-order') continue;
    const stages = declarations.find(([, other, name]) => other === 'update-stages' && name === map)?.[3] ?? '';
    try {
      orders.set(map, { stages: compile(stages), lookups: compile(lookups) });
    } catch {
      // An invalid expression declares nothing, so the map is replaced in one transaction.
    }
  }
  return orders;
}

export function rankOf(key: string, expressions: readonly RegExp[] = []): number {
  const at = expressions.findIndex((expression) => expression.test(key));
  return at < 0 ? expressions.length : at;
}

function compile(words: string): RegExp[] {
  return (words.match(/\S+/g) ?? []).map((word) => new RegExp(word));
}
