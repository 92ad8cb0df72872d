import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect } from '@jest/globals';
import type { V1ConfigMap, V1PodList, V1Service } from '@kubernetes/client-node';
import { load } from 'js-yaml';
import { ingress, rule } from '../support/objects.js';
import { CLI, PROJECT_ROOT } from '../support/project.js';
import { textOf } from '../tools/live/reported-view.js';
import { requireTool } from './setup/assets.js';
import { imageOf, WEB_IMAGE } from './setup/images.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';

const OWN = ['-n', 'rendergate'];
const WEB_URL = 'http://chart-example.local/';
const LOGIN_URL = `${WEB_URL}login`;
const BAD_ANNOTATION = { 'timeout-server': '5 parsecs' };
const PROMETHEUS = '127.0.0.1:9090';
const prometheus = requireTool('prometheus');
const panels: { title: string; targets: { expr: string }[] }[] = JSON.parse(
  readFileSync(join(PROJECT_ROOT, 'deploy/chart/files/dashboard.json'), 'utf8'),
).panels;

let address = '';

async function upgrade(cluster: TestCluster, ...values: string[]): Promise<string> {
  const image = 'image.repository=registry.example/rendergate,image.tag=e2e';
  const base = [
    image,
    'server.replicas=1,server.drainSeconds=1,haproxy.replicas=1,haproxy.drainSeconds=3',
    'extraContext.routeMetrics=true',
    'operators[0].kind=User,operators[0].name=operator',
  ];
  const all = [...base, ...values].map((value) => (value.startsWith('--') ? value : `--set=${value}`));
  const chart = join(PROJECT_ROOT, 'deploy/chart');
  const notes = await cluster.helm(['upgrade', '--install', 'rendergate', chart, ...OWN, '--create-namespace', ...all]);
  await cluster.kubectl(['rollout', 'status', 'deployment', ...OWN, TIMEOUT]);
  return notes;
}

function installApplication(cluster: TestCluster, name: string, values: string): Promise<string> {
  const web = `--set=image.repository=registry.example/web,image.tag=e2e,ingress.enabled=true,${values}`;
  return cluster.helm(['install', name, './web', '-n', 'shop', '--create-namespace', web]);
}

/** Scrapes the three targets of the chart's ServiceMonitor, and adds the labels that the Prometheus Operator does. */
async function startPrometheus(cluster: TestCluster): Promise<void> {
  const { items } = await cluster.get<V1PodList>('pods', ...OWN, '--field-selector=status.phase=Running');
  const static_configs = items.map(({ metadata, spec, status }) => ({
    targets: spec.containers
      .flatMap(({ ports = [] }) => ports)
      .filter(({ name }) => ['health', 'follow', 'status'].includes(name))
      .map(({ containerPort }) => `${status.podIP}:${containerPort}`),
    labels: { namespace: metadata.namespace, pod: metadata.name },
  }));
  const params = { scope: ['global', 'frontend', 'backend', 'sticktable'] };
  const job = { job_name: 'rendergate', scrape_interval: '1s', params, static_configs };
  const rule_files = [join(PROJECT_ROOT, 'deploy/chart/files/alerts.yaml')];
  const config = { global: { evaluation_interval: '1s' }, rule_files, scrape_configs: [job] };
  writeFileSync(join(cluster.directory, 'prometheus.yaml'), JSON.stringify(config));
  const args = ['--config.file=prometheus.yaml', '--storage.tsdb.path=tsdb', `--web.listen-address=${PROMETHEUS}`];
  cluster.spawn(prometheus, args).stderr.resume();
}

/** The labels of the series that a panel shows. */
function shown(cluster: TestCluster, title: string): Promise<Record<string, string>[]> {
  const expr = panels.find((panel) => panel.title === title)?.targets[0]?.expr ?? '';
  return series(cluster, expr.replaceAll('$namespace', 'rendergate').replaceAll('$__rate_interval', '5m'));
}

async function series(cluster: TestCluster, query: string): Promise<Record<string, string>[]> {
  const answer = await cluster.curl(
    '127.0.0.1',
    `http://${PROMETHEUS}/api/v1/query`,
    '--data-urlencode',
    `query=${query}`,
  );
  return JSON.parse(answer).data.result.map(({ metric }) => metric);
}

/** Runs the program as an operator would, with the cluster's kubeconfig. */
async function rendergate(cluster: TestCluster, ...args: string[]): Promise<{ code: number; output: string }> {
  const child = cluster.spawn(process.execPath, [CLI, ...args]);
  const code = new Promise<number>((resolve) => child.once('close', resolve));
  const output = (await Promise.all([text(child.stdout), text(child.stderr)])).join('');
  return { code: await code, output };
}

function site(namespace: string, name: string, annotations = {}): object {
  const spec = { ingressClassName: 'rendergate', rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] };
  return ingress(namespace, name, spec, annotations);
}

/** The settings that the production checklist prints. */
function productionSettings(): object {
  const page = readFileSync(join(PROJECT_ROOT, 'docs/guides/production.md'), 'utf8');
  return load(/```yaml\n([^]*?)```/.exec(page)[1]).extraContext;
}

function upgradeForProduction(cluster: TestCluster, ...values: string[]): Promise<string> {
  const settings = `--set-json=extraContext=${JSON.stringify(productionSettings())}`;
  return upgrade(
    cluster,
    settings,
    'upgradeCheck=false,waitForProxies=false',
    'tcp.22=shop/web:80',
    'extraContext.bind.http={*:9080}',
    ...values,
  );
}

/** What `wait` says about a configuration that takes the route of the Ingress `login`. */
async function heldMessage(cluster: TestCluster): Promise<string> {
  const { code, output } = await rendergate(cluster, 'wait', '--timeout=60');
  expect(output).toContain('1 object would lose routes: ingresses default/login');
  expect(code).toBe(1);
  expect(await cluster.curl(address, LOGIN_URL)).toMatch(/^login-/);
  return output;
}

scenario('operating an install', (step) => {
  step('exposes a TCP service on the Service, without Gateway API', async (cluster) => {
    cluster.pushImage('registry.example/rendergate:e2e', imageOf(PROJECT_ROOT));
    cluster.pushImage('registry.example/web:e2e', WEB_IMAGE);
    await cluster.helm(['create', 'web']);
    await installApplication(cluster, 'web', 'replicaCount=1');

    await upgrade(cluster, 'tcp.22=shop/web:80');
    await startPrometheus(cluster);

    const service = await cluster.get<V1Service>('service', 'rendergate-haproxy', ...OWN);
    address = service.status?.loadBalancer?.ingress?.[0]?.ip ?? '';
    await cluster.eventually(async () =>
      expect(await cluster.curl(address, 'http://no-ingress.test:22/')).toMatch(/^web-/),
    );
  });

  step('answers every query of the dashboard, and names the busy, slow and failing routes', async (cluster) => {
    const host =
      'ingress.hosts[0].host=down.test,ingress.hosts[0].paths[0].path=/,ingress.hosts[0].paths[0].pathType=Prefix';
    await installApplication(cluster, 'down', `replicaCount=0,${host}`);
    const names = async (title: string): Promise<string[]> =>
      (await shown(cluster, title)).map((labels) => `${labels['object_namespace']}/${labels['object_name']}`);

    await cluster.eventually(async () => {
      await cluster.curl(address, `${WEB_URL}[1-40]`);
      await cluster.curl(address, 'http://down.test/[1-11]').catch(() => undefined);
      expect(await names('Failing routes')).toEqual(['shop/down-web']);
      expect(await names('Busiest routes')).toEqual(['shop/web', 'shop/down-web']);
      expect(await names('Slowest routes, p95')).toContain('shop/web');
    });
    await cluster.eventually(async () => {
      await cluster.kubectl(['annotate', 'ingress', 'web', '-n', 'shop', '--overwrite', `reviewed=${Date.now()}`]);
      const empty: string[] = [];
      for (const { title } of panels) if ((await shown(cluster, title)).length === 0) empty.push(title);
      expect(empty).toEqual([]);
    });
  });

  step('serves an application that is rolled with no server Pod, and alerts', async (cluster) => {
    const scale = (replicas: number): Promise<string> =>
      cluster.kubectl(['scale', 'deployment/rendergate', ...OWN, `--replicas=${replicas}`]);
    const holds = (query: string): Promise<void> =>
      cluster.eventually(async () => expect(await series(cluster, query)).toHaveLength(1));
    await holds('rendergate_leader_seen_seconds < 60 and rendergate_proxy_stale == 0');

    await scale(0);
    const servers = ['get', 'pods', ...OWN, '-l', 'app.kubernetes.io/component=server', '-o', 'name'];
    await cluster.eventually(async () => expect(await cluster.kubectl(servers)).toBe(''));
    const before = (await cluster.curl(address, WEB_URL)).trim();
    await cluster.kubectl(['rollout', 'restart', 'deployment/web', '-n', 'shop']);
    await cluster.kubectl(['rollout', 'status', 'deployment/web', '-n', 'shop', TIMEOUT]);
    await cluster.eventually(async () => {
      expect(await cluster.kubectl(['get', 'pods', '-n', 'shop', '-o', 'name'])).toMatch(/^pod\/web-\S+\n$/);
      const answer = await cluster.curl(address, WEB_URL);
      expect(answer).toMatch(/^web-/);
      expect(answer).not.toContain(before);
    });

    // Dating the last heartbeat back saves the two minutes that the rule waits.
    const patch = JSON.stringify({ stringData: { time: new Date(Date.now() - 120_000).toISOString() } });
    await cluster.kubectl([
      'patch',
      'secret/rendergate-published-heartbeat',
      '-n',
      'rendergate-published',
      '-p',
      patch,
    ]);
    await holds('ALERTS{alertname="RendergateLeaderNotSeen", alertstate="firing"}');
    await holds('ALERTS{alertname="RendergateNoServer"}');
    await holds('rendergate_proxy_stale == 1');

    await scale(1);
    await holds('rendergate_proxy_stale == 0');
    await cluster.kubectl(['rollout', 'status', 'deployment', ...OWN, TIMEOUT]);
  });

  step('drops no request while bind.http changes', async (cluster) => {
    const failures: string[] = [];
    let answered = 0;
    let isSending = true;
    const sending = (async () => {
      while (isSending)
        await cluster
          .curl(address, `${WEB_URL}[1-5]`, '--rate', '20/s', '-H', 'Connection: close', '--fail-early')
          .then(
            () => answered++,
            (error: Error) => failures.push(error.message),
          );
    })();
    try {
      // The old Pod gets the new setting before its replacement exists.
      await cluster.kubectl(['rollout', 'pause', 'deployment/rendergate-haproxy', ...OWN]);
      const upgraded = upgrade(cluster, 'tcp.22=shop/web:80', 'extraContext.bind.http={*:9080}');
      const pod = ['get', 'pods', ...OWN, '-l', 'app.kubernetes.io/component=haproxy', '-o'];
      const ip = await cluster.kubectl([...pod, 'jsonpath={.items[0].status.podIP}']);
      await cluster.eventually(() => cluster.curl(ip, 'http://chart-example.local:9080/'));
      await cluster.kubectl(['rollout', 'resume', 'deployment/rendergate-haproxy', ...OWN]);
      await upgraded;
      const ports = 'jsonpath={.items[*].spec.containers[0].ports[0].containerPort}';
      await cluster.eventually(async () => expect(await cluster.kubectl([...pod, ports])).toBe('9080'));
    } finally {
      isSending = false;
      await sending;
    }

    expect(failures).toEqual([]);
    expect(answered).toBeGreaterThan(0);
    expect(cluster.containerFailures()).toBe('');
  });

  step("names mistaken settings in Helm's output, the review and `status`", async (cluster) => {
    const mistakes = 'extraContext.gateway.staticAddress=none,extraContext.errorPageService=shop/pages';
    const values = ['tcp.22=shop/web:80', 'extraContext.bind.http={*:9080}', 'service.annotations.loadBalancerClass=a'];
    const warning = 'extraContext.gateway.staticAddress is unknown; did you mean "staticAddresses"?';

    const notes = await upgrade(cluster, ...values, mistakes);
    // Helm prints the log of the hook on stderr.
    expect(readFileSync(join(cluster.logs, 'commands.log'), 'utf8')).toContain(
      'warning: extraContext.gateway.staticAddress is unknown',
    );
    expect(notes).toContain('did you mean service.loadBalancerClass?');

    const configMap = await cluster.get('configmap', 'rendergate-config', ...OWN);
    configMap.data['rendergate.yaml'] += '# edited\n';
    const replace = ['replace', '--dry-run=server', '--warnings-as-errors', '-f', '-'];
    await expect(cluster.kubectl(replace, JSON.stringify(configMap))).rejects.toThrow(warning);

    await cluster.kubectl(['annotate', 'ingressclass', '--all', 'rendergate.io/compatibility=ingress-nginx']);
    await cluster.eventually(async () => {
      const { output } = await rendergate(cluster, 'status', '--as=operator');
      expect(output).toContain(warning);
      expect(output).toContain('errorPageService names the Service shop/pages');
      expect(output).toContain('rename it to rendergate.dev/compatibility');
      expect(output).not.toContain('publishService');
    });
    await cluster.kubectl(['annotate', 'ingressclass', '--all', 'rendergate.io/compatibility-']);
  });

  step('serves a setting once `wait` returns, without waiting for the mounted files', async (cluster) => {
    const values = ['tcp.22=shop/web:80', 'extraContext.bind.http={*:9080}'];
    await upgrade(cluster, ...values, 'extraContext.responseHeaders.set.X-Revision=two');

    expect(await rendergate(cluster, 'wait', '--timeout=40')).toMatchObject({ code: 0 });

    expect(await cluster.curl(address, WEB_URL, '-i')).toMatch(/^x-revision: two/im);
  });

  step('reports a healthy install, its routes, and who was denied', async (cluster) => {
    await cluster.helm(['uninstall', 'down', '-n', 'shop']);
    await expect(cluster.apply(site('shop', 'bad', BAD_ANNOTATION))).rejects.toThrow('parsecs');
    await expect(cluster.apply(site('shop', 'dry', BAD_ANNOTATION), '--dry-run=server')).rejects.toThrow('parsecs');

    await cluster.eventually(async () => {
      const { code, output } = await rendergate(cluster, 'status', '--as=operator');
      expect(output).toMatch(/Routes: +2 serving[^]* leader [^]* current\n[^]*Nothing needs attention/);
      expect(output).toMatch(/Recent denials:\n.*Z \S+: CREATE Ingress shop\/bad\n.*timeout server/);
      expect(output).not.toContain('shop/dry');
      expect(code).toBe(0);
    });
    const { output } = await rendergate(cluster, 'routes', '--kube', '-n', 'shop');
    expect(output).toMatch(/^chart-example.local +\/ +ingress\/web +web:80 +1 .* serving$/m);
  });

  step('shows `view`, `edit` and the operator their part, and no more', async (cluster) => {
    await cluster.kubectl(['create', 'namespace', 'blog']);
    await cluster.apply(site('blog', 'private'));
    await cluster.kubectl(['annotate', 'ingress', 'web', '-n', 'shop', 'rendergate.dev/deny-source-range=203.0.113.7']);
    for (const role of ['view', 'edit'])
      await cluster.kubectl(['create', 'rolebinding', role, `--clusterrole=${role}`, `--user=${role}`, '-n', 'shop']);
    const may = (user: string, ...request: string[]): Promise<boolean> =>
      cluster.kubectl(['auth', 'can-i', ...request, `--as=${user}`]).then(Boolean, () => false);

    for (const user of ['view', 'edit']) {
      const run = (...args: string[]) => rendergate(cluster, ...args, `--as=${user}`, '-n', 'shop');
      await cluster.eventually(async () =>
        expect(await run('routes')).toEqual({
          code: 0,
          output: expect.stringMatching(
            /^HOST.*\n.*service\/web.*\nchart-example.local +\/ +ingress\/web +web:80 +1 .*deny list +serving\n/,
          ),
        }),
      );
      expect((await run('explain', '--url', WEB_URL, '--source=203.0.113.7')).output).toContain('is in the deny list');
      const { code, output } = await run('status');
      expect([code, output]).toEqual([0, expect.stringMatching(/Recent denials:\n.*CREATE Ingress shop\/bad/)]);
      expect((await run('routes', '-A')).output).not.toContain('private');
      expect(await may(user, 'list', 'routereports', '-n', 'blog')).toBe(false);
      expect(await may(user, 'patch', 'routereports', '-n', 'shop')).toBe(false);
    }
    const { items } = await cluster.get<{ items: [] }>('routereports', '-n', 'shop');
    expect(items.map(textOf).join()).not.toMatch(/blog|private|203\.0\.113/);

    const all = await rendergate(cluster, 'routes', '-A', '--as=operator');
    expect(all.output).toMatch(/^NAMESPACE[^]*\nblog +private.test .* failing\n/);
    expect(await rendergate(cluster, 'wait', '--as=operator')).toMatchObject({ code: 0 });
    for (const namespace of ['shop', 'rendergate', 'rendergate-published'])
      for (const verb of ['get', 'list']) expect(await may('operator', verb, 'secrets', '-n', namespace)).toBe(false);
    for (const resource of ['secrets', 'configmaps'])
      expect(await may('system:serviceaccount:rendergate:rendergate', 'create', resource, '-n', 'shop')).toBe(false);

    await cluster.kubectl(['delete', 'ingress', 'private', '-n', 'blog']);
    await cluster.eventually(async () =>
      expect(await cluster.kubectl(['get', 'routereports', '-n', 'blog', '-o', 'name'])).toBe(''),
    );
  });

  step('holds the production settings while they would take a route, also across a restart', async (cluster) => {
    const web = 'image.repository=registry.example/web,image.tag=e2e,fullnameOverride=login';
    await cluster.helm(['install', 'login', './web', '-n', 'default', `--set=${web}`, '--wait', TIMEOUT]);
    await upgradeForProduction(cluster, 'extraContext.hostOwnership.mode=none');
    expect(await rendergate(cluster, 'wait', '--timeout=60')).toMatchObject({ code: 0 });
    const rules = [rule(new URL(WEB_URL).host, ['Prefix', '/login', 'login'])];
    await cluster.apply(ingress('default', 'login', { ingressClassName: 'rendergate', rules }));
    await cluster.eventually(async () => expect(await cluster.curl(address, LOGIN_URL)).toMatch(/^login-/));

    await upgradeForProduction(cluster);
    await heldMessage(cluster);
    const events = await cluster.kubectl(['get', 'events', ...OWN, '--field-selector=reason=ConfigRejected']);
    expect(events).toMatch(/ingresses default\/login.*acceptLoss/);

    await cluster.kubectl(['rollout', 'restart', 'deployment/rendergate', ...OWN]);
    await cluster.kubectl(['rollout', 'status', 'deployment/rendergate', ...OWN, TIMEOUT]);
    const [, command] = /run kubectl (.*accept-loss=\S+)/.exec(await heldMessage(cluster));
    await cluster.kubectl(command.split(' '));

    expect(await rendergate(cluster, 'wait', '--timeout=60')).toMatchObject({ code: 0 });
    expect(await cluster.curl(address, LOGIN_URL)).toMatch(/^web-/);
  });

  step('revokes a grant with the chart value that `wait` names', async (cluster) => {
    const grant = (namespaces: string) => `extraContext.hostOwnership.grants.chart-example\\.local={${namespaces}}`;
    await upgradeForProduction(cluster, grant('shop,default'));
    expect(await rendergate(cluster, 'wait', '--timeout=60')).toMatchObject({ code: 0 });

    await upgradeForProduction(cluster, grant('shop'));
    const [, digest] = /set the chart value acceptLoss to ([\w-]+)/.exec(await heldMessage(cluster));
    const values = join(cluster.directory, 'revoked.yaml');
    writeFileSync(values, await cluster.helm(['get', 'values', 'rendergate', ...OWN, '-o', 'yaml']));
    const { output: plan } = await rendergate(cluster, 'diff', '--kube', '--values', values);
    expect(plan).toMatch(new RegExp(`- chart-example.local/login[^]*Hold: yes[^]*acceptLoss to ${digest}`));
    await upgradeForProduction(cluster, grant('shop'), `acceptLoss=${digest}`);

    expect(await rendergate(cluster, 'wait', '--timeout=60')).toMatchObject({ code: 0 });
    expect(await cluster.curl(address, LOGIN_URL)).toMatch(/^web-/);
    await cluster.kubectl(['delete', 'ingress', 'login', '-n', 'default']);
  });

  step(
    'names a quarantined object, a missing Service, a proxy without permission and a refused configuration',
    async (cluster) => {
      // The webhook does not review kube-system.
      await cluster.kubectl(['create', 'service', 'clusterip', 'web', '--tcp=80', '-n', 'kube-system']);
      await cluster.apply(site('kube-system', 'unreviewed', BAD_ANNOTATION));
      await cluster.kubectl(['delete', 'rolebinding', 'rendergate-haproxy', '-n', 'rendergate-published']);
      await cluster.apply(site('default', 'lost'));
      await cluster.kubectl(['delete', 'validatingwebhookconfiguration', '-l', 'app.kubernetes.io/name=rendergate']);
      const { data } = await cluster.get<V1ConfigMap>('configmap', 'rendergate-config', ...OWN);
      const refused = { 'rendergate.yaml': data['rendergate.yaml'].replace('*:9080', '*:no-port') };
      await cluster.kubectl(['patch', 'configmap/rendergate-config', ...OWN, '-p', JSON.stringify({ data: refused })]);

      await cluster.eventually(async () => {
        const { code, output } = await rendergate(cluster, 'status', '--install-namespace', 'rendergate');
        expect(output).toMatch(
          /Ingress kube-system\/unreviewed: quarantined\n.*timeout server.*\n +fix: +correct the object/,
        );
        expect(output).toMatch(/Ingress default\/lost: failing\n.*Service default\/web is missing\n +fix: +create it/);
        expect(output).toMatch(
          /Pod rendergate-haproxy-\S+: missing permission\n.*may not read the Secrets.*\n +fix: +apply the install again/,
        );
        expect(output).toMatch(/Pod rendergate-\S+: configuration refused\n.*no-port.*\n +fix: +correct the setting/);
        expect(code).toBe(1);
      });
      const waited = await rendergate(cluster, 'wait', '--install-namespace', 'rendergate');
      expect(waited).toEqual({ code: 1, output: expect.stringContaining('configuration refused') });
    },
  );
});
