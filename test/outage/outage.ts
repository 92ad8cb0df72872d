import { apply, blockingWebhook, pathOf } from './api.js';
import type { Fault, Incident, Mode, Target } from './faults.js';
import type { Install } from './install.js';
import type { Link } from './link.js';
import type { ProxyPod, ServerPod } from './pods.js';

/** Something that can fail. */
interface Part {
  fail(mode: Mode): unknown;
  repair(mode: Mode): unknown;
}

/** An incident on an install: causes its failures, and tells what still works once all of them have begun. */
export class Outage {
  readonly #parts: Readonly<Record<Target, readonly Part[]>>;

  constructor(
    readonly install: Install,
    readonly incident: Incident,
    leader: ServerPod,
  ) {
    this.#parts = partsOf(install, leader);
  }

  async begin({ target, mode }: Fault): Promise<void> {
    for (const part of this.#parts[target]) await part.fail(mode);
  }

  async repair({ target, mode }: Fault): Promise<void> {
    for (const part of this.#parts[target]) await part.repair(mode);
  }

  hits(...targets: readonly Target[]): boolean {
    return this.incident.some(({ target }) => targets.includes(target));
  }

  is(part: Part, ...modes: readonly Mode[]): boolean {
    return this.incident.some(({ target, mode }) => modes.includes(mode) && this.#parts[target].includes(part));
  }

  /** A slow link works, and so does one on which only the open connections are silent. */
  works(part: Part): boolean {
    return !this.is(part, 'dropped', 'hung', 'dead', 'frozen');
  }

  get hasControlPlane(): boolean {
    return !this.hits('apiserver', 'etcd');
  }

  reachesApi({ api }: ServerPod | ProxyPod): boolean {
    return this.hasControlPlane && this.works(api);
  }

  connects(proxy: ProxyPod, server: ServerPod): boolean {
    return this.works(server.server) && this.works(proxy.streams.get(server) as Link);
  }

  canLead(pod: ServerPod): boolean {
    return this.works(pod.server) && this.works(pod.checker) && this.reachesApi(pod) && !this.hits('writes');
  }
}

function partsOf(install: Install, leader: ServerPod): Record<Target, readonly Part[]> {
  const { servers, proxies } = install;
  const standby = servers[0] === leader ? servers[1] : servers[0];
  const [proxy] = proxies;
  return {
    'leader-api': [leader.api],
    'standby-api': [standby.api],
    'proxy-api': [proxy.api],
    'all-api': [...servers, ...proxies].map(({ api }) => api),
    'proxy-leader': [proxy.streams.get(leader) as Link],
    'proxy-standby': [proxy.streams.get(standby) as Link],
    'proxy-servers': [...proxy.streams.values()],
    writes: [writesOf(install, '*/*')],
    'secret-writes': [writesOf(install, 'secrets')],
    leader: [leader.server],
    standby: [standby.server],
    'leader-checker': [leader.checker],
    'standby-checker': [standby.checker],
    follower: [proxy.follower],
    haproxy: [proxy.haproxy],
    apiserver: [controlPlaneProcess(install, 'apiserver')],
    etcd: [controlPlaneProcess(install, 'etcd'), ...servers.map(reconnectionOf)],
  };
}

function writesOf({ client }: Install, resource: 'secrets' | '*/*'): Part {
  const webhook = blockingWebhook(resource);
  return {
    fail: () => apply(client, webhook),
    repair: () => client.json({ method: 'DELETE', path: pathOf(webhook) }),
  };
}

/**
 * The API server answers watches from its cache, so a server misses etcd only when it next probes the revision. That can
 * take ten minutes, which is longer than an incident. A new connection makes it probe at once.
 */
function reconnectionOf({ api }: ServerPod): Part {
  return { fail: () => api.reset(), repair: () => undefined };
}

function controlPlaneProcess({ plane }: Install, name: 'apiserver' | 'etcd'): Part {
  return {
    fail: (mode) => plane.signal(name, mode === 'dead' ? 'SIGKILL' : 'SIGSTOP'),
    repair: (mode) => (mode === 'dead' ? plane.restart() : plane.signal(name, 'SIGCONT')),
  };
}
