import { findProgram } from '../../src/check/find-program.js';
import { findAssets, HOW_TO_GET } from '../../test/e2e/setup/assets.js';
import { compared, comparedMemory, MIN_PAIRS } from '../comparison.js';
import { range } from '../creation/applications.js';
import {
  type Controller,
  findTraefik,
  NO_TRAEFIK,
  runRendergate,
  runTraefik,
  traefikVersion,
  whyNoDynamicBackends,
} from '../creation/controllers.js';
import { GrowingCluster } from '../creation/growing-cluster.js';
import { atMost, type Row, skipped } from '../table.js';
import { type ApiServer, withApiServer } from '../tls/live-cluster.js';
import { comparisonsAt, nameOf, type Peer, rowNamesAt } from './comparisons.js';
import { LAST_RELEASE, lastReleaseProgram } from './last-release.js';
import { FIGURES, measureTurn, type Turn } from './turn.js';

type Side = 'ours' | Peer;

const ROUNDS = MIN_PAIRS;
const CREATES_PER_TURN = 3;
const EDITS_PER_TURN = 2;

/** This checkout and its peers take turns on one API server with the same objects. */
export async function controllerRows(size: number): Promise<readonly Row[]> {
  const skip = (why: string): Row[] => rowNamesAt(size).map((name) => skipped(name, why));
  const [assets, traefik, tooOld] = [findAssets(), findTraefik(), whyNoDynamicBackends()];
  if (assets === undefined) return skip(`there is no control plane: ${HOW_TO_GET}`);
  if (traefik === undefined) return skip(NO_TRAEFIK);
  if (tooOld !== undefined) return skip(tooOld);
  if (findProgram('wrk', process.env['PATH']).kind === 'missing') return skip('needs wrk');

  const turns = await withApiServer(assets, (api) => takeTurns(api, size, traefik));
  const peers = { traefik: `Traefik ${traefikVersion(traefik)}`, release: `release ${LAST_RELEASE.version}` };
  const rows = comparisonsAt(size).map((comparison): Row => {
    const { peer, figure } = comparison;
    const { unit, label } = FIGURES[figure];
    const samplesOf = (side: Side): number[] => turns[side].flatMap((turn) => turn[figure]);
    const pairs = { ours: samplesOf('ours'), theirs: samplesOf(peer), unit };
    const compare = figure === 'memory' ? comparedMemory : compared;
    return { ...compare(nameOf(comparison), pairs, comparison, label), peer: peers[peer] };
  });
  const reloads = turns.ours.reduce((sum, turn) => sum + turn.reloads, 0);
  return [...rows, atMost(`reloads-${size}`, reloads, 0, 'reloads', 'for new and deleted Ingresses and endpoints')];
}

async function takeTurns(api: ApiServer, size: number, traefik: string): Promise<Record<Side, Turn[]>> {
  const start: Record<Side, () => Promise<Controller>> = {
    ours: () => runRendergate(api, size - 1),
    release: () => runRendergate(api, size - 1, lastReleaseProgram()),
    traefik: () => runTraefik(api, size - 1, traefik),
  };
  const comparisons = comparisonsAt(size);
  const sides: Side[] = ['ours', ...new Set(comparisons.map(({ peer }) => peer))];
  const figures = new Set(comparisons.map(({ figure }) => figure));
  const spare = await new GrowingCluster(api.store).growTo(size, ROUNDS * sides.length * CREATES_PER_TURN);
  // The first application gets the requests.
  const unedited = range(1, size - 1);

  const turns: Record<Side, Turn[]> = { ours: [], release: [], traefik: [] };
  for (let round = 0; round < ROUNDS; round++) {
    for (const side of sides) {
      const workload = {
        created: spare.splice(0, CREATES_PER_TURN),
        edited: figures.has('edit') ? unedited.splice(0, EDITS_PER_TURN) : [],
        sendsRequests: figures.has('request') && side !== 'release',
      };
      turns[side].push(await measureTurn(api.store, await start[side](), workload));
    }
    // A machine that becomes slower then favors no side.
    sides.reverse();
  }
  return turns;
}
