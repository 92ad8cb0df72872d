import { execFileSync } from 'node:child_process';

export const NODE_NAME = 'node';
export const NODE_IP = '10.244.0.1';
/** The cluster IP of the Service `kubernetes`. */
export const API_SERVICE_IP = '10.0.0.1';
export const SERVICE_RANGE = '10.0.0.0/24';
export const LOAD_BALANCER_PREFIX = '203.0.113';

export interface PodNetwork {
  readonly ip: string;
  /** Path of the network namespace. */
  readonly path: string;
  remove(): void;
}

function ip(commands: readonly string[], ...options: string[]): void {
  execFileSync('ip', [...options, '-batch', '-'], { input: commands.join('\n') });
}

/** Creates the Pods' bridge, and lets this process listen on any Service address. */
export function createNodeNetwork(): void {
  // `ip netns` keeps its names in /run, which is not to be shared with the host or another test.
  execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', '/run']);
  ip([
    'link set lo up',
    // Without an address of its own, a bridge changes its MAC address as Pods come and go.
    'link add name pods address 02:00:00:00:00:01 type bridge',
    `address add ${NODE_IP}/24 dev pods`,
    'link set pods up',
    `address add ${API_SERVICE_IP}/24 dev lo`,
    `address add ${LOAD_BALANCER_PREFIX}.254/24 dev lo`,
  ]);
}

/** The network namespace of this process, which is the test cluster's own. */
export const NODE_NETWORK: PodNetwork = { ip: NODE_IP, path: '/proc/1/ns/net', remove: () => undefined };

let lastHost = 1;

export function createPodNetwork(): PodNetwork {
  const host = ++lastHost;
  const name = `pod${host}`;
  const address = NODE_IP.replace(/\d+$/, String(host));
  ip([
    `netns add ${name}`,
    `link add name ${name} type veth peer name eth0 netns ${name}`,
    `link set ${name} master pods up`,
  ]);
  ip(
    ['link set lo up', `address add ${address}/24 dev eth0`, 'link set eth0 up', `route add default via ${NODE_IP}`],
    '-netns',
    name,
  );
  return { ip: address, path: `/run/netns/${name}`, remove: () => ip([`netns delete ${name}`]) };
}
