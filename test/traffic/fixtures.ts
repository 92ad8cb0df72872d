import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { internalClassOf } from '../controller/extra-classes/objects.js';
import { compatibleClass } from '../controller/foreign-objects.js';
import { stringPrefixClass } from '../controller/routing-cluster.js';
import { gatewayClass } from '../controller/gateway-objects.js';
import { ingressClass, secret, service, tlsSecret } from '../support/objects.js';
import { issue } from '../controller/tls-objects.js';
import { CERTIFICATES, NAMESPACES, SERVICES } from './objects.js';

/** The objects that routes refer to, and the Pods of the Services. */
export interface Fixtures {
  /** Classes and EndpointSlices. */
  readonly permanent: readonly object[];
  /** Services and Secrets, which a history deletes and creates. */
  readonly removable: readonly object[];
  /** The same EndpointSlices with other Pods. */
  readonly movedSlices: readonly object[];
  close(): void;
}

export async function openFixtures(): Promise<Fixtures> {
  const servers: Server[] = [];
  const startPod = async (label: string): Promise<number> => {
    const server = createServer(({ url = '', socket }, response) => {
      response
        .writeHead(200, { 'x-service': label, 'x-endpoint': `127.0.0.1:${socket.localPort}`, 'x-target': url })
        .end();
    });
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  };
  const classes = [ingressClass, compatibleClass, stringPrefixClass];
  const permanent: object[] = [...classes, ...classes.map((one) => internalClassOf(one)), gatewayClass];
  const removable: object[] = [];
  const movedSlices: object[] = [];
  for (const namespace of NAMESPACES) {
    for (const name of SERVICES) {
      const make = async (): Promise<object[]> =>
        service(namespace, name, name === 'idle' ? undefined : await startPod(`${namespace}/${name}:80`));
      const objects = await make();
      removable.push(...objects.slice(0, 1));
      permanent.push(...objects.slice(1));
      movedSlices.push(...(await make()).slice(1));
    }
    for (const [name, hosts] of Object.entries(CERTIFICATES))
      removable.push(tlsSecret(`${namespace}/${name}`, await issue(`${namespace}/${name}`, hosts)));
    removable.push(secret(`${namespace}/staff`, { auth: 'user:$1$abcdefgh$G//4keteveJp0qb8z2DxG/' }));
  }
  return { permanent, removable, movedSlices, close: () => servers.forEach((server) => server.close()) };
}
