import { join } from 'node:path';
import { PROJECT_ROOT } from '../support/project.js';
import type { Installation } from './installation.js';
import { addressesOf } from './pods.js';
import { ingresses } from './shop-objects.js';

/** Serves the shop with new Traefik Pods during `act`, which gets their addresses. They bring no backoff from an earlier fault. */
export async function withTraefik(install: Installation, act: (addresses: string[]) => Promise<void>): Promise<void> {
  await install.kubectl('apply', '-f', join(PROJECT_ROOT, 'test/node/traefik.yaml'));
  try {
    await install.apply(ingresses('nginx', 'nginx.ingress.kubernetes.io'));
    await install.kubectl('rollout', 'status', 'deployment/traefik', '-n', 'traefik', '--timeout=2m');
    await act(addressesOf(await install.pods('traefik', 'traefik')));
  } finally {
    await install.kubectl('delete', 'deployment/traefik', '-n', 'traefik');
  }
}
