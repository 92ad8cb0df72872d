import { expect, it } from '@jest/globals';
import { ApiError } from '../../../src/cluster/client/api-error.js';
import { Install } from '../../../src/tools/live/install.js';
import { proxyFindings } from '../../../src/tools/status/proxies.js';
import { serverFindings } from '../../../src/tools/status/servers.js';

/** One Ready Pod, which holds the Lease and whose health port is `text`. */
function installWith(text) {
  const pod = { metadata: { name: 'one' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
  const json = async ({ path }) => (path.endsWith('/pods') ? { items: [pod] } : { spec: { holderIdentity: 'one_a' } });
  return new Install({ json, text }, 'edge');
}

const failing = (message) => () => Promise.reject(new ApiError(503, `error trying to reach service: ${message}`));

it('names a dead follower, with a fix', async () => {
  const install = installWith(failing('dial tcp 10.0.0.1:8081: connect: connection refused'));
  expect((await proxyFindings(install)).problems).toMatchObject([
    { subject: 'Pod one', type: 'follower down', fix: expect.stringContaining('logs one -c follow') },
  ]);
  expect([...install.gaps]).toEqual([]);
});

it('does not call a follower dead that the API server cannot reach', async () => {
  const install = installWith(failing('dial tcp 10.0.0.1:8081: i/o timeout'));
  expect((await proxyFindings(install)).problems).toEqual([]);
  expect([...install.gaps]).toContainEqual(expect.stringContaining('i/o timeout'));
});

it('says that it could not read a Pod whose port answers with something else', async () => {
  const install = installWith(async () => 'no healthy upstream');
  await serverFindings(install);
  expect([...install.gaps]).toContainEqual(expect.stringContaining('cannot read the health of Pod one'));
});

it.each([
  ['7', 'served', []],
  ['7', 'pending', [{ type: 'configuration pending', cause: expect.stringContaining('not served yet') }]],
  ['unknown', 'pending', [{ type: 'configuration pending', fix: expect.stringContaining('RBAC') }]],
])('reports the revision %s of a server as %s', async (revision, state, problems) => {
  const facts = { newest: { source: 'configmaps/rendergate-config', revision, state } };
  const install = installWith(async () => JSON.stringify({ checks: [], facts }));
  expect((await serverFindings(install)).problems).toMatchObject(problems);
});

it.each([
  ['another node', ['a', 'a'], [{}, {}], 1],
  ['no permission for nodes, and a proxy elsewhere', ['a', 'a'], undefined, 1],
  ['one node', ['a', 'a'], [{}], 0],
  ['a tainted second node', ['a', 'a'], [{}, { taints: [{ effect: 'NoSchedule' }] }], 0],
  ['a cordoned second node', ['a', 'a'], [{}, { unschedulable: true }], 0],
  ['spread servers', ['a', 'b'], [{}, {}], 0],
  ['one server', ['a'], [{}, {}], 0],
])('judges the placement with %s', async (_, serverNodes, nodes, count) => {
  const json = async ({ path, query }) => {
    if (path.endsWith('/nodes') && nodes === undefined) throw new ApiError(403, 'forbidden');
    if (path.endsWith('/nodes')) return { items: nodes.map((spec, at) => ({ metadata: { name: 'ab'[at] }, spec })) };
    const podNodes = query?.labelSelector.includes('=server') ? serverNodes : ['b'];
    return { items: podNodes.map((nodeName, at) => ({ metadata: { name: `pod-${at}` }, spec: { nodeName } })) };
  };
  const install = new Install({ json, text: async () => '' }, 'edge');
  expect((await serverFindings(install)).warnings).toMatchObject(Array(count).fill({ type: 'servers on one node' }));
  expect([...install.gaps]).toEqual([]);
});

it.each([
  [[], []],
  [['trim', 'close-idle', 'refuse'], [{ type: 'overloaded', cause: expect.stringContaining('step "refuse"') }]],
])('shows the strongest of the steps %j against overload', async (steps, warnings) => {
  const lines = ['trim', 'close-idle', 'refuse', 'end'].map(
    (step) => `\nrendergate_proxy_overload{step="${step}"} ${Number(steps.includes(step))}`,
  );
  const health = JSON.stringify({ checks: [], facts: {} });
  const install = installWith(async ({ path }) => (path.endsWith('/metrics') ? `${lines.join('')}\n` : health));
  expect((await proxyFindings(install)).warnings).toMatchObject(warnings);
});

it('warns of a proxy that cannot reach its peers, and accepts a closed status port', async () => {
  const items = ['cut', 'fine', 'closed'].map((name) => ({
    metadata: { name },
    spec: { containers: [{ name: 'haproxy', ports: [{ name: 'status', containerPort: 9404 }] }] },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  }));
  const text = async ({ path }) => {
    if (path.includes('/closed:9404/')) throw new ApiError(503, 'blocked');
    const down = path.includes('/cut:9404/') ? 2 : 0;
    return `haproxy_backend_agg_server_status{proxy="limit-owners",state="DOWN"} ${down}\n`;
  };
  const install = new Install({ json: async () => ({ items }), text }, 'edge');
  expect((await proxyFindings(install)).warnings).toMatchObject([{ subject: 'Pod cut', type: 'limits not shared' }]);
  expect([...install.gaps].join()).not.toContain('blocked');
});

/** Pods whose containers have this request and limit, and use the given MiB. */
function installUsing(request, limit, ...mebibytes) {
  const resources = { requests: { memory: request }, limits: { memory: limit } };
  const items = mebibytes.map((_, at) => ({
    metadata: { name: `pod-${at}` },
    spec: { containers: ['rendergate', 'haproxy', 'follow'].map((name) => ({ name, resources })) },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  }));
  const text = async ({ path }) => {
    const memoryBytes = mebibytes[/pod-(\d)/.exec(path)[1]] * 2 ** 20;
    if (path.endsWith('/metrics')) return `\nrendergate_proxy_memory_bytes ${memoryBytes}\n`;
    return JSON.stringify({ checks: [], facts: { memoryBytes } });
  };
  return new Install({ json: async () => ({ items }), text }, 'edge');
}

it.each([
  ['176Mi', '2Gi', 176, []],
  ['176Mi', '2Gi', 250, ['server.resources.requests.memory to 320Mi']],
  ['200M', '2G', 195, ['server.resources.requests.memory to 256Mi']],
  ['214748364800m', '2Gi', 204, []],
  ['2e8', undefined, 195, ['server.resources.requests.memory to 256Mi']],
  [undefined, undefined, 5_000, []],
  ['1Gi', '1Gi', 900, ['server.resources.limits.memory to 1824Mi']],
])('with the request %s and the limit %s, a server that uses %i MiB gets %j', async (request, limit, mib, fixes) => {
  const { warnings } = await serverFindings(installUsing(request, limit, 100, mib));
  expect(warnings).toMatchObject(fixes.map((fix) => ({ subject: 'Pod pod-1', fix: `set the chart value ${fix}` })));
});

it('names the request of each container of the proxies once', async () => {
  expect((await proxyFindings(installUsing('96Mi', '2Gi', 200, 150))).warnings).toMatchObject([
    { subject: 'Pod pod-0', fix: expect.stringContaining('haproxy.followerResources.requests.memory to 256Mi') },
    { subject: 'Pod pod-0', fix: expect.stringContaining('haproxy.resources.requests.memory to 256Mi') },
  ]);
});

it.each([
  ['the published Secret', '/secrets/', false],
  ['the Pods', '/pods', true],
])('while the leader has not published, a refusal to read %s is final: %s %s', async (_, refused, isFinal) => {
  const pod = { metadata: { name: 'one' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
  const json = async ({ path }) => {
    if (path.includes(refused)) throw new ApiError(403, 'forbidden');
    return { items: [pod] };
  };
  const install = new Install({ json, text: async () => JSON.stringify({ checks: [], facts: {} }) }, 'edge');
  await proxyFindings(install, { name: 'one', ready: true });
  expect([...install.gaps]).toContainEqual(expect.stringContaining('forbidden'));
  expect(install.isForbidden).toBe(isFinal);
});
