// The faults need the addresses and the etcd of run-cluster.sh.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { eventually, type Installation, OWN } from './installation.js';
import { addressesOf } from './pods.js';

export interface FaultContext {
  readonly install: Installation;
  /** The addresses of the proxy Pods, for each product. */
  readonly proxies: readonly (readonly string[])[];
  /** Registers a step that ends the fault. The last one runs first. */
  readonly onRepair: (step: () => Promise<unknown>) => void;
}

/** Returns once the fault is in effect. */
export type Fault = (context: FaultContext) => Promise<void>;

const CONTROL_PLANE = '198.18.0.1';
const API_SERVICE = '198.19.0.1';
const SLOW_API_PORT = '6444';

async function addRule({ install, onRepair }: FaultContext, rule: string, node?: string): Promise<void> {
  await install.shell(`iptables -w -I ${rule}`, node);
  onRepair(() => install.shell(`iptables -w -D ${rule}`, node));
}

async function apiClients({ install, proxies }: FaultContext): Promise<string[]> {
  return [...proxies.flat(), ...addressesOf(await install.pods('server'))];
}

/** The client's ports of its open connections to a port of the first node. */
async function connectionsOf(install: Installation, client: string, port: string): Promise<string[]> {
  const sockets = await install.shell(`ss -Htn state established sport = :${port} dst ${client}`);
  const ports = sockets.match(/\d+(?= *$)/gm);
  assert.ok(ports !== null, `${client} has no connection to port ${port}`);
  return ports;
}

function untilSecretsAreRefused(install: Installation, reason: RegExp): Promise<number> {
  const create = () => install.kubectl('create', 'secret', 'generic', `probe-${Date.now()}`);
  return eventually(() => assert.rejects(create, reason), 30_000);
}

/** Raises the alarm that etcd raises at its quota. */
export const fullEtcd: Fault = async ({ install, onRepair }) => {
  const post = (path: string, body: object): Promise<string> =>
    install.shell(`curl -sSf http://127.0.0.1:2379/v3/maintenance/${path} -d '${JSON.stringify(body)}'`);
  const alarm = { alarm: 'NOSPACE', memberID: JSON.parse(await post('status', {})).header.member_id };
  await post('alarm', { ...alarm, action: 'ACTIVATE' });
  onRepair(() => post('alarm', { ...alarm, action: 'DEACTIVATE' }));
  // A controller manager ends when it loses its Lease. One that went on would mark every Pod as not Ready.
  onRepair(() => install.signal('kube-controller-manager', 'KILL'));
  await untilSecretsAreRefused(install, /database space exceeded/);
};

/** Another product's webhook, whose Service is gone. */
export const blockedSecrets: Fault = async ({ install, onRepair }) => {
  const kind = 'ValidatingWebhookConfiguration';
  const webhook = {
    name: 'secrets.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { service: { namespace: 'default', name: 'missing' } },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['*'], resources: ['secrets'] }],
  };
  await install.apply([
    { apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name: 'foreign' }, webhooks: [webhook] },
  ]);
  onRepair(() => install.kubectl('delete', kind, 'foreign'));
  await untilSecretsAreRefused(install, /secrets\.example\.com/);
};

/** Moves the connections of both products to a relay that holds each request for 4 s. */
export const slowApi: Fault = async (context) => {
  const { install, onRepair } = context;
  const program = fileURLToPath(new URL('slow-api-process.js', import.meta.url));
  const relay = install.machine.client(process.execPath, [program, SLOW_API_PORT, '4000']);
  relay.stderr.pipe(process.stderr);
  const ended = once(relay, 'close');
  onRepair(() => {
    relay.stdin.end();
    return ended;
  });
  await Promise.race([once(relay.stdout, 'data'), ended]);

  const clients = await apiClients(context);
  const redirect = `PREROUTING -t nat -s ${clients.join()} -d ${API_SERVICE} -p tcp -j DNAT --to ${CONTROL_PLANE}:${SLOW_API_PORT}`;
  for (const node of install.machine.nodes) await addRule(context, redirect, node);
  await addRule(context, `INPUT -s ${clients.join()} -p tcp --dport 6443 -j REJECT --reject-with tcp-reset`);
  for (const client of clients) await eventually(() => connectionsOf(install, client, SLOW_API_PORT), 90_000);
};

/** The open connections fall silent and new ones work, as when one API server behind a load balancer hangs. */
export const silentApi: Fault = async (context) => {
  for (const client of await apiClients(context)) {
    for (const port of await connectionsOf(context.install, client, '6443')) {
      await addRule(context, `INPUT -s ${client} -p tcp --sport ${port} --dport 6443 -j DROP`);
      await addRule(context, `OUTPUT -d ${client} -p tcp --dport ${port} --sport 6443 -j DROP`);
    }
  }
};

export const proxyWithoutApi: Fault = async (context) => {
  for (const [proxy = ''] of context.proxies) {
    await connectionsOf(context.install, proxy, '6443');
    await addRule(context, `INPUT -s ${proxy} -p tcp --dport 6443 -j DROP`);
    await addRule(context, `OUTPUT -d ${proxy} -p tcp --sport 6443 -j DROP`);
  }
};

/** The API server keeps its connection to a webhook, so this refuses other servers until a review has passed. */
async function moveReviewsTo(install: Installation, server: string): Promise<void> {
  const rule = `OUTPUT ! -d ${server} -p tcp --dport 8443 -j REJECT --reject-with tcp-reset`;
  const ingress = ['ingress', 'probe', '-n', 't1', '--class=rendergate', '--rule=probe.test/*=web:80'];
  await install.shell(`iptables -w -I ${rule}`);
  try {
    await eventually(() => install.kubectl('create', ...ingress, '--dry-run=server'), 60_000);
  } finally {
    await install.shell(`iptables -w -D ${rule}`);
  }
}

/** Kills the leader's checker whenever the kubelet has started it. */
export const crashingChecker: Fault = async ({ install, onRepair }) => {
  const leader = await install.leader();
  const { metadata, spec, status } = (await install.pods('server')).find((pod) => pod.metadata.name === leader);
  await moveReviewsTo(install, status.podIP);
  const filter = `labels."io.kubernetes.pod.name"==${metadata.name},labels."io.kubernetes.container.name"==checker`;
  const kill = `ctr -n k8s.io containers list -q '${filter}' | xargs -n 1 ctr -n k8s.io task kill -s KILL`;
  const stopFile = `/run/stop-${metadata.name}`;
  const loop = `until [ -e ${stopFile} ]; do ${kill} 2>/dev/null || :; sleep 0.3; done`;
  const ended = install.shell(loop, spec.nodeName);
  onRepair(async () => {
    await install.shell(`touch ${stopFile}`, spec.nodeName);
    await ended;
    // A new Pod does not wait for the kubelet's backoff.
    await install.kubectl('delete', 'pod', metadata.name, ...OWN, '--wait=false');
  });
  await install.kubectl('wait', `pod/${metadata.name}`, ...OWN, '--for=condition=Ready=false');
};
