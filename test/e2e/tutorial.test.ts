import { expect } from '@jest/globals';
import type { V1Service } from '@kubernetes/client-node';
import { BASE_IMAGE, imageOf } from './setup/images.js';
import { readerShell } from './setup/reader.js';
import { scenario } from './setup/scenario.js';
import type { TestCluster } from './setup/test-cluster.js';
import { PROJECT_ROOT } from '../support/project.js';
import { APPLICATION_IMAGE, forwarding, HTTP_MAPPING, LOADED_IMAGE } from '../docs/local-cluster.js';
import { TUTORIAL } from '../docs/pages.js';
import { followPage } from '../docs/transcript.js';

/** The simulated node has no node ports, so this forwards to the Service's port that has kind's. */
async function forwardAsKind(cluster: TestCluster): Promise<void> {
  const { spec } = await cluster.eventually(() =>
    cluster.get<V1Service>('service', 'rendergate-haproxy', '-n', 'rendergate'),
  );
  const mapped = spec?.ports?.find(({ nodePort }) => nodePort === HTTP_MAPPING.containerPort);
  expect(mapped).toMatchObject({ name: 'http' });
  cluster.spawn(process.execPath, forwarding(spec?.clusterIP ?? '', mapped?.port ?? 0));
}

scenario(TUTORIAL, (step) => {
  step('its commands work as printed', async (cluster) => {
    // The test cluster has no Docker. Its base image has Node.js, which is all that the application needs.
    cluster.pushImage(LOADED_IMAGE, imageOf(PROJECT_ROOT));
    cluster.pushImage(APPLICATION_IMAGE, BASE_IMAGE);

    await Promise.all([followPage(TUTORIAL, cluster.directory, readerShell(cluster)), forwardAsKind(cluster)]);
  });
});
