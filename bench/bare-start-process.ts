import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ApiClient } from '../src/cluster/client/api-client.js';
import { isController } from '../src/config/resources/controller-resources.js';
import type { WatchedResource } from '../src/config/render-config.js';
import type { StoredObject } from '../src/store/canonical.js';
import { plainStore, type PlainStore, renderPlain } from './baseline.js';
import { bareCheckMs } from './counted-checker.js';
import { templateWorld } from './engine.js';

interface Page {
  readonly metadata: { readonly continue?: string };
  readonly items: readonly StoredObject[];
}

/**
 * Entry of a process that does once what a start can't do without: lists and parses all objects (`node bare-start-process.js
 * KUBECONFIG`), runs the templates over them, has HAProxy check the files. Sends the milliseconds of it, its own start
 * excluded.
 */
async function main(): Promise<void> {
  const { host, plan, config } = templateWorld();
  const client = new ApiClient({ kubeconfig: process.argv[2] });
  const folder = mkdtempSync(join(tmpdir(), 'rendergate-bench-bare-'));
  // The cluster has no Gateway API, and nothing in rendergate's own namespace.
  const resources = config.watchedResources.filter((resource) => !resource.optional && !isController(resource));
  const started = performance.now();
  const stores = await Promise.all(resources.map((resource) => listed(client, resource)));
  for (const { name, text } of renderPlain(host, plan, new Map(stores))) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  const beforeCheck = performance.now();
  const ms = beforeCheck - started + bareCheckMs(folder);
  rmSync(folder, { recursive: true });
  await client.close();
  process.send?.(ms);
}

async function listed(client: ApiClient, resource: WatchedResource): Promise<[string, PlainStore]> {
  const { apiVersion, alias, indexBy } = resource;
  const path = `${apiVersion.includes('/') ? '/apis' : '/api'}/${apiVersion}/${resource.resource}`;
  const objects: StoredObject[] = [];
  let token: string | undefined;
  do {
    const query = { limit: '500', ...(token === undefined ? {} : { continue: token }) };
    const page: Page = await client.json<Page>({ path, query });
    objects.push(...page.items);
    token = page.metadata.continue;
  } while (token !== undefined && token !== '');
  return [alias, plainStore(objects, indexBy)];
}

await main();
