import { setTimeout as sleep } from 'node:timers/promises';
import { ingress, placeOf } from '../data.js';
import type { LiveCluster } from '../tls/live-cluster.js';
import { IngressClient } from './ingress-client.js';
import type { Answer, Send } from './load.js';

const USER = 'developer';
const APPLICATION = 500;
const INTERVAL_MS = 1_000;

/** Somebody who has nothing to do with the load, and creates one Ingress at a time without retrying. */
export interface OtherUser {
  readonly write: Send;
  close(): void;
}

export async function otherUser({ plane }: LiveCluster): Promise<OtherUser> {
  plane.mustKubectl(['create', 'clusterrolebinding', USER, '--clusterrole=cluster-admin', `--user=${USER}`]);
  const client = await IngressClient.connect(plane.kubeconfig, { 'impersonate-user': USER });
  const place = placeOf(APPLICATION);
  let created = 0;
  const write: Send = () => {
    const name = `${USER}-${created++}`;
    const object = { ...ingress({ ...place, host: `${name}.example.com` }, 0), metadata: { name } };
    return client.create(place.namespace, object, false);
  };
  return { write, close: () => client.close() };
}

/** Has the user write at a fixed rate for as long as the work takes. */
export async function besideWrites<T>(
  user: OtherUser,
  work: Promise<T>,
): Promise<{ readonly result: T; readonly seconds: number; readonly writes: readonly Answer[] }> {
  const started = performance.now();
  const writes: Promise<Answer>[] = [];
  const ended = work.then(() => true);
  do writes.push(user.write());
  while (!(await Promise.race([ended, sleep(INTERVAL_MS, false)])));
  const seconds = (performance.now() - started) / 1000;
  return { result: await work, seconds, writes: await Promise.all(writes) };
}

/** The reviews of everybody else since this line of the server's log, counted by reason. */
export function reasonsSince({ server }: LiveCluster, line: number): string {
  const counts = new Map<unknown, number>();
  for (const { msg, user, reason } of server.log.lines.slice(line))
    if (msg === 'review' && user !== USER) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  return [...counts].map(([reason, count]) => `${count} ${String(reason)}`).join(', ');
}
