// All example extensions in one install, each as a values file of its own, behind a real HAProxy.
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { parse, parseAllDocuments } from 'yaml';
import { packageRoot } from '../../src/util/package-root.js';
import { rendergate } from '../cli/run-cli.js';
import { send } from '../controller/site.js';
import { startApplication } from '../controller/snippet-objects.js';
import { findAssets } from '../e2e/setup/assets.js';
import { TextServer } from '../http/text-server.js';
import { closeAtEnd } from '../support/cleanup.js';
import { freePorts } from '../support/free-ports.js';
import { startHaproxy } from '../support/haproxy.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { save } from './transcript.js';
import { INJECTION, startAgent } from './waf/agent.js';

const EXAMPLES = join(packageRoot(), 'examples/extensions');
const helm = process.env['HELM'] ?? findAssets()?.helm;
const scratch = makeScratch();
closeAtEnd(() => scratch.remove());

async function run(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await rendergate(args);
  expect({ code, stderr }).toMatchObject({ code: 0 });
  return stdout;
}

const values = new Map<string, string>();
for (const name of readdirSync(EXAMPLES))
  values.set(name, await run('config', '--config', join(EXAMPLES, name), '--as-values'));

function flagsFor(files: Iterable<[name: string, text: string]>): string[] {
  return [...files].flatMap(([name, text]) => {
    save(scratch.path, `${name}.yaml`, text);
    return ['--values', join(scratch.path, `${name}.yaml`)];
  });
}

it('no two examples set the same entry', () => {
  const entries = [...values.values()].flatMap((text) => {
    const { config, extraContext = {} } = parse(text) as { config: Record<string, object>; extraContext?: object };
    const { http = {}, ...sections } = config;
    return Object.entries<object>({ ...sections, ...http, extraContext }).flatMap(([section, content]) =>
      Object.keys(content).map((name) => `${section}.${name}`),
    );
  });
  expect(entries).toEqual([...new Set(entries)]);
  expect(entries.filter((entry) => /^snippets\.[^/]+$/.test(entry))).toEqual([]);
});

it('each example still works beside the others', async () => {
  const [http = 0, https = 0, status = 0, agentPort = 0] = await freePorts(4);
  await startAgent(agentPort);
  const lists = { lists: ['/blocked.txt', '127.0.0.9\n'], geo: ['/countries.csv', '127.0.0.3/32,NZ\n'] } as const;
  const local = new Map(values);
  for (const [host, [path, list]] of Object.entries(lists)) {
    const server = await TextServer.start();
    closeAtEnd(() => server.close());
    server.answers.set(path, list);
    for (const [name, text] of local) local.set(name, text.replaceAll(`https://${host}.example.org`, server.origin));
  }
  const extraContext = {
    bind: { http: [`127.0.0.1:${http}`], https: [`127.0.0.1:${https}`] },
    status: { bind: `127.0.0.1:${status}` },
    nameservers: ['127.0.0.1:9'],
    myWafAgent: `127.0.0.1:${agentPort}`,
  };
  local.set('local', JSON.stringify({ extraContext }));
  const site = (name: string): object =>
    ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] }, { 'example.com/waf': 'true' });
  const metadata = { namespace: 'shop', name: 'closed' };
  const items = [
    ...[ingressClass, ...service('shop', 'web', (await startApplication()).port), site('web'), site('closed')],
    { apiVersion: 'example.com/v1', kind: 'Maintenance', metadata, spec: { html: 'Back soon' } },
  ];
  save(scratch.path, 'cluster/all.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const output = join(scratch.path, 'out');
  await run('render', '--resources', join(scratch.path, 'cluster'), '-o', output, ...flagsFor(local));
  const haproxy = await startHaproxy(output);
  closeAtEnd(() => haproxy.stop());

  const ask = (more: object): ReturnType<typeof send> => send({ host: 'web.test', path: '/', ...more }, http);
  const inCountry: unknown = expect.stringContaining('"x-country":"NZ"');
  const expected: Record<string, [object, object]> = {
    'block-list': [{ from: '127.0.0.9' }, { status: 403 }],
    country: [{ from: '127.0.0.3' }, { status: 200, text: inCountry }],
    maintenance: [{ host: 'closed.test' }, { status: 503, text: 'Back soon' }],
    waf: [{ path: `/?q=${INJECTION}` }, { status: 403 }],
  };
  expect(Object.keys(expected)).toEqual([...values.keys()]);
  for (const [request, answer] of Object.values(expected)) expect(await ask(request)).toMatchObject({ ...answer });
});

(helm === undefined ? it.skip : it).each(['true', 'false'])(
  'Helm makes the same configuration of them, with gatewayAPI.enabled=%s',
  async (enabled) => {
    const flags = flagsFor([...values, ['api', `gatewayAPI: { enabled: ${enabled} }`]]);
    const args = ['template', 'rendergate', join(packageRoot(), 'deploy/chart'), '-n', 'rendergate', ...flags];
    const printed = execFileSync(helm ?? '', [...args, '--kube-version', '1.34.0'], { encoding: 'utf8' });
    const [stored = ''] = parseAllDocuments(printed).flatMap(
      (one) => one.getIn(['data', 'rendergate.yaml']) ?? [],
    ) as string[];
    expect(parse(stored)).toEqual(parse(await run('config', '--check', ...flags)));
  },
);
