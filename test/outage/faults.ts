// The failures that can be generated, and the choice among them.
import type { Random } from '../fuzz/random.js';
import { LINK_MODES } from './link.js';
import { PROCESS_MODES } from './pod-process.js';

/** `leader` and `standby` are the servers' roles before the failure. `proxy`, `follower` and `haproxy` mean the first proxy. */
const MODES = {
  'leader-api': LINK_MODES,
  'standby-api': LINK_MODES,
  'proxy-api': LINK_MODES,
  'all-api': LINK_MODES,
  'proxy-leader': LINK_MODES,
  'proxy-standby': LINK_MODES,
  'proxy-servers': LINK_MODES,
  writes: ['refused'],
  'secret-writes': ['refused'],
  leader: PROCESS_MODES,
  standby: PROCESS_MODES,
  'leader-checker': PROCESS_MODES,
  'standby-checker': PROCESS_MODES,
  follower: PROCESS_MODES,
  haproxy: PROCESS_MODES,
  apiserver: PROCESS_MODES,
  etcd: PROCESS_MODES,
} as const;

export type Target = keyof typeof MODES;
export type Mode = (typeof MODES)[Target][number];

export interface Fault {
  readonly target: Target;
  readonly mode: Mode;
}

/** Failures that overlap in time. */
export type Incident = readonly Fault[];

const TARGETS = Object.keys(MODES) as readonly Target[];

export const FAULTS: readonly Fault[] = TARGETS.flatMap((target) => MODES[target].map((mode) => ({ target, mode })));

export function labelOf(incident: Incident): string {
  return incident.map(({ target, mode }) => `${target}:${mode}`).join('+');
}

/** The inverse of `labelOf`. Undefined for an unknown failure. */
export function parseIncident(label: string): Incident | undefined {
  const faults = label.split('+').map((part) => FAULTS.find((fault) => labelOf([fault]) === part));
  return faults.every((fault) => fault !== undefined) ? faults : undefined;
}

/** No single failure comes twice. */
export function generateIncidents(random: Random, singles: number, pairs: number): readonly Incident[] {
  const alone = random.shuffled(FAULTS).slice(0, singles);
  const faultOf = (target: Target): Fault => ({ target, mode: random.pick<Mode>(MODES[target]) });
  const paired = Array.from({ length: pairs }, () => random.shuffled(TARGETS).slice(0, 2).map(faultOf));
  return [...alone.map((fault) => [fault]), ...paired];
}
