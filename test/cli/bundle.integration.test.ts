// Most tests run commands in a shared process. These run the commands that no other test starts as a process.
import { expect, it } from '@jest/globals';

import { PROJECT_ROOT } from '../support/project.js';
import { rendergate, spawnRendergate } from './run-cli.js';

const DEMO = 'deploy/demo/manifests';

it.each([
  'config',
  `diff ${DEMO} ${DEMO}`,
  `explain ingresses/shop/shop --resources ${DEMO}`,
  `migrate --resources ${DEMO}`,
  `host-ownership --resources ${DEMO}`,
])('the bundled program runs "%s" to its end, with the result of the shared process', async (line) => {
  const args = line.split(' ');
  const spawned = await spawnRendergate(args, { cwd: PROJECT_ROOT });
  expect(spawned).toMatchObject({ code: 0, stdout: expect.stringMatching(/\w/) });
  expect(await rendergate(args, { cwd: PROJECT_ROOT })).toEqual(spawned);
});
