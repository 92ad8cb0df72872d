// Plants faults in the sites of several teams, and compares status, routes and explain with what a browser gets.
// The playground shows the table of routes and the text of explain.
import { request } from 'node:https';
import { expect, it } from '@jest/globals';
import { parseRequest } from '../../src/tools/explain/parse-request.js';
import { reportOnRequest } from '../../src/tools/explain/request-report.js';
import { routeTable } from '../../src/tools/routes/route-table.js';
import { routeFindings } from '../../src/tools/status/route-findings.js';
import { edge, own, parent } from '../controller/gateway-access/objects.js';
import { gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from '../controller/gateway-objects.js';
import { deleted, stored } from '../controller/gateway-support.js';
import { startOrigin } from '../controller/origin.js';
import { issue } from '../controller/tls-objects.js';
import { Random } from '../fuzz/random.js';
import { closeAtEnd } from '../support/cleanup.js';
import { ingress, ingressClass, rule, service, tlsSecret } from '../support/objects.js';
import { reportedView } from '../tools/live/reported-view.js';
import { engineWith } from './campaign.js';
import { withProxy } from './proxy.js';

const ROUNDS = Number(process.env['VIEW_RUNS'] ?? 4);
const origin = await startOrigin('web');
const PERIODS = { expired: { from: -9, until: -1 }, 'not valid yet': { from: 2, until: 90 } };
const FAULTS = [
  ...['none', 'none', 'expired', 'not valid yet', 'other names', 'missing Secret'],
  ...['missing Service', 'no endpoints', 'missing password', 'listed host', 'no parent', 'quarantined'],
];
/** Where the host's certificate comes from. */
const KINDS = ['Ingress', 'default certificate', 'Gateway', 'wildcard Gateway'];
const trusted = [];

async function certificate(title, name, fault) {
  if (fault === 'missing Secret') return [];
  const pair = await issue(
    `${title} ${trusted.length}`,
    [fault === 'other names' ? 'other.example' : name],
    PERIODS[fault] ?? { until: 90 },
  );
  trusted.push(pair.cert);
  return [tlsSecret(title, pair)];
}

/** Each team has a namespace and a host. Its Gateway and that one's Secret belong to the namespace infra. */
async function siteOf(team, kind, fault) {
  const host = `${fault === 'listed host' ? 'private' : 'www'}.${team}.test`;
  const annotations = fault === 'missing password' ? { 'auth-secret': 'absent' } : {};
  const backend =
    fault === 'missing Service' ? [] : service(team, 'web', fault === 'no endpoints' ? undefined : origin.port);
  if (!kind.endsWith('Gateway')) {
    const tls = kind === 'Ingress' ? [{ hosts: [host], secretName: 'tls' }] : undefined;
    const spec = {
      rules: [rule(host, ['Prefix', '/', 'web'])],
      tls,
      ...(fault === 'no parent' && { ingressClassName: 'absent' }),
    };
    const object = ingress(
      team,
      fault === 'quarantined' ? 'new' : 'web',
      spec,
      fault === 'quarantined' ? { 'load-balance': 'somehow' } : annotations,
    );
    return { host, objects: [object, ...backend, ...(tls ? await certificate(`${team}/tls`, host, fault) : [])] };
  }
  const hostname = kind === 'Gateway' ? host : `*.${team}.test`;
  const listener = {
    name: 'https',
    port: 443,
    protocol: 'HTTPS',
    hostname,
    tls: { certificateRefs: [{ name: team }] },
  };
  const parentRefs = [parent(fault === 'no parent' ? 'absent' : team)];
  const rules = [prefixRule('/', 'web', fault === 'quarantined' ? { filters: [{ type: 'Unknown' }] } : {})];
  const route = httpRoute(team, 'web', { parentRefs, hostnames: [host], rules }, { annotations: own(annotations) });
  const objects = [
    edge(team, {}, [listener]),
    route,
    ...backend,
    ...(await certificate(`infra/${team}`, hostname, fault)),
  ];
  return { host, gateway: ['infra', team], objects };
}

/** Whether a client that verifies the certificate reaches the application. */
function works(port, host) {
  if (port === undefined) return false;
  const { promise, resolve } = Promise.withResolvers();
  const options = { host: '127.0.0.1', port, servername: host, headers: { host }, ca: trusted, agent: false };
  request(options, (response) => resolve(response.resume().statusCode === 200))
    .on('error', () => resolve(false))
    .end();
  return promise;
}

async function viewsOf(view, team, host) {
  const rows = (await routeTable(view)).routes.filter(({ object }) => object.namespace === team);
  const { problems } = await routeFindings(view, team);
  const { exitCode, json } = await reportOnRequest(view, parseRequest({ url: `https://${host}/` }));
  const explained = json.entryPoints.flatMap(({ route, answer }) =>
    answer?.object.namespace === team ? route.state : [],
  );
  return {
    verdicts: {
      routes: rows.every(({ state }) => state === 'serving'),
      status: problems.length === 0,
      explain: exitCode === 0,
    },
    hasOneState: explained.every((state) => rows.some((row) => row.state === state)),
    namesTeam: JSON.stringify(json).includes(`"namespace":"${team}"`),
  };
}

it('status, routes and explain say that a site works exactly if it does, to its team and to an operator', async () => {
  const teams = KINDS.flatMap((kind, at) => [0, 1, 2].map((number) => ({ kind, team: `team-${at}-${number}` })));
  const engine = engineWith({
    defaultCertificate: 'infra/default',
    requiredProtection: { hosts: teams.map(({ team }) => `private.${team}.test`) },
  });
  closeAtEnd(() => engine.close());
  await engine.start();
  const toHttps = { rules: [{ filters: [{ type: 'RequestRedirect', requestRedirect: { hostname: 'other.test' } }] }] };
  const catchAll = {
    ...HTTP_LISTENER,
    name: 'https',
    port: 443,
    protocol: 'HTTPS',
    tls: { certificateRefs: [{ name: 'default' }] },
  };
  const elsewhere = [
    edge('elsewhere', {}, [catchAll]),
    httpRoute('infra', 'any', { parentRefs: [parent('elsewhere')], ...toHttps }),
  ];
  await engine.store([ingressClass, gatewayClass, ...elsewhere].map(stored));
  const random = new Random(Number(process.env['PROPERTY_SEED'] ?? 1));
  const orders = Object.fromEntries(KINDS.map((kind) => [kind, random.shuffled(FAULTS)]));
  let previous = [];

  for (let round = 0; round < ROUNDS; round++) {
    const sites = [];
    for (const [at, { kind, team }] of teams.entries()) {
      const fault = orders[kind][(3 * round + (at % 3)) % FAULTS.length];
      sites.push({ team, kind, fault, ...(await siteOf(team, kind, fault)) });
    }
    const names = sites.filter(({ kind }) => kind === 'default certificate').map(({ host }) => host);
    const pair = await issue(`default ${round}`, names, round % 2 === 1 ? PERIODS.expired : { until: 90 });
    trusted.push(pair.cert);
    const objects = [tlsSecret('infra/default', pair), ...sites.flatMap((site) => site.objects)];
    await engine.store(previous.map(deleted));
    await engine.store(objects.map(stored));
    previous = objects;
    const files = await engine.host.request('acceptedFiles', null);
    const truths = await withProxy(files, (portOf) =>
      Promise.all(sites.map(({ host, gateway }) => works(portOf(443, gateway), host))),
    );

    for (const [at, { team, kind, fault, host }] of sites.entries()) {
      const isWorking = truths[at];
      if (kind !== 'default certificate') expect([kind, fault, isWorking]).toEqual([kind, fault, fault === 'none']);
      for (const namespace of [undefined, team]) {
        const site = { kind, fault, round, namespace };
        expect({ site, ...(await viewsOf(await reportedView(engine, namespace), team, host)) }).toEqual({
          site,
          verdicts: { routes: isWorking, status: isWorking, explain: isWorking },
          hasOneState: true,
          namesTeam: true,
        });
      }
    }
  }
}, 600_000);
