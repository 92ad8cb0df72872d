// Renders each list of objects on standard input, and prints a Work for each. It needs its own process, because it freezes the built-in objects.
import { json } from 'node:stream/consumers';
import { emptyRenderer } from '../../bench/engine.js';
import { findKey } from '../../src/render/protocol/keys.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { parseConfig } from '../../src/config/parse-config.js';
import { templateReader } from '../../src/config/source/read-files.js';
import { planRender } from '../../src/render/session/plan.js';
import { createCompartment, lockdownThread } from '../../src/template/compartment.js';
import { compileAll } from '../../src/template/compile-all.js';
import { HELPERS } from '../../src/template/helpers.js';
import { TemplateHost } from '../../src/template/template-host.js';
import { PROJECT_ROOT } from '../support/project.js';

export interface Work {
  /** Characters that templates have decoded, parsed or hashed. */
  readonly parsed: number;
  /** Characters of the output. */
  readonly written: number;
  /** The reasons of the warnings. */
  readonly warnings: readonly string[];
}

const PARSERS = ['base64Decode', 'base64Encode', 'sha256', 'inspectPem', 'parseCertificate', 'parsePublicKey'] as const;

let parsed = 0;
for (const name of PARSERS) {
  const parse: (text: string, key?: string) => unknown = HELPERS[name];
  Reflect.set(HELPERS, name, (text: string, key?: string) => {
    parsed += text.length;
    return parse(text, key);
  });
}

const spec = {
  extends: 'shipped',
  extraContext: { sharedBackends: false, gateway: { service: { selector: { app: 'haproxy' } } } },
};
const document = { apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', metadata: { name: 'test' }, spec };
const config = parseConfig(JSON.stringify(document), 'test.yaml', templateReader(PROJECT_ROOT));
const clusters = (await json(process.stdin)) as ObjectChange[][];
lockdownThread();
const host = new TemplateHost(createCompartment(), config, compileAll(config), config.render.maxInstanceBytes);
const plan = planRender(config);

function workOf(objects: readonly ObjectChange[]): Work {
  const renderer = emptyRenderer({ plan, host });
  renderer.stores.apply(objects);
  parsed = 0;
  let reply = renderer.reconcile({ timeoutMs: undefined });
  if (reply.kind === 'suspended') {
    const answers = objects.map(
      (one) => ({ ...one, kind: 'object', key: findKey(one.alias, one.namespace, one.name) }) as const,
    );
    const needed = new Set(reply.needs.map(({ key }) => key));
    renderer.supply(answers.filter(({ key }) => needed.has(key)));
    reply = renderer.reconcile({ timeoutMs: undefined });
  }
  if (reply.kind !== 'rendered') throw new Error(JSON.stringify(reply));
  const [refused] = renderer.quarantine.entries();
  if (refused !== undefined) throw new Error(`${refused.name} is quarantined: ${refused.reason}`);
  const written = renderer.files(reply.render).reduce((sum, { text }) => sum + text.length, 0);
  const warnings = [...new Set(renderer.effects(reply.render).events.map(({ reason }) => reason))].sort();
  return { parsed, written, warnings };
}

console.log(JSON.stringify(clusters.map(workOf)));
