import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { requireTool } from './setup/assets.js';
import { BASE_IMAGE, imageOf } from './setup/images.js';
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

    const bin = join(cluster.directory, 'reader-bin');
    mkdirSync(bin);
    for (const program of ['kubectl', 'helm'] as const) symlinkSync(requireTool(program), join(bin, program));
    symlinkSync(join(PROJECT_ROOT, 'deploy'), join(cluster.directory, 'deploy'));

    await followPage(TUTORIAL, cluster.directory, async (args) => {
      const child = cluster.spawn('env', [`PATH=${bin}:/usr/bin:/bin`, 'bash', ...args]);
      child.stdin.end();
      const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
      return { status: child.exitCode, output: stdout + stderr };
    });
  });
});
