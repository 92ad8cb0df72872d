import { CHART, type Installation, OWN, WAIT } from './installation.js';
import { releasedChart } from './release.js';
import { failuresOf, openSession, replacePods, type Session } from './shop.js';
import { assertNoLoss, recordTraffic } from './traffic.js';

/** A shorter drain than the default, so that the old proxies end while the traffic still runs. */
const VALUES = '--set=haproxy.drainSeconds=8';

async function whilePodsChange(install: Installation, session: Session, act: () => Promise<void>): Promise<void> {
  let isActing = true;
  const change = async (): Promise<void> => {
    while (isActing) await replacePods(install, session);
  };
  await Promise.all([change(), act().finally(() => (isActing = false))]);
}

/** Helm 3 returns while an old Pod is left. */
function untilRolledOut(install: Installation): Promise<string> {
  return install.kubectl('rollout', 'status', 'deployments', ...OWN, '--timeout=5m');
}

/** Replaces the installation with a new one of the commit. Then it upgrades, rolls back and upgrades again. */
export async function upgradeFrom(install: Installation, commit: string, directory: string): Promise<string> {
  await install.helm('uninstall', 'rendergate');
  await install.kubectl('delete', 'pods', '--all', ...OWN, '--grace-period=1');
  await install.deploy(releasedChart(directory, commit), commit, VALUES);
  await install.untilServed();
  const session = await openSession(install, [install.address]);

  const upgrade = () => install.deploy(CHART, 'test', VALUES);
  const rollBack = () => install.helm('rollback', 'rendergate', ...WAIT);
  const answers = await recordTraffic(install, [install.address], session.routes, async () => {
    await whilePodsChange(install, session, async () => {
      for (const step of [upgrade, rollBack, upgrade]) {
        await step();
        await untilRolledOut(install);
      }
    });
    await install.untilHealthy();
  });

  assertNoLoss(failuresOf(answers, session));
  const pods = new Set(answers.map(({ from }) => from)).size;
  return `all ${answers.length} requests to ${pods} Pods passed an upgrade from ${commit}, its rollback and another upgrade`;
}
