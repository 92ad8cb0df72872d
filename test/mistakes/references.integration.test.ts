// Makes each mistake in each reference to another object, and compares the review and `status` with a real request.
import { get as httpGet } from 'node:http';
import { get as httpsGet } from 'node:https';
import { isDeepStrictEqual } from 'node:util';
import { beforeAll, expect, it } from '@jest/globals';
import { inNamespace } from '../../src/config/resources/controller-resources.js';
import { acceptsOf } from '../../src/manifests/embedded-cluster.js';
import { placesOf } from '../../src/manifests/manifest-set.js';
import { parseManifests } from '../../src/manifests/manifest.js';
import { viewOfEngine } from '../../src/tools/live/view.js';
import type { Engine } from '../../src/tools/offline/engine.js';
import { routeFindings } from '../../src/tools/status/route-findings.js';
import { deleted, type GatewayCluster, openCluster, shippedWith, stored } from '../controller/cluster.js';
import { serveFiles } from '../support/haproxy.js';
import { type Manifest, type Mistake, mistakesIn, type Reference } from './references/mistakes.js';
import { CLIENT, COMMON, HOST, LOGIN, SERVER, SETTINGS, type Site, SITES } from './references/sites.js';

type Files = ReadonlyMap<string, string>;

const JAVASCRIPT_ERROR = /(Type|Range|Reference)Error|is not a function|Cannot read prop|\bundefined\b|\[object /;
const ACCEPTS = acceptsOf(inNamespace('rendergate', shippedWith(SETTINGS).watchedResources));

let cluster: GatewayCluster;
beforeAll(async () => {
  cluster = await openCluster(COMMON.flatMap(changesOf), SETTINGS);
});

/** The type of a Secret decides which watch has it. */
function changesOf(object: object): readonly object[] {
  if ((object as Manifest).kind !== 'Secret') return [stored(object)];
  return parseManifests(JSON.stringify(object), 'secret.json').objects.flatMap((one) => placesOf(one, ACCEPTS));
}

async function replace(removed: readonly object[], added: readonly object[]): Promise<void> {
  if (removed.length > 0) await cluster.store(...removed.flatMap(changesOf).map(deleted));
  if (added.length > 0) await cluster.store(...added.flatMap(changesOf));
}

async function status(): ReturnType<typeof routeFindings> {
  return routeFindings(await viewOfEngine({ host: cluster.world.runtime.host } as Engine));
}

async function isServed({ port, isSecure, headers }: Site, files: Files): Promise<boolean> {
  const haproxy = await serveFiles(files);
  const tls = { servername: HOST, ca: SERVER.cert, ...CLIENT };
  const options = { host: '127.0.0.1', port, headers: { host: HOST, ...headers }, auth: LOGIN, agent: false, ...tls };
  return new Promise<boolean>((resolve) => {
    const request = (isSecure ? httpsGet : httpGet)(options, (response) => {
      resolve(response.resume().statusCode === 200 && response.headers['grpc-status'] === undefined);
    });
    request.on('error', () => resolve(false));
  }).finally(() => haproxy.stop());
}

/** The promises that are broken while the mistake is stored. */
async function violationsOf(site: Site, { field }: Reference, { holder }: Mistake, intact: Files): Promise<string[]> {
  const { kind, metadata } = holder as Manifest;
  const subject = `${kind} ${metadata.namespace}/${metadata.name}`;
  const files = await cluster.files();
  const { problems } = await status();
  const own = problems.filter((problem) => problem.subject === subject);
  await replace([holder], []);
  const { message = '', warnings = [] } = await cluster.review(holder);
  await replace([], [holder]);

  const said = [message, ...warnings, ...own.flatMap(({ cause, fix }) => [cause, fix])].join(' ');
  const isHarmless = isDeepStrictEqual(files, intact);
  const fails = !isHarmless && !(await isServed(site, files));
  const violations: string[] = [];
  if (JAVASCRIPT_ERROR.test(said + JSON.stringify(problems))) violations.push('JavaScript error');
  if (!isHarmless && !field.test(said)) violations.push('the field is not named');
  if (fails && own.length === 0) violations.push('a request fails, and status does not name the object');
  return violations.map((violation) => `${violation}: ${said}`);
}

it.each(Object.entries(SITES))('names each mistake in the references of %s', async (_, site) => {
  await replace([], site.objects);
  try {
    const intact = await cluster.files();
    expect((await status()).problems).toEqual([]);
    expect(await isServed(site, intact)).toBe(true);
    const violations: string[] = [];
    for (const reference of site.references) {
      for (const mistake of await mistakesIn(reference)) {
        await replace(mistake.removed, mistake.added);
        const found = await violationsOf(site, reference, mistake, intact);
        violations.push(...found.map((one) => `${reference.path.join('.')}, ${mistake.title}: ${one}`));
        await replace(mistake.added, mistake.removed);
      }
    }
    expect(violations).toEqual([]);
  } finally {
    await replace(site.objects, []);
  }
});
