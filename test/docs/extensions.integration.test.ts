// The example extensions, behind a real HAProxy.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { rendergate } from '../cli/run-cli.js';
import { render, send } from '../controller/site.js';
import { baseObjects, site, startApplication } from '../controller/snippet-objects.js';
import { TextServer } from '../http/text-server.js';
import { closeAtEnd } from '../support/cleanup.js';
import { freePorts } from '../support/free-ports.js';
import { startHaproxy } from '../support/haproxy.js';
import { makeScratch } from '../support/scratch.js';
import { codeBlocks, read } from './pages.js';
import { save } from './transcript.js';

const PAGE = 'docs/guides/extension-examples.md';
const MIB = 1024 * 1024;

/** Saves the example with free ports, and with a local server that has these lists. */
async function workspace(name, { lists = {}, objects = [], edit = (text) => text } = {}) {
  const scratch = makeScratch();
  const origin = await TextServer.start();
  closeAtEnd(() => scratch.remove());
  closeAtEnd(() => origin.close());
  for (const [path, text] of Object.entries(lists)) origin.answers.set(path, text);

  const [http, https, status] = await freePorts(3);
  const text = read(`examples/extensions/${name}/rendergate.yaml`);
  const document = parse(edit(text).replaceAll(/https:\/\/\w+\.example\.org/g, origin.origin));
  document.spec.extraContext = {
    ...document.spec.extraContext,
    bind: { http: [`127.0.0.1:${http}`], https: [`127.0.0.1:${https}`] },
    status: { bind: `127.0.0.1:${status}` },
    nameservers: ['127.0.0.1:9'],
  };
  const application = await startApplication();
  const items = [...baseObjects(application.port), site('shop'), site('blog', { namespace: 'blog' }), ...objects];
  save(scratch.path, 'rendergate.yaml', JSON.stringify(document));
  save(scratch.path, 'cluster/all.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const [config, resources, output] = ['rendergate.yaml', 'cluster', 'out'].map((one) => join(scratch.path, one));
  return { folder: scratch.path, config, resources, output, http };
}

async function serve(name, options) {
  const { config, resources, output, http } = await workspace(name, options);
  await render(config, resources, output);
  const haproxy = await startHaproxy(output);
  closeAtEnd(() => haproxy.stop());
  return { output, ask: (ask) => send({ host: 'shop.test', path: '/', ...ask }, http) };
}

async function rejectionOf(name, options) {
  const { config, resources, output } = await workspace(name, options);
  const { stderr } = await rendergate(['render', '--config', config, '--resources', resources, '-o', output]);
  return /the new content of a URL was rejected.*/.exec(stderr)?.[0];
}

it("a Maintenance answers with its page, and only for its own namespace's object", async () => {
  const maintenance = parse(codeBlocks(PAGE).find(({ text }) => text.includes('kind: Maintenance')).text);
  const named = (name) => ({ ...maintenance, metadata: { namespace: 'shop', name } });
  const { ask } = await serve('maintenance', { objects: [named('shop'), named('blog')] });

  expect(await ask({})).toMatchObject({ status: 503, text: maintenance.spec.html });
  expect(await ask({ host: 'blog.test' })).toMatchObject({ status: 200 });
});

it('the block list refuses the listed addresses and agents', async () => {
  const { ask } = await serve('block-list', { lists: { '/blocked.txt': '# Bots\n127.0.0.8/29 ; note\r\n::2\n' } });
  const agent = (name) => ({ headers: { 'user-agent': name } });

  const answers = [{}, { from: '127.0.0.9' }, agent('a, gptbot/1'), agent('Sogou web spider'), agent('web')];
  const statuses = await Promise.all(answers.map(async (one) => (await ask(one)).status));
  expect(statuses).toEqual([200, 403, 403, 403, 200]);
});

it('the block list does not take an error page for a list', async () => {
  const lists = { '/blocked.txt': '<html>Try again</html>\n' };
  expect(await rejectionOf('block-list', { lists })).toContain('the list has a line that is no network');
});

const networks = Array.from({ length: 100_000 }, (_, at) => `10.${at >> 14}.${(at >> 6) & 255}.${(at & 63) * 4}/30,DE`);
const countries = { '/countries.csv': `${networks.join('\n')}\n127.0.0.3/32,NZ\n` };

it("a list above the limit of objects sets the country, and replaces the client's header", async () => {
  const { ask, output } = await serve('country', { lists: countries });
  const countryOf = async (from) => JSON.parse((await ask({ from, headers: { 'x-country': 'US' } })).text)['x-country'];

  expect(readFileSync(join(output, 'countries.map')).length).toBeGreaterThan(MIB);
  expect([await countryOf('127.0.0.3'), await countryOf('127.0.0.4')]).toEqual(['NZ', 'ZZ']);
});

it('such a list needs the limit of its output', async () => {
  const edit = (text) => text.replace(/^ *maxBytes: \d+\n/m, '');
  expect(await rejectionOf('country', { lists: countries, edit })).toContain(
    `more than ${MIB} characters; the limit is maxBytes of this output`,
  );
});
