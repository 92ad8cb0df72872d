import { setTimeout as sleep } from 'node:timers/promises';
import { gateway, routeCluster } from '../../src/tools/bench/generate/routes.js';
import { gatewayCrdDirectory } from '../../test/conformance/gateway/go-module.js';
import { findAssets, HOW_TO_GET } from '../../test/e2e/setup/assets.js';
import { ingressClass, type Manifest } from '../data.js';
import { atMost, type Row, skipped } from '../table.js';
import { endpointSliceWith } from '../tls/data.js';
import { type LiveCluster, withLiveCluster } from '../tls/live-cluster.js';
import { failuresOf, medianMs, statusesOf } from './load.js';
import { besideWrites, otherUser, reasonsSince } from './other-user.js';

const ROUTES = 10_000;
const MAX_APPLIES = 2;
const PAUSE_MS = 20_000;
const ENDPOINT_INTERVAL_MS = 1_000;

const HTTP = { protocol: 'HTTP', allowedRoutes: { namespaces: { from: 'All' } } };
/** No route matches the first, and all attach to the second. */
const LISTENERS: readonly (Manifest & { readonly name: string })[] = [
  { ...HTTP, name: 'hostname', port: 80, hostname: 'status.example.org' },
  { ...HTTP, name: 'port', port: 8081 },
];

/** `kubectl apply` adds listeners to a Gateway with many routes, while endpoints change and another user writes. */
export async function largeGatewayRows(names: readonly string[]): Promise<readonly Row[]> {
  const assets = findAssets();
  if (assets === undefined) return names.map((name) => skipped(name, `there is no control plane: ${HOW_TO_GET}`));
  return withLiveCluster(assets, [ingressClass(), ...routeCluster(ROUTES)], listenerRows, {
    crds: gatewayCrdDirectory(),
    extraContext: { gateway: { service: { type: 'ClusterIP', selector: { app: 'haproxy' } } } },
  });
}

async function listenerRows(cluster: LiveCluster): Promise<readonly Row[]> {
  const other = await otherUser(cluster);
  const stop = new AbortController();
  const churn = changeEndpoints(cluster, stop.signal);
  const rows: Row[] = [];
  for (const [at, { name }] of LISTENERS.entries()) {
    await sleep(PAUSE_MS);
    const logged = cluster.server.log.lines.length;
    const applied = applyUntilAdmitted(cluster, gatewayWith(LISTENERS.slice(0, at + 1)));
    const { result: errors, seconds, writes } = await besideWrites(other, applied);
    const outcome = `${seconds.toFixed(1)} s; ${reasonsSince(cluster, logged)} ${errors.at(-1) ?? ''}`;
    const others = `${statusesOf(writes)}; median ${medianMs(writes).toFixed(0)} ms`;
    rows.push(
      atMost(`gateway-${name}-failed`, errors.length, 0, 'applies', outcome),
      atMost(`gateway-${name}-other-failed`, failuresOf(writes), 0, 'writes', others),
    );
  }
  stop.abort();
  await churn;
  other.close();
  return rows;
}

/** Applies again, as the message of a long review advises. Returns the errors. */
async function applyUntilAdmitted({ plane }: LiveCluster, manifest: string): Promise<readonly string[]> {
  const errors: string[] = [];
  while (errors.length < MAX_APPLIES) {
    const { code, text } = await plane.kubectlAside(['apply', '-f', '-'], manifest);
    if (code === 0) break;
    errors.push(text.slice(-500));
  }
  return errors;
}

function gatewayWith(added: readonly Manifest[]): string {
  const { metadata, spec, ...type } = gateway() as { metadata: Manifest; spec: { listeners: Manifest[] } };
  return JSON.stringify({
    ...type,
    metadata: { ...metadata, creationTimestamp: undefined },
    spec: { ...spec, listeners: [...spec.listeners, ...added] },
  });
}

/** So that no retry finds the inputs of the try before it. */
async function changeEndpoints({ store }: LiveCluster, signal: AbortSignal): Promise<void> {
  for (let number = 0; !signal.aborted && number < ROUTES; number++) {
    await store.put(endpointSliceWith(number, [`10.200.${Math.floor(number / 250)}.${1 + (number % 250)}`]));
    await sleep(ENDPOINT_INTERVAL_MS);
  }
}
