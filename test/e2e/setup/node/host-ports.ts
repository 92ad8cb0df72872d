import { connect, createServer, type Server } from 'node:net';
import type { V1PodSpec } from '@kubernetes/client-node';
import { NODE_IP } from './network.js';

/** Forwards the Pod's host ports from the node's address. A port that is taken ends the cluster, and so fails the test. */
export function forwardHostPorts({ containers, hostNetwork }: V1PodSpec, podIP: string): Server[] {
  if (hostNetwork === true) return [];
  return containers
    .flatMap(({ ports = [] }) => ports.filter(({ hostPort }) => hostPort !== undefined))
    .map(({ hostPort, containerPort }) =>
      createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
        const backend = connect({ host: podIP, port: containerPort, allowHalfOpen: true, noDelay: true });
        client.on('error', () => backend.destroy()).pipe(backend);
        backend.on('error', () => client.destroy()).pipe(client);
      }).listen(hostPort, NODE_IP),
    );
}
