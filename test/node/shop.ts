import assert from 'node:assert/strict';
import { eventually, type Installation } from './installation.js';
import { namesOf } from './pods.js';
import { applications, ingresses, SHOP } from './shop-objects.js';
import type { Answer, Route } from './traffic.js';

const HOSTS = ['ordinary', 'headless', 'canary', 'cart', 'moving'];

/** A client of all hosts, whose cookie binds it to one Pod of the cart. */
export interface Session {
  readonly routes: readonly Route[];
  readonly pod: string;
}

export async function addShop(install: Installation): Promise<void> {
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: SHOP } };
  await install.apply([namespace, ...applications(), ...ingresses('rendergate', 'rendergate.dev')]);
  await untilRolledOut(install);
  await moveEndpoint(install);
}

function untilRolledOut(install: Installation): Promise<string> {
  return install.kubectl('rollout', 'status', 'deployments', '-n', SHOP, '--timeout=3m');
}

/** Waits until every address serves every host. */
export async function openSession(install: Installation, addresses: readonly string[]): Promise<Session> {
  const get = (address: string, host: string): Promise<string> =>
    install.shell(`curl -sSfi -m 2 -H 'Host: ${host}.test' http://${address}/`);
  await eventually(async () => {
    for (const address of addresses)
      for (const host of HOSTS) assert.match(await get(address, host), new RegExp(`from ${host}-`));
  }, 60_000);
  const response = await get(addresses[0] ?? '', 'cart');
  const cookie = /^set-cookie: ([^;\r]+)/im.exec(response)?.[1];
  const pod = /^from (.+)/m.exec(response)?.[1];
  assert.ok(cookie !== undefined && pod !== undefined, `no session in ${response}`);
  return { pod, routes: HOSTS.map((host) => (host === 'cart' ? { host, cookie } : { host })) };
}

/** The requests that failed, reached another application, or left their session. */
export function failuresOf(answers: readonly Answer[], session: Session): Answer[] {
  return answers.filter(({ host, from = '' }) => !from.startsWith(host === 'cart' ? session.pod : `${host}-`));
}

/**
 * Gives the Service `moving` its other Pod, and returns that Pod's name. The withdrawn Pod keeps answering, as the Pod of
 * another namespace would that had got its address.
 */
export async function moveEndpoint(install: Installation): Promise<string> {
  const pods = await install.pods('moving', SHOP);
  const [next = ''] = namesOf(pods.filter(({ metadata }) => metadata.labels.selected !== 'true'));
  const others = namesOf(pods).filter((name) => name !== next);
  await install.kubectl('label', 'pods', '-n', SHOP, next, 'selected=true');
  await install.kubectl('label', 'pods', '-n', SHOP, ...others, 'selected-');
  return next;
}

/** Replaces a Pod behind each kind of route, but not the Pod of the session. */
export async function replacePods(install: Installation, session: Session): Promise<void> {
  const others = namesOf(await install.pods('cart', SHOP)).filter((name) => name !== session.pod);
  for (const name of ['ordinary', 'headless', 'canary']) {
    await install.kubectl('rollout', 'restart', `deployment/${name}`, '-n', SHOP);
    await untilRolledOut(install);
  }
  await install.kubectl('delete', 'pods', '-n', SHOP, ...others, '--wait=false');
  await untilRolledOut(install);
}
