// What differs between the installs that are compared.
import { installChartOf } from '../../test/conformance/harness.js';
import { ingressWithAffinity } from '../creation/applications.js';
import type { Manifest } from '../data.js';
import type { MeteredCluster } from './metered-cluster.js';
import { installTraefik, serviceWithAffinity, TRAEFIK_DEPLOYMENT } from './traefik.js';

export interface Product {
  readonly proxyDeployment: string;
  /** Missing if the proxies read the cluster themselves. */
  readonly serverDeployment?: string;
  install(site: MeteredCluster): Promise<void>;
  /** The application's object with the annotations that turn on cookie affinity. */
  withAffinity(number: number, cookie: string): Manifest;
}

/** The drain times only shorten the stop of a Pod, which is not measured. */
const VALUES = ['ingressClass.name=haproxy', 'haproxy.drainSeconds=1', 'server.drainSeconds=1'];

export function chartProduct(checkout: string): Product {
  return {
    proxyDeployment: 'rendergate-haproxy',
    serverDeployment: 'rendergate',
    install: async (site) => {
      await installChartOf(checkout, site.cluster, ...VALUES);
      await site.call('untilStatusesWritten');
    },
    withAffinity: ingressWithAffinity,
  };
}

export function traefikProduct(program: string): Product {
  return {
    proxyDeployment: TRAEFIK_DEPLOYMENT,
    install: ({ cluster }) => installTraefik(cluster, program),
    withAffinity: serviceWithAffinity,
  };
}
