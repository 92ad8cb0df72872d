// Nothing that 0.7.0 served is closed unless the upgrade check names it. Both releases render, and a real HAProxy answers.
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { documents, rendergate } from '../cli/run-cli.js';
import { openCluster } from '../controller/cluster.js';
import { withAlias } from '../controller/safe-defaults/upgrade.js';
import { issue } from '../controller/tls-objects.js';
import { startDnsServer } from '../support/dns-server.js';
import { filesIn } from '../support/files-in.js';
import { listen } from '../support/listen.js';
import { makeScratch } from '../support/scratch.js';
import { PROXY_SETTINGS, sendTo, withProxy } from '../traffic/proxy.js';
import { HOSTS, PATHS, releasedCluster } from './released-cluster.js';
import { buildRelease, LATEST_RELEASE, PROGRAM } from './setup/released.js';

const SEEDS = Array.from({ length: Number(process.env['UPGRADE_CLUSTERS'] ?? 8) }, (_, index) => index + 1);
/** HAProxy resolves an ExternalName after it has started. */
const RESOLVE_MS = 1_500;

const podPair = await issue('a Pod', ['pod.test']);
const pods = {
  loginUrl: `http://127.0.0.1:${await listen(createServer((_, response) => response.end()))}/`,
  start: (title, usesTls) => {
    const answer = (_, response) => response.writeHead(200, { 'x-service': title }).end();
    return listen(usesTls ? createTlsServer(podPair, answer) : createServer(answer));
  },
};
const dns = await startDnsServer();
dns.address = '127.0.0.1';
const loopback = { exemptNetworks: ['127.0.0.1'] };
const COMMON = {
  ...PROXY_SETTINGS,
  nameservers: [`127.0.0.1:${dns.port}`],
  destinations: loopback,
  externalAuth: loopback,
  defaults: { retries: 0 },
};

const REQUESTS = [undefined, ['shop', 'edge']].flatMap((gateway) =>
  [80, 443].flatMap((port) =>
    [...HOSTS, 'other.zone0.test', 'other.test'].flatMap((host) =>
      PATHS.map((target) => ({ gateway, port, host, authority: host, target, method: 'GET', source: '127.0.0.1' })),
    ),
  ),
);

function answersOf(files) {
  const named = [...files].map(([name, text]) => ({ name, text }));
  return withProxy(named, async (portOf) => {
    await setTimeout(RESOLVE_MS);
    const answers = [];
    for (const request of REQUESTS) answers.push(await sendTo(request, portOf(request.port, request.gateway)));
    return answers;
  });
}

/** The objects in the section of the report whose title has this word. */
function namedIn(report, word) {
  const section = new RegExp(`^The new defaults ${word} these.*\\n((?: {2}.*\\n)*)`, 'm').exec(report)?.[1] ?? '';
  return section.match(/(?<=^ {2})[^:]+/gm) ?? [];
}

const seen = { served: 0, closed: 0, shared: 0 };

it.each(SEEDS)('cluster %d', async (seed) => {
  const { objects, settings } = await releasedCluster(seed, pods);
  const extraContext = { ...COMMON, ...settings };
  const scratch = makeScratch();
  const [config, resources, output] = ['config.yaml', 'objects.yaml', 'out'].map((name) => join(scratch.path, name));
  const head = { apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', metadata: { name: 'test' } };
  writeFileSync(config, JSON.stringify({ ...head, spec: { extends: 'shipped', extraContext } }));
  writeFileSync(resources, documents(objects));
  const input = ['--config', config, '--resources', resources];

  const released = join(buildRelease(LATEST_RELEASE), PROGRAM);
  await promisify(execFile)(process.execPath, [released, 'render', ...input, '-o', output]);
  const before = await answersOf(Object.entries(filesIn(output)));
  const { stdout: report, code } = await rendergate(['upgrade-check', ...input]);
  const cluster = await openCluster(objects.map(withAlias), extraContext);
  await cluster.readBack();
  const after = await answersOf(await cluster.files());
  await cluster.close();

  const closed = namedIn(report, 'close');
  const changed = [...closed, ...namedIn(report, 'change')];
  const unnamed = REQUESTS.flatMap((request, index) => {
    const old = before[index];
    const now = after[index];
    if (old.service === undefined) return [];
    seen.served++;
    if (old.service === now.service && old.certificate === now.certificate) return [];
    seen.closed++;
    const isRedirect = now.location?.startsWith(`https://${request.host}`);
    return (isRedirect ? changed : closed).includes(old.service) ? [] : [{ request, old, now }];
  });
  if (report.includes('These hosts stay shared')) seen.shared++;
  expect(unnamed).toEqual([]);
  expect(code).toBe(Number(closed.length > 0));
});

it('the clusters have shared hosts, and requests that are closed and that are not', () => {
  expect(seen.shared).toBeGreaterThan(0);
  expect(seen.closed).toBeGreaterThan(0);
  expect(seen.served).toBeGreaterThan(seen.closed * 2);
});
