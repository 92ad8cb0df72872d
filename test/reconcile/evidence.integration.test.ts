import * as fc from 'fast-check';

import type { CheckOutcome, CheckRequest } from '../../src/check/checker.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { openCluster } from '../controller/cluster.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from '../controller/gateway-objects.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { component, renderConfig } from '../support/render-config.js';
import { openRooted, type World } from '../support/runtime-world.js';
import { PASSED, ScriptedChecker } from '../support/scripted-checker.js';

// With `spec.from`, a site writes the value of another one, and its template fails without that.
const TEMPLATE = `<% const { namespace, name } = item.metadata; %>
<% const line = item.spec.from ? resources.sites.find('shared', item.spec.from).spec.value : item.spec.line; %>
<%= namespace %>/<%= name %> <%= line ?? 'fine' %>
`;
const config = renderConfig({ components: [component('site', TEMPLATE)] });

function site(title: string, line?: string | object): ObjectChange {
  const [namespace = '', name = ''] = title.split('/');
  const spec = typeof line === 'string' ? { line } : line;
  return { alias: 'sites', namespace, name, text: spec && JSON.stringify({ metadata: { namespace, name }, spec }) };
}

/** The first line that is `bad`, `needs` a site that is missing, or `excludes` one that is there. */
function faultIn(lines: readonly string[]): string | undefined {
  const titles = new Set(lines.map((line) => line.split(' ')[0]));
  return lines.find((line) => {
    const [, word, other] = line.split(' ');
    return word === 'bad' || word === (titles.has(other) ? 'excludes' : 'needs');
  });
}

function outcomeOf(text: string | undefined): CheckOutcome {
  if (text === undefined) return PASSED;
  return { kind: 'refused', findings: [{ severity: 'alert', mentions: [], text }], durationMs: 1 };
}

const linesOf = (files) => files.flatMap(({ text }) => text.split('\n')).filter((line) => line !== '');

describe('a checker that names no line', () => {
  let world: World;
  let checker: ScriptedChecker;
  /** What each acceptance had in quarantine, and the number of checks until then. */
  let acceptances: { held: string[]; checks: number }[];
  afterEach(() => world.close());

  const titlesOf = (entries) => entries.map(({ namespace, name }) => `${namespace}/${name}`).sort();
  const held = () => titlesOf(world.runtime.coordinator.quarantined);
  const served = async () => linesOf(await world.runtime.host.request('acceptedFiles', null));

  async function open(objects: ObjectChange[]): Promise<void> {
    checker = new ScriptedChecker(async ({ files }) => outcomeOf(faultIn(linesOf(await files()))));
    acceptances = [];
    const ignore = () => undefined;
    const accepted = ({ quarantined }) => acceptances.push({ held: titlesOf(quarantined), checks: checker.runs });
    const outcome = { accepted, refused: ignore, deployed: ignore, notDeployed: ignore };
    world = await openRooted({ config, objects, checker, outcome });
  }

  it('costs the first publication no valid object, and gives each bad one its own message', async () => {
    await open(Array.from({ length: 200 }, (_, at) => site(`t${at}/a`, [150, 180].includes(at) ? 'bad' : 'fine')));
    expect(acceptances[0].held).toEqual(['t150/a', 't180/a']);
    for (const { namespace, reason } of world.runtime.coordinator.quarantined)
      expect(reason).toContain(`${namespace}/a bad`);
  });

  it("lets many bad objects hold up another namespace's change for a few checks", async () => {
    await open([site('shop/a', 'old')]);
    const bad = Array.from({ length: 100 }, (_, at) => site(`bad/b${at}`, 'bad'));
    await world.store(...bad, site('bad/good', 'fine'), site('shop/a', 'new'));
    expect(acceptances[1].held).not.toContain('shop/a');
    expect(acceptances[1].checks).toBeLessThanOrEqual(16);
    expect(await served()).toEqual(['bad/good fine', 'shop/a new']);
  });

  it('retries a culprit when what it read has changed', async () => {
    await open([site('a/a', { from: 'v' }), site('shared/v', { value: 'bad' }), site('z/z', 'bad')]);
    expect(held()).toEqual(['a/a', 'z/z']);
    await world.store(site('shared/v', { value: 'fine' }));
    expect(held()).toEqual(['z/z']);
  });

  it('keeps an object whose template failed only during the search', async () => {
    await open([site('a/a', { from: 'v' })]);
    await world.store(site('shared/v', { value: 'fine' }), site('z/z', 'bad'));
    expect(acceptances[1].held).toEqual(['z/z']);
  });

  it('releases an object when its namespace gets what it needs, or loses what it excludes', async () => {
    await open([site('x/old', 'fine')]);
    await world.store(site('x/a', 'needs x/new'), site('x/b', 'excludes x/old'));
    expect(held()).toEqual(['x/a', 'x/b']);
    await world.store(site('x/new', 'fine'), site('x/old'));
    expect(held()).toEqual([]);
  });

  const TITLES = ['x', 'y', 'z'].flatMap((namespace) => [...'abcdef'].map((name) => `${namespace}/${name}`));
  const relation = fc.tuple(fc.constantFrom('needs', 'needs', 'excludes'), fc.constantFrom(...TITLES));
  const line = fc.oneof(
    fc.constantFrom('fine', 'fine', 'bad'),
    relation.map((words) => words.join(' ')),
  );
  const lines = fc.tuple(...TITLES.map(() => line));
  const sitesWith = (texts: string[]) => TITLES.map((title, at) => site(title, texts[at]));

  async function expectEvidenceForEach(texts: string[]): Promise<void> {
    const output = await served();
    expect([faultIn(output), output.length + held().length]).toEqual([undefined, TITLES.length]);
    const wouldPass = (title) => faultIn([...output, `${title} ${texts[TITLES.indexOf(title)]}`]) === undefined;
    expect(held().filter(wouldPass)).toEqual([]);
  }

  it('quarantines only objects that fail beside the first output', async () => {
    const property = fc.asyncProperty(lines, async (texts) => {
      await open(sitesWith(texts));
      await expectEvidenceForEach(texts).finally(() => world.close());
    });
    await fc.assert(property, { numRuns: 6, endOnFailure: true });
  });

  it('ends with only such objects in quarantine after a burst of changes', async () => {
    await open([]);
    const property = fc.asyncProperty(lines, async (texts) => {
      await world.store(...sitesWith([]));
      await world.store(...sitesWith(texts));
      await expectEvidenceForEach(texts);
    });
    await fc.assert(property, { numRuns: 40, endOnFailure: true });
  });
});

describe('with the shipped configuration', () => {
  const refusesPoison = async ({ files }: CheckRequest) =>
    outcomeOf((await files()).some(({ text }) => text.includes('poison')) ? 'some error' : undefined);
  const site = (namespace, name, annotations = {}) =>
    ingress(namespace, name, { rules: [rule(`${name}.${namespace}.test`, ['Prefix', '/', 'web'])] }, annotations);

  it.each([{}, { hostOwnership: { mode: 'first' } }])(
    'a bad route takes the blame, not its class, Gateway or Service: %j',
    async (settings) => {
      const routes = ['good', 'poison'].flatMap((name) => [
        site('shop', name),
        httpRoute('shop', name, { hostnames: [`${name}.test`], rules: [prefixRule('/', 'web')] }),
      ]);
      const objects = [ingressClass, gatewayClass, gateway('shop', 'edge'), ...service('shop', 'web'), ...routes];
      const { world } = await openCluster(objects, settings, new ScriptedChecker(refusesPoison));
      const held = world.runtime.coordinator.quarantined.map(({ alias, name }) => `${alias} ${name}`);
      expect(held.sort()).toEqual(['httproutes poison', 'ingresses poison']);
    },
  );

  it("other namespaces' bad objects do not close a route whose access rule changes beside them", async () => {
    const objects = [ingressClass, ...service('shop', 'web'), site('shop', 'a')];
    const cluster = await openCluster(objects, {}, new ScriptedChecker(refusesPoison));
    const bad = Array.from({ length: 8 }, (_, at) => site(`bad${at}`, 'poison'));
    await cluster.store(...bad, site('shop', 'a', { 'allow-source-range': '10.0.0.0/8' }));
    const held = cluster.world.log.filter(({ msg }) => msg === 'object quarantined').map(({ object }) => object);
    expect(new Set(held)).toEqual(new Set(bad.map((_, at) => `ingresses bad${at}/poison`)));
  });
});
