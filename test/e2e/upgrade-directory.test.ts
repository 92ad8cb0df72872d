import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { manifests } from '../cli/run-cli.js';
import { filesIn } from '../support/files-in.js';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { until } from '../support/until.js';
import { acceptedRevisions, buildRelease, PROGRAM, RELEASES } from './setup/released.js';
import { badIngress, ingress, shopObjects } from './shop.js';

describe.each(RELEASES)('upgrading a server outside a cluster from %s', (from) => {
  const cleanUps: (() => unknown)[] = [];

  afterAll(async () => {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  });

  it('opens the output directory and keeps serving the revision in quarantine.json', async () => {
    const scratch = makeScratch('rg-upgrade-');
    cleanUps.push(() => scratch.remove());
    const [resources, output] = [join(scratch.path, 'resources'), join(scratch.path, 'output')];
    const file = join(output, 'quarantine.json');
    const accepted = (): unknown[] => (existsSync(file) ? acceptedRevisions(readFileSync(file, 'utf8')) : []);
    const serve = async (checkout: string): Promise<ServeProcess> => {
      const server = await startServe({
        cli: join(checkout, PROGRAM),
        config: join(checkout, 'deploy/haproxy'),
        resources,
        output,
      });
      cleanUps.push(() => server.stop());
      await server.published();
      return server;
    };
    manifests(resources, [ingress('quarantined'), ...shopObjects()]);
    const released = await serve(buildRelease(from));
    manifests(resources, [badIngress('quarantined')]);
    await until(() => accepted().length > 0);
    expect(await released.stop('SIGTERM')).toBe(0);
    const before = accepted();

    manifests(resources, [badIngress('quarantined'), ...shopObjects(), ingress('added')]);
    const files = filesIn((await serve(PROJECT_ROOT)).current);

    for (const name of ['stored', 'quarantined', 'added']) expect(files['hosts.map']).toContain(`${name}.example.com`);
    expect(files['haproxy.cfg']).not.toContain('parsecs');
    expect(accepted()).toEqual(before);
  });
});
