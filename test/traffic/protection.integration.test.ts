// Generated histories under requiredProtection. Each change is stored whatever its verdict, and HAProxy's answers decide.
import { expect, it } from '@jest/globals';
import { ViewTraffic } from '../../src/tools/explain/reported-traffic.js';
import { viewOfEngine } from '../../src/tools/live/view.js';
import { deleted, stored } from '../controller/gateway-support.js';
import { Random } from '../fuzz/random.js';
import { Tally } from '../isolation/tally.js';
import { closeAtEnd } from '../support/cleanup.js';
import { reportedView } from '../tools/live/reported-view.js';
import { randomAim } from './aims.js';
import { engineWith, GENERATED } from './campaign.js';
import { Changes } from './changes.js';
import { explain } from './explained.js';
import { openFixtures } from './fixtures.js';
import { CHALLENGE, SHARED_GATEWAY } from './objects.js';
import { misprediction } from './properties.js';
import { observe } from './proxy.js';
import { randomRequest } from './requests.js';

const HISTORIES = Number(process.env['PROTECTION_RUNS'] ?? 7);
/** No generated list has this address. */
const STRANGER = '203.0.113.9';
const requiredProtection = {
  hosts: ['*.shop.test', 'shop.test', 'x.a.shop.test'],
  except: ['b.shop.test', '*.a.shop.test', 'shop.test/a/b'],
};

function isListed({ host, path }) {
  if (host === 'shop.test') return !`${path}/`.startsWith('/a/b/');
  return (
    host === 'x.a.shop.test' ||
    (host.endsWith('.shop.test') && host !== 'b.shop.test' && !host.endsWith('.a.shop.test'))
  );
}

const isRoute = ({ alias }) => alias === 'ingresses' || alias === 'httproutes';

/** Few generated objects have a rule that admits the test's clients. */
function withAllowList({ text }) {
  const { metadata, ...object } = JSON.parse(text);
  const annotations = { ...metadata.annotations, 'rendergate.dev/allow-source-range': '127.0.0.0/8' };
  return stored({ ...object, metadata: { ...metadata, annotations } });
}

/** As Helm renames an object: the new one comes first. It loses its annotations on the way. */
function renaming(object) {
  const renamed = { ...object, metadata: { namespace: object.metadata.namespace, name: `${object.metadata.name}-v2` } };
  return [stored(renamed), deleted(object)];
}

/** If the answer depends on a value that is in no report, the command renders the objects. */
async function explainAsCommand(engine, view, request) {
  const traffic = new ViewTraffic(view);
  const [reported] = await explain(view, traffic, request);
  if (!traffic.lacksValues) return reported;
  const rendered = await viewOfEngine(engine);
  await engine.host.request('resetReports', {});
  return (await explain(rendered, new ViewTraffic(rendered), request))[0];
}

/** @param open The same install without the setting. */
async function check(guarded, open, requests, tally) {
  const asStranger = requests.map((one) => ({ ...one, headers: { ...one.headers, 'x-forwarded-for': STRANGER } }));
  const answersOf = async ({ host }) =>
    observe(await host.request('acceptedFiles', null), [...requests, ...asStranger]);
  const [now, before] = await Promise.all([answersOf(guarded), answersOf(open)]);
  const view = await reportedView(guarded);
  for (const [at, request] of requests.entries()) {
    const explained = await explainAsCommand(guarded, view, request);
    const strangerAt = requests.length + at;
    const evidence = JSON.stringify({
      request,
      explained,
      now: [now[at], now[strangerAt]],
      before: [before[at], before[strangerAt]],
    });
    if (isListed(request) && request.path !== CHALLENGE)
      expect([now[strangerAt].service, evidence]).toEqual([undefined, evidence]);
    // A rule with weights chooses its backend at random.
    const isOnlyRefusal = ({ status, backend }) =>
      status === 403 && before[at].status !== 403 && backend === before[at].backend;
    const hasRule = isOnlyRefusal(before[strangerAt]);
    const isClosed = isOnlyRefusal(now[at]);
    // A solver takes only plain challenges, whatever its host.
    if (!isListed(request) || hasRule)
      expect([isClosed && request.path !== CHALLENGE, evidence]).toEqual([false, evidence]);
    tally.add(isClosed ? 'closed' : isListed(request) && now[at].service ? 'served behind a rule' : 'unchanged');
    expect([misprediction({ request, observed: now[at], explained }), evidence]).toEqual([undefined, evidence]);
  }
}

it.each([false, true])(
  'no stranger reaches a Pod for a listed host, with a shared Gateway: %s',
  async (isShared) => {
    const fixtures = await openFixtures();
    const settings = { trustedProxies: ['127.0.0.0/8'], ...(isShared && { sharedGateway: SHARED_GATEWAY.join('/') }) };
    const engines = [engineWith({ ...settings, requiredProtection }), engineWith(settings)];
    const [guarded, open] = engines;
    closeAtEnd(() => Promise.all([fixtures, ...engines].map((one) => one.close())));
    await Promise.all(engines.map((engine) => engine.start()));
    const store = (changes) => Promise.all(engines.map((engine) => engine.store(changes)));
    const tally = new Tally();

    for (let seed = 1; seed <= HISTORIES; seed++) {
      const random = new Random(2 * seed + Number(isShared));
      const changes = new Changes(random, fixtures, isShared);
      const initial = changes.initial().map((one) => (isRoute(one) && random.chance(40) ? withAllowList(one) : one));
      const routes = initial.filter(isRoute);
      const steps = [...[1, 2, 3].map(() => changes.next().change), ...renaming(JSON.parse(random.pick(routes).text))];
      const requests = Array.from({ length: 40 }, () =>
        randomRequest(random, randomAim(random, initial, steps), isShared),
      );
      await store([...[...fixtures.permanent, ...fixtures.removable].map(stored), ...initial]);
      await check(guarded, open, requests, tally);
      for (const change of steps) {
        const operation = change.text === undefined ? 'DELETE' : 'UPDATE';
        const reviewed = { change, operation, label: change.name, title: change.name, dryRun: true };
        const { faults = [] } = await guarded.host.withRenders((handles) => guarded.judge(reviewed, { handles }));
        const [, host] = /requiredProtection lists (\S+),/.exec(JSON.stringify(faults)) ?? [];
        if (host !== undefined) {
          tally.add('denied');
          expect([change.alias, change.text]).toEqual([
            expect.stringMatching(/ingresses|routes/),
            expect.stringContaining('shop.test'),
          ]);
        }
        await store([change]);
        await check(guarded, open, requests, tally);
      }
      await store(GENERATED.flatMap((alias) => guarded.cluster.objectsOf(alias)).map(deleted));
    }
    expect(['closed', 'served behind a rule', 'unchanged', 'denied'].filter((name) => tally.count(name) === 0)).toEqual(
      [],
    );
  },
  900_000,
);
