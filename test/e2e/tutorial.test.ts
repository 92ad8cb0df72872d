import { BASE_IMAGE, imageOf } from './setup/images.js';
import { readerShell } from './setup/reader.js';
import { scenario } from './setup/scenario.js';
import { PROJECT_ROOT } from '../support/project.js';
import { captures, read, TUTORIAL } from '../docs/pages.js';
import { followPage } from '../docs/transcript.js';

scenario(TUTORIAL, (step) => {
  step('its commands work as printed', async (cluster) => {
    // The test cluster has no Docker. Its base image has Node.js, which is all that the application needs.
    for (const image of captures(read(TUTORIAL), /^docker push (\S+)/gm))
      cluster.pushImage(image, imageOf(PROJECT_ROOT));
    for (const image of captures(read(TUTORIAL), /--image=(node:\S+)/g)) cluster.pushImage(image, BASE_IMAGE);

    await followPage(TUTORIAL, cluster.directory, readerShell(cluster));
  });
});
