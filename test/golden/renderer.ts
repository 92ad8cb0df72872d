import { unsafeLines } from '../../src/check/local/check-guard.js';
import { disablePodServers } from '../../src/dataplane/follow/without-pod-addresses.js';
import { EndpointIndex, unpackEndpoints } from '../../src/dataplane/stream/endpoint-table.js';
import { Executor } from '../../src/tools/validate/executor.js';
import { parseManifests } from '../../src/manifests/manifest.js';
import { mergePatch } from '../../src/store/merge-patch.js';
import { configOf } from '../differential/workload.js';
import type { GoldenCase } from './case-file.js';
import { formatOutput, type Part, partsOf } from './output.js';

interface Result {
  readonly parts: readonly Part[];
  /** What `haproxy -c`, the playground or a server that confirms Pods refuses. */
  readonly refusals: readonly string[];
}

function linesOf(files) {
  return files.find(({ name }) => name === 'haproxy.cfg').text.split('\n');
}

/** The servers that a proxy would disable although the endpoints are those that were rendered. */
async function unconfirmedServers(files, objects) {
  const alias = 'endpointslices';
  const index = new EndpointIndex(alias);
  const slices = objects.filter(({ kind }) => kind === 'EndpointSlice');
  index.changed(slices.map((slice) => ({ alias, ...slice.metadata, text: JSON.stringify(slice) })));
  const lines = linesOf(files);
  const confirmed = disablePodServers(lines.join('\n'), await unpackEndpoints(await index.packed()));
  return confirmed.split('\n').filter((line, at) => line !== lines[at]);
}

/** These settings add components, so a case cannot turn them on afterwards. */
const STRUCTURAL = { zoneAwareRouting: true, sharedGateway: 'shop/edge' };

function executorWith(extraContext: object): Executor {
  return new Executor(configOf({ extends: 'shipped', check: { timeout: '60s' }, extraContext }));
}

/** Renders cases with the shipped configuration, one at a time. */
export class GoldenRenderer {
  /** By the JSON of their structural settings. */
  readonly #executors = new Map<string, Executor>();
  readonly #results = new Map<string, Result>();

  /** `text` is the content of the case's .out file. */
  async run(golden: GoldenCase): Promise<{ text: string; refusals: readonly string[] }> {
    const base = golden.base && (await this.#resultOf(golden.base));
    const { parts, refusals } = await this.#resultOf(golden);
    return { text: formatOutput(parts, base?.parts ?? []), refusals };
  }

  async close(): Promise<void> {
    await Promise.all([...this.#executors.values()].map((executor) => executor.close()));
  }

  async #resultOf(golden: GoldenCase): Promise<Result> {
    const result = this.#results.get(golden.name) ?? (await this.#render(golden));
    this.#results.set(golden.name, result);
    return result;
  }

  async #render({ name, objects, extraContext }: GoldenCase): Promise<Result> {
    const structural = Object.fromEntries(Object.entries(STRUCTURAL).filter(([key]) => extraContext[key]));
    const executor = this.#executors.get(JSON.stringify(structural)) ?? executorWith(structural);
    this.#executors.set(JSON.stringify(structural), executor);
    const manifests = parseManifests(objects.map((object) => JSON.stringify(object)).join('\n---\n'), `${name}.yaml`);
    if (manifests.problems.length > 0) throw new Error(JSON.stringify(manifests.problems));
    const rendered = await executor.render({
      objects: new Map(manifests.objects.map((one) => [`${one.kind} ${one.namespace}/${one.name}`, one])),
      http: new Map(),
      extraContext: mergePatch(executor.config.extraContext, extraContext),
    });
    const { passed, faults } = await executor.check(rendered);
    const quarantined = [];
    for (const entry of rendered.quarantined) {
      quarantined.push({ entry, fault: await executor.traceQuarantined(rendered, entry) });
    }
    return {
      parts: partsOf(rendered.files, rendered.effects, quarantined),
      refusals: [
        ...(passed ? [] : ['haproxy -c fails', ...faults.map((fault) => `${fault.text}: ${fault.rendered}`)]),
        ...unsafeLines(rendered.files).map(({ line, text }) => `${text}: ${linesOf(rendered.files)[line - 1]}`),
        ...(await unconfirmedServers(rendered.files, objects)),
      ],
    };
  }
}
