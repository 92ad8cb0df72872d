import { describe, expect, it } from '@jest/globals';

import { makeCa } from '../support/client-pairs.js';
import { backendLines, serversByBackend, serviceWithEndpoints, withCheckedCluster } from './checked-cluster.js';
import { deleted } from './gateway-support.js';
import { inlineRanges, longLabel, longName, times } from './largest-objects.js';
import { ingress, ingressClass, rule, secret, service, tlsSecret } from '../support/objects.js';
import { issue } from './tls-objects.js';

type Path = [type: string, path: string, service: string];

const onHost = (paths: Path[], host = 'a.test'): object => ({ rules: [rule(host, ...paths)] });
const pathsTo = (count: number, name: (index: number) => string): Path[] =>
  times(count, (index) => ['Prefix', `/${index}`, name(index)]);
const ROOT = onHost([['Prefix', '/', 'web']]);

function createdIn(year: number, object: object): object {
  const { metadata } = object as { readonly metadata: object };
  return { ...object, metadata: { ...metadata, creationTimestamp: `${year}-01-01T00:00:00Z` } };
}

describe('endpoints', () => {
  it('beyond the limit leave a stable subset, and small Services keep all of theirs', async () => {
    const web = ingress('a', 'web', onHost(pathsTo(2, (index) => ['large', 'small'][index] ?? '')));
    await withCheckedCluster([ingressClass, web, ...serviceWithEndpoints('a', 'small', 10)], async (cluster) => {
      await cluster.store(...serviceWithEndpoints('a', 'large', 6000));
      const [before = [], small] = serversByBackend(await cluster.file('haproxy.cfg'));
      expect([before.length, small?.length]).toEqual([4990, 10]);
      await cluster.store(...serviceWithEndpoints('a', 'large', 6001));
      const [after = []] = serversByBackend(await cluster.file('haproxy.cfg'));
      const known = new Set(before);
      expect(after.filter((line) => known.has(line)).length).toBeGreaterThanOrEqual(4989);
      expect(await cluster.admit(ingress('a', 'next', onHost([['Prefix', '/', 'large']], 'b.test')))).toContain(
        'uses 5000 at most',
      );
    });
  });

  it('do not count toward the size of an Ingress with a large allow list', async () => {
    const annotations = {
      'allow-source-range': inlineRanges(16_000),
      'upstream-hash-by': '$uri',
      'backend-protocol': 'h2-tls',
    };
    await withCheckedCluster([ingressClass], async (cluster) => {
      await cluster.admit(ingress('a', 'web', ROOT, annotations));
      await cluster.store(...serviceWithEndpoints('a', 'web', 5000, { ipv6: true }));
      const config = await cluster.file('haproxy.cfg');
      expect(config.match(/acl rendergate_source/g)).toHaveLength(16_000);
      expect(serversByBackend(config)[0]?.length).toBeGreaterThan(4000);
    });
  });

  it('are shared among 250 ports of one Service with the longest names', async () => {
    const namespace = longLabel('a');
    const name = longLabel('web');
    const ports = times(250, (index) => 1000 + index);
    const paths = ports.map((number) => ({
      path: `/${number}`,
      pathType: 'Prefix',
      backend: { service: { name, port: { number } } },
    }));
    await withCheckedCluster([ingressClass], async (cluster) => {
      await cluster.admit(
        ingress(namespace, longName('web'), { rules: [{ host: longName('host'), http: { paths } }] }),
      );
      await cluster.store(...serviceWithEndpoints(namespace, name, 3000, { ports }));
      expect(serversByBackend(await cluster.file('haproxy.cfg')).map(({ length }) => length)).toEqual(
        ports.map(() => 20),
      );
    });
  });

  it('of a canary share the limit', async () => {
    const canary = ingress('a', 'canary', onHost([['Prefix', '/', 'next']]), { canary: 'true', 'canary-weight': '10' });
    await withCheckedCluster([ingressClass, ingress('a', 'web', ROOT), canary], async (cluster) => {
      await cluster.store(...['web', 'next'].flatMap((name) => serviceWithEndpoints('a', name, 4000, { ipv6: true })));
      expect(serversByBackend(await cluster.file('haproxy.cfg')).map(({ length }) => length)).toEqual([2500, 2500]);
    });
  });
});

describe('an Ingress stays served', () => {
  const hosts = times(150, (index) => `tenant-${index}.shop.example.com`);
  const rules = hosts.map((host, index) => rule(host, ['Prefix', '/', `web-${index}`]));
  const certificate = async (name: string): Promise<object> =>
    tlsSecret(`a/${name}`, await issue(name, ['*.shop.example.com']));

  it('when one of its certificates is deleted, so that it has to list the hosts to redirect', async () => {
    const tls = [
      // A host that is listed keeps its redirect without the Secret, so the first one is only covered.
      { secretName: 'first', hosts: hosts.slice(1, 2) },
      { secretName: 'rest', hosts: hosts.slice(2) },
    ];
    const compatible = {
      ...ingressClass,
      metadata: { name: 'haproxy', annotations: { 'rendergate.dev/compatibility': 'ingress-nginx' } },
    };
    const first = await certificate('first');
    // A wildcard would cover the first host too.
    const rest = tlsSecret('a/rest', await issue('rest', hosts.slice(1, 2)));
    await withCheckedCluster([compatible, first, rest], async (cluster) => {
      await cluster.admit(ingress('a', 'web', { rules, tls }));
      await cluster.store(deleted(first));
      const listed = (await cluster.file('haproxy.cfg')).match(/(?<=acl rendergate_has_tls .* )\S+$/gm);
      expect(listed?.sort()).toEqual(hosts.slice(1).sort());
    });
  });

  it('when its certificate is issued, so that it has to list the hosts with client certificates', async () => {
    const ca = secret('a/ca', { 'ca.crt': (await makeCa('ca')).cert });
    const web = ingress('a', 'web', { rules, tls: [{ secretName: 'all', hosts }] }, { 'auth-tls-secret': 'ca' });
    await withCheckedCluster(
      [ingressClass, { alias: 'referencedSecrets', namespace: 'a', name: 'ca', text: JSON.stringify(ca) }],
      async (cluster) => {
        await cluster.admit(web);
        await cluster.store(await certificate('all'));
        const listed = (await cluster.file('haproxy.cfg')).match(/(?<=acl rendergate_own_ca_0 var.* )\S+$/gm);
        expect(listed?.sort()).toEqual(hosts.toSorted());
      },
    );
  });

  it('with a canary for one of its 4,000 long paths', async () => {
    const canary = ingress('a', 'canary', onHost([['Prefix', '/1', 'next']]), {
      canary: 'true',
      'canary-weight': '10',
    });
    await withCheckedCluster([ingressClass, ...service('a', 'web', 8000)], async (cluster) => {
      const paths = times(4000, (index): Path => ['Prefix', `/${index}${'.'.repeat(100)}x`, 'web']);
      await cluster.admit(ingress('a', 'web', onHost([['Prefix', '/1', 'web'], ...paths])));
      await cluster.admit(canary);
      expect((await cluster.file('paths.map')).match(/^.*_canary-.*$/gm)).toEqual([expect.stringContaining('/1/ ')]);
    });
  });

  it('with a canary whose Services form more than 250 pairs with its own', async () => {
    const canaryOn = (count: number): object => {
      const paths = pathsTo(count, (index) => `next-${Math.floor(index / 25)}`);
      return ingress('a', 'canary', onHost(paths), { canary: 'true', 'canary-weight': '10' });
    };
    const web = ingress('a', 'web', onHost(pathsTo(500, (index) => `web-${index % 25}`)));
    const services = times(25, (index) => [`web-${index}`, `next-${index}`]).flat();
    const objects = [ingressClass, web, ...services.flatMap((name) => service('a', name, 8000))];
    await withCheckedCluster(objects, async (cluster) => {
      const canaryBackends = async (): Promise<number | undefined> =>
        (await cluster.file('haproxy.cfg')).match(/^backend .*_canary-/gm)?.length;
      expect(await cluster.admit(canaryOn(250))).not.toContain('pairs');
      expect(await canaryBackends()).toBe(250);
      expect(await cluster.admit(canaryOn(500))).toContain('more than 250 pairs of a Service and a canary Service');
      expect(await canaryBackends()).toBe(250);
    });
  });

  it("when a canary's backend would repeat more of its rules than fit", async () => {
    const ranges = times(15_000, (index) => `10.${100 + (index >> 7)}.${100 + (index % 128)}.10/1`).join();
    const canary = ingress('a', 'canary', onHost([['Prefix', '/', 'next']]), { canary: 'true', 'canary-weight': '10' });
    await withCheckedCluster([ingressClass, ...service('a', 'web', 8000)], async (cluster) => {
      await cluster.admit(ingress('a', 'web', ROOT, { 'allow-source-range': ranges }));
      expect(await cluster.admit(canary)).toContain('their canaries get no requests');
      expect(serversByBackend(await cluster.file('haproxy.cfg'))).toEqual([['  server 127.0.0.1:8000 127.0.0.1:8000']]);
    });
  });

  it('when an older Ingress with a long name takes most of its paths', async () => {
    const name = 'w'.repeat(100);
    const paths = pathsTo(2500, () => 'web');
    const web = createdIn(2021, ingress('a', name, onHost([...paths, ['Prefix', '/own', 'web']])));
    const test = async (cluster) => {
      await cluster.store(createdIn(2020, ingress(longLabel('b'), longName('old').slice(0, 240), onHost(paths))));
      expect(await cluster.file('paths.map')).toContain(`a.test/own/ a_${name}_web_80\n`);
    };
    await withCheckedCluster([ingressClass, web], test, { hostOwnership: { grants: { 'a.test': ['*'] } } });
  });
});

describe('the regular expressions of a host', () => {
  const expressions = (name: string, count: number, annotations: object = {}): object => {
    const paths = times(count, (index): Path => ['ImplementationSpecific', `/${name}/${index}/[a-z]+`, 'web']);
    return ingress(name, 'web', onHost(paths), { 'use-regex': 'true', ...annotations });
  };
  const owner = createdIn(2020, expressions('owner', 10));
  const newest = createdIn(2022, expressions('newest', 10));
  const count = (map: string, backend: string): number => map.split(` ${backend}\n`).length - 1;

  it.each([
    ['an open', {}, 0],
    ['a restricted', { 'allow-source-range': '192.0.2.0/24' }, 95],
  ])('leave out only %s Ingress that exceeds their limit', async (_, annotations, closed) => {
    const large = createdIn(2021, expressions('large', 95, annotations));
    await withCheckedCluster([ingressClass, owner, newest], async (cluster) => {
      expect((await cluster.review(large)).message).toContain('too many regular expressions to add large/web');
      await cluster.store(large);
      const map = await cluster.file('regex.map');
      const backends = ['owner_web_web_80', 'newest_web_web_80', 'large_web_web_80', 'no-route'];
      expect(backends.map((backend) => count(map, backend))).toEqual([10, 10, 0, closed]);
    });
  });

  it("outlast another tenant's thousands of literal paths", async () => {
    const paths = times(4500, (index): Path => ['Prefix', `/${index}${'.'.repeat(90)}x`, 'web']);
    await withCheckedCluster([ingressClass, owner], async (cluster) => {
      await cluster.store(createdIn(2021, ingress('b', 'web', onHost(paths))));
      expect(count(await cluster.file('regex.map'), 'owner_web_web_80')).toBe(10);
    });
  });

  it('deny a single Ingress with more than 100', async () => {
    await withCheckedCluster([ingressClass], async (cluster) => {
      expect((await cluster.review(expressions('large', 101))).message).toContain('too many regular expressions');
    });
  });
});

describe('a denial for size', () => {
  it.each<[string, object, Record<string, string>]>([
    ['metadata.annotations["rendergate.dev/allow-source-range"]', ROOT, { 'allow-source-range': inlineRanges(25_000) }],
    [
      'metadata.annotations["rendergate.dev/deny-source-range"]',
      onHost(pathsTo(100, (i) => `web-${i}`)),
      { 'deny-source-range': inlineRanges(300) },
    ],
    [
      'metadata.annotations["rendergate.dev/deny-source-range"]',
      onHost(pathsTo(100, (i) => `web-${i}`)),
      { 'deny-source-range': times(12_000, (i) => `10.${i >> 8}.${i & 255}.0/24`).join() },
    ],
    [
      'metadata.annotations["rendergate.dev/server-alias"]',
      ROOT,
      { 'server-alias': times(14_000, (i) => `h${i}.b.test`).join() },
    ],
    [
      'spec.rules',
      onHost(
        pathsTo(4000, () => 'web'),
        longName('host'),
      ),
      {},
    ],
    [
      'spec.rules[0].http.paths',
      onHost(times(3000, (i) => ['Prefix', `/${longLabel(`p${i}`)}`, 'web'])),
      { 'rewrite-target': '/new' },
    ],
  ])('names %s', async (field, spec, annotations) => {
    await withCheckedCluster([ingressClass], async (cluster) => {
      const { allowed, message } = await cluster.review(ingress('a', 'web', spec, annotations));
      expect(allowed).toBe(false);
      expect(message).toContain(`a/web: ${field}: `);
    });
  });

  it('does not leave the older, open revision in service if the allow list is stored', async () => {
    await withCheckedCluster(
      [ingressClass, ingress('a', 'web', ROOT), ...service('a', 'web', 8000)],
      async (cluster) => {
        await cluster.store(ingress('a', 'web', ROOT, { 'allow-source-range': inlineRanges(25_000) }));
        const config = await cluster.file('haproxy.cfg');
        expect(backendLines(config, 'a_web_web_80')).toMatch(/^.*\n {2}http-request deny deny_status 403\n/);
        expect(config).not.toContain(':8000');
      },
    );
  });

  it('rejects the connections that a stored Ingress passes through', async () => {
    const annotations = { 'allow-source-range': inlineRanges(25_000), 'ssl-passthrough': 'true' };
    await withCheckedCluster(
      [ingressClass, ...service('a', 'web', 8000)],
      async (cluster) => {
        await cluster.store(ingress('a', 'web', ROOT, annotations));
        const config = await cluster.file('haproxy.cfg');
        expect(config).not.toContain('rendergate_source');
        expect(config).toMatch(/ 0\.0\.0\.0\/0\n.* ::\/0\n {2}tcp-request content reject if rendergate_denied\n/);
      },
      { allowSslPassthrough: true },
    );
  });
});
