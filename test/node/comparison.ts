import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FaultContext } from './faults.js';
import type { Incident } from './incidents.js';
import type { Installation } from './installation.js';
import { addressesOf } from './pods.js';
import { failuresOf, moveEndpoint, openSession, type Session } from './shop.js';
import { withTraefik } from './traefik.js';
import { type Answer, assertNoLoss, recordTraffic } from './traffic.js';

interface Change {
  readonly pod: string;
  readonly time: number;
}

/** What happened during a fault. */
interface Timeline {
  readonly change: Change | undefined;
  readonly repairTime: number;
  readonly checked: string | Error | undefined;
}

interface Traffic {
  readonly session: Session;
  readonly answers: readonly Answer[];
}

/** Runs incidents with rendergate and Traefik side by side, and collects what each cost. */
export class Comparison {
  readonly #rows: string[][] = [];

  async run(install: Installation, incident: Incident): Promise<string> {
    const proxies = addressesOf(await install.pods('haproxy'));
    let timeline!: Timeline;
    let ours!: Traffic;
    let theirs!: Traffic;
    await withTraefik(install, async (traefik) => {
      theirs = await underTraffic(install, traefik, async () => {
        ours = await underTraffic(install, proxies, async () => {
          timeline = await runFault(install, incident, [proxies, traefik]);
          await install.untilHealthy();
        });
      });
    });

    const { change, checked } = timeline;
    const result = describe(ours, timeline) + (typeof checked === 'string' ? `; ${checked}` : '');
    this.#rows.push([incident.title, result, describe(theirs, timeline)]);
    assertNoLoss(failuresOf(ours.answers, ours.session));
    if (checked instanceof Error) throw checked;
    if (incident.change && change) assert.ok(staleSeconds(ours, change) <= incident.change.within, result);
    return result;
  }

  /** In Markdown. Empty if no incident has run. */
  get table(): string {
    if (this.#rows.length === 0) return '';
    const rows = [['Incident', 'rendergate', 'Traefik'], ['---', '---', '---'], ...this.#rows];
    return rows.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
  }
}

/** Asks each Pod directly, so that a healthy one cannot hide the other. */
async function underTraffic(install: Installation, pods: string[], act: () => Promise<void>): Promise<Traffic> {
  const addresses = pods.map((address) => `${address}:8080`);
  const session = await openSession(install, addresses);
  return { session, answers: await recordTraffic(install, addresses, session.routes, act) };
}

async function runFault(
  install: Installation,
  incident: Incident,
  proxies: FaultContext['proxies'],
): Promise<Timeline> {
  const repairs: (() => Promise<unknown>)[] = [];
  try {
    await incident.fault({ install, proxies, onRepair: (step) => repairs.unshift(step) });
    const [change, checked] = await Promise.all([
      incident.change && changeAfter(install, incident.change.at),
      incident.check?.(install, incident.seconds).catch((error: Error) => error),
      sleep(incident.seconds * 1000),
    ]);
    return { change, checked, repairTime: Date.now() };
  } finally {
    for (const repair of repairs) await repair();
  }
}

async function changeAfter(install: Installation, seconds: number): Promise<Change> {
  await sleep(seconds * 1000);
  const pod = await moveEndpoint(install);
  return { pod, time: Date.now() };
}

/** From the change to the first answer from which on only the new Pod answers. */
function staleSeconds({ answers }: Traffic, change: Change): number {
  const later = answers.filter(({ host, time }) => host === 'moving' && time.getTime() >= change.time);
  const settled = later[later.findLastIndex(({ from }) => from !== change.pod) + 1];
  return ((settled?.time.getTime() ?? Infinity) - change.time) / 1000;
}

function describe(traffic: Traffic, { change, repairTime }: Timeline): string {
  const loss = `${failuresOf(traffic.answers, traffic.session).length} of ${traffic.answers.length} requests failed`;
  if (change === undefined) return loss;
  const seconds = staleSeconds(traffic, change);
  const remaining = (repairTime - change.time) / 1000;
  const outcome =
    seconds < remaining - 1 ? `served in ${seconds.toFixed(1)} s` : `not served in ${remaining.toFixed()} s`;
  return `${loss}; endpoint change ${outcome}`;
}
