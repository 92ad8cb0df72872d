import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import pino from 'pino';
import { Iteration } from '../../src/app/iterations/iteration.js';
import { EmbeddedCluster } from '../../src/manifests/embedded-cluster.js';
import { FakeApiServer, refusal } from '../cluster/fake-api-server.js';
import { renderConfig } from '../support/render-config.js';
import { makeScratch, type Scratch } from '../support/scratch.js';
import { rendergate } from '../cli/run-cli.js';

/** Knows whether it was closed. */
class Objects extends EmbeddedCluster {
  isClosed = false;

  override async close(): Promise<void> {
    await super.close();
    this.isClosed = true;
  }
}

describe('what was opened before a step that fails', () => {
  let scratch: Scratch;
  beforeEach(() => {
    scratch = makeScratch('rg-close-');
  });
  afterEach(() => scratch.remove());

  it('is closed: the watch of the objects, where the runtime does not start', async () => {
    const cluster = new Objects(scratch.path, () => []);
    const shown = renderConfig();
    const broken = { name: 'broken', text: '<% if ( %>', file: 'broken.eta', firstLine: 1 };
    const config = { ...shown, components: shown.components.map((one) => ({ ...one, template: broken })) };
    const opening = Iteration.open({ config, cluster, log: pino({ level: 'silent' }), output: undefined });
    await expect(opening).rejects.toThrow('broken');
    expect(cluster.isClosed).toBe(true);
  });

  it('does not keep `follow` alive where its port is in use', async () => {
    const api = await FakeApiServer.start();
    api.lists.push(refusal(403));
    const taken = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => taken.once('listening', resolve));
    const { port } = taken.address() as AddressInfo;
    const place = ['--kubeconfig', api.kubeconfig, '--output', join(scratch.path, 'out')];
    const { code, stderr } = await rendergate(['follow', ...place, '--host', '127.0.0.1', '--health-port', `${port}`]);
    expect([code, stderr]).toEqual([1, expect.stringContaining('the port is in use')]);
    taken.close();
    await api.stop();
  });
});
