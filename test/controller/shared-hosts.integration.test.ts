// With another namespace's Ingresses on a host, a request goes to that namespace, or is handled exactly as without them.
import { isDeepStrictEqual } from 'node:util';
import { expect, it } from '@jest/globals';
import { Random } from '../fuzz/random.js';
import { randomSite, randomTarget, SERVICES } from '../nginx/sites.js';
import { ingress, nginxAnnotations, rule, service, to } from '../support/objects.js';
import { openGatewaySite } from './gateway-support.js';
import { startOrigin } from './origin.js';
import { classes } from './routing-cluster.js';
import { send } from './site.js';

const FIRST_SEED = Number(process.env['PROPERTY_SEED'] ?? 1);
const HOSTS = Number(process.env['SHARED_HOSTS'] ?? 100);
const NAMESPACES = ['a', 'b'];
const SNIPPETS = ['location /app/v1 { deny all; }', 'location /docs { return 204; }', 'gzip on;'];

const normalForm = (target: string): string => decodeURI(target.replace(/\?.*/, '')).replace(/\/+/g, '/');

/** Each Ingress has the same paths on the host that the namespaces share, and on one that its namespace has alone. */
function caseOf(seed: number) {
  const random = new Random(seed);
  const sites = NAMESPACES.map((namespace) => ({ namespace, ...randomSite(random, `${namespace}-${seed}.test`) }));
  const objects = sites.flatMap(({ namespace, host, ingresses, hasStringPrefixes }) =>
    ingresses.map(({ annotations, paths, defaultBackend }, index) => {
      const routes = paths.map(({ type, path, service }): [string, string, string] => [type, path, service]);
      const isNative = random.chance(25);
      const spec = {
        ingressClassName: isNative ? 'haproxy' : hasStringPrefixes ? 'strings' : 'nginx',
        defaultBackend: defaultBackend && to(defaultBackend),
        rules: [host, `both-${seed}.test`].map((name) => rule(name, ...routes)),
      };
      const { 'rewrite-target': target, 'use-regex': regex } = annotations;
      const given = isNative
        ? { 'rewrite-target': target, 'use-regex': regex?.toLowerCase() }
        : nginxAnnotations({ ...annotations, 'server-snippet': random.chance(10) ? random.pick(SNIPPETS) : undefined });
      const metadata = { creationTimestamp: `${2000 + random.int(25)}-01-01T00:00:00Z` };
      return ingress(namespace, `web-${seed}-${index}`, spec, JSON.parse(JSON.stringify(given)), metadata);
    }),
  );
  return {
    seed,
    objects,
    targets: sites.flatMap((site) => Array.from({ length: 8 }, () => randomTarget(random, site))),
  };
}

it('another namespace takes a request or leaves it alone', async () => {
  const cases = Array.from({ length: HOSTS }, (_, at) => caseOf(FIRST_SEED + at));
  const origin = await startOrigin('web');
  const services = NAMESPACES.flatMap((namespace) => SERVICES.flatMap((name) => service(namespace, name, origin.port)));
  const withBackend = (config: string): string =>
    config.replace(
      '\nfrontend http\n',
      '$&  http-after-response set-header x-backend %[be_name,concat(@,txn.own_backend),word(-1,@)]\n',
    );
  const objects = [...classes, ...services, ...cases.flatMap((one) => one.objects)];
  const proxy = await openGatewaySite(objects, { nbthread: 1 }, {}, withBackend);
  const ask = async (host: string, path: string) => {
    const { status, headers, text } = await send({ host, path }, proxy.ingressPort);
    const forwarded = status === 200 ? JSON.parse(text).path.replace(host, 'HOST') : undefined;
    return { status, backend: String(headers['x-backend']), forwarded };
  };

  const violations = [];
  let contested = 0;
  for (const { seed, objects, targets } of cases) {
    for (const target of targets) {
      const [both, a, b] = await Promise.all(
        ['both', ...NAMESPACES].map((name) => ask(`${name}-${seed}.test`, target)),
      );
      const hasDefault = (backend: string): boolean =>
        objects.some(({ metadata, spec }) => spec.defaultBackend && backend.includes(`_${metadata.name}_`));
      // Requests without a path belong to the namespace of the host's oldest Ingress.
      const mayBeUnrouted = ({ backend }): boolean =>
        backend === 'no-route' || /^(snippet|default):/.test(backend) || hasDefault(backend);
      const isAsAlone = [a, b].some((alone) => isDeepStrictEqual(both, alone));
      const isLost = both.backend === 'no-route' && ![a, b].every(mayBeUnrouted);
      if (a.backend !== 'no-route' && b.backend !== 'no-route') contested += 1;
      // The redirect to a final slash belongs to the Ingress that wins the path with the slash.
      const hasLostRedirect = (namespace: string, alone): boolean =>
        alone.backend === 'add-slash' &&
        both.backend.startsWith(`${namespace}_`) &&
        objects.some(
          ({ metadata, spec }) =>
            metadata.namespace !== namespace &&
            spec.rules[0].http.paths.some(({ path }) => `${path}/`.startsWith(`${normalForm(target)}/`)),
        );
      if (hasLostRedirect('a', a) || hasLostRedirect('b', b)) continue;
      if (!isAsAlone || isLost) violations.push(JSON.stringify({ seed, target, both, a, b, objects }));
    }
  }
  origin.close();
  expect(violations.slice(0, 5)).toEqual([]);
  expect(contested).toBeGreaterThan(HOSTS);
}, 300_000);
