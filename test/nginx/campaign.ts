// Sends the same requests to NGINX and to HAProxy with rendergate's configuration, and compares the answers.
import { isDeepStrictEqual } from 'node:util';
import { ingress, nginxAnnotations, rule, service, to } from '../support/objects.js';
import { type Origin, type Seen, startOrigin } from '../deploy/origin.js';
import { classes } from '../deploy/routing-cluster.js';
import { type Answer, openSite, send } from '../deploy/site.js';
import { Random } from '../fuzz/random.js';
import { freePorts } from '../support/free-ports.js';
import { DIFFERENCES, type Outcome, type Sample } from './differences.js';
import { type Server, serverBlock, serverOf } from './locations.js';
import { startNginx } from './nginx.js';
import { randomSite, randomTarget, SERVICES, type Site } from './sites.js';

export interface CampaignOptions {
  /** Of the first host. */
  readonly seed: number;
  readonly hosts: number;
  readonly onViolation: (text: string) => void;
}

interface Case {
  readonly seed: number;
  readonly site: Site;
  readonly server: Server;
  readonly targets: readonly string[];
}

export const REQUESTS_PER_HOST = 20;
const HOSTS_PER_PROCESS = 250;

/** Returns the number of requests by kind of result. */
export async function runCampaign({ seed, hosts, onViolation }: CampaignOptions): Promise<Map<string, number>> {
  const counts = new Map<string, number>();
  const origins = new Map<string, Origin>();
  for (const name of SERVICES) origins.set(name, await startOrigin(name));
  try {
    for (let first = 0; first < hosts; first += HOSTS_PER_PROCESS) {
      const cases = Array.from({ length: Math.min(HOSTS_PER_PROCESS, hosts - first) }, (_, i) =>
        caseOf(seed + first + i),
      );
      for await (const [one, sample] of samplesOf(cases, origins)) {
        const result = resultOf(sample);
        counts.set(result, (counts.get(result) ?? 0) + 1);
        if (result === 'violation') onViolation(describe(one, sample));
      }
    }
  } finally {
    for (const origin of origins.values()) origin.close();
  }
  return counts;
}

function caseOf(seed: number): Case {
  for (const random = new Random(seed); ;) {
    const site = randomSite(random, `site-${seed}.test`);
    const server = serverOf(site);
    if (server === undefined) continue;
    return { seed, site, server, targets: Array.from({ length: REQUESTS_PER_HOST }, () => randomTarget(random, site)) };
  }
}

async function* samplesOf(
  cases: readonly Case[],
  origins: ReadonlyMap<string, Origin>,
): AsyncGenerator<[Case, Sample]> {
  const [port = 0] = await freePorts(1);
  const ports = [...origins].map(([name, origin]) => [name, origin.port] as const);
  const upstreams = new Map<string | undefined, number>([...ports, [undefined, port]]);
  const services = ports.flatMap(([name, port]) => service('a', name, port));
  const haproxy = await openSite([...classes, ...services, ...cases.flatMap(({ site }) => manifestsOf(site))]);
  let stopNginx: (() => Promise<void>) | undefined;
  try {
    stopNginx = await startNginx(cases.map(({ server }) => serverBlock(server, port, upstreams)).join(''), port);
    for (const one of cases) {
      const { site, server, targets } = one;
      const samples = targets.map(async (target): Promise<Sample> => {
        const request = { host: server.host, path: target };
        const [expected, actual] = await Promise.all([send(request, port), haproxy.ask(request)]);
        const location = server.locations[Number(expected.headers['x-location'])];
        return { site, server, location, target, nginx: outcomeOf(expected), rendergate: outcomeOf(actual) };
      });
      for (const sample of await Promise.all(samples)) yield [one, sample];
    }
  } finally {
    await Promise.all([haproxy.close(), stopNginx?.()]);
  }
}

function manifestsOf({ host, ingresses, hasStringPrefixes }: Site): object[] {
  return ingresses.map(({ annotations, paths, defaultBackend }, index) => {
    const spec = {
      ingressClassName: hasStringPrefixes ? 'strings' : 'nginx',
      defaultBackend: defaultBackend && to(defaultBackend),
      rules: [rule(host, ...paths.map(({ type, path, service }): [string, string, string] => [type, path, service]))],
    };
    const metadata = { creationTimestamp: `202${index}-01-01T00:00:00Z` };
    return ingress('a', `${host}-${index}`, spec, nginxAnnotations(annotations), metadata);
  });
}

function outcomeOf({ status, headers, text }: Answer): Outcome {
  if (status !== 200) return { status, location: headers.location };
  const { origin, path } = JSON.parse(text) as Seen;
  return { status, service: origin, target: path };
}

function resultOf(sample: Sample): string {
  const { nginx, rendergate, target } = sample;
  if (!isDeepStrictEqual(nginx, rendergate)) {
    const known = Object.entries(DIFFERENCES).find(([, applies]) => applies(sample));
    return known ? `differs: ${known[0]}` : 'violation';
  }
  return `same ${nginx.status}${(nginx.target ?? target) === target ? '' : ' with a rewrite'}`;
}

function describe({ seed, site }: Case, { target, location, nginx, rendergate }: Sample): string {
  return [
    `GET ${target} (npm run nginx -- --seed ${seed} --hosts 1)`,
    `  NGINX:      ${JSON.stringify(nginx)} from ${location?.type} ${location?.path}`,
    `  rendergate: ${JSON.stringify(rendergate)}`,
    `  String prefixes: ${site.hasStringPrefixes}`,
    ...site.ingresses.map(({ annotations, paths, defaultBackend }) => {
      const rules = paths.map(({ type, path, service }) => `${type} ${path} ${service}`);
      return `  Ingress: ${[...rules, `default ${defaultBackend ?? 'none'}`].join(', ')} ${JSON.stringify(annotations)}`;
    }),
  ].join('\n');
}
