import { toJson } from 'rendergate';
import type { DeclaredSettings } from './declared-settings.js';

/** Directives by the start of their line. `true` writes the key alone; `false` and `null` write nothing. */
export type Directives = Record<string, string | number | boolean | null>;

/** The settings were checked against their table in rendergate.yaml. Templates check only how they fit together. */
export interface ExtraContext extends DeclaredSettings {
  /** Set by `classContext`: the entry of `extraIngressClasses` whose settings these are. */
  extraClass?: string;
  /** Set by `rendergate upgrade-check`: the release whose defaults the install still has. */
  upgradeFrom?: string;
  /** Set by `review` and `diff`: put every owner without a creation time in the list of adopted hosts. */
  keepsHostOwners?: boolean;
  /** Set by `rendergate migrate`: record an Event for every invalid, ignored or differing annotation. */
  migrationReport?: boolean;
  /** Set with it: what the command knows about the class that it tries. */
  migratedClass?: {
    /** The hosts for which some Ingress has an Exact path. */
    exactHosts: (string | null)[];
    /** The settings of ingress-nginx were read. */
    hasSettings: boolean;
    /** Its flags were read, and do not enable TLS passthrough. */
    ignoresPassthrough: boolean;
  };
}

/** The lines that the operator's `defaults` adds. */
export function defaultLinesOf({ defaults }: Pick<ExtraContext, 'defaults'>): string[] {
  const set = Object.entries(defaults ?? {}).filter(([, value]) => value !== false && value !== null);
  return set.map((line) => line.join(' '));
}

export function invalidSetting(key: string, value: unknown, fix: string): Error {
  return new Error(`extraContext.${key} is ${toJson(value)}; ${fix}`);
}
