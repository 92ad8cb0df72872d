import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { parseCheckedObject } from '../../src/app/load.js';
import { loadConfig } from '../../src/config/load-config.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import { startServe } from '../support/server.js';
import { rendergate } from '../cli/run-cli.js';

const scratch = makeScratch('rg-gateway-warning-');
afterAll(() => scratch.remove());

const document = (spec: object): Record<string, unknown> => ({
  apiVersion: 'rendergate.dev/v1alpha1',
  kind: 'RenderConfig',
  metadata: { name: 'own' },
  spec: { extends: 'shipped', ...spec },
});
const { template } = loadConfig(SHIPPED_CONFIG).outputs[0].content;
const REPLACED = { extends: 'shipped-current', outputs: { 'haproxy.cfg': { template: template.text } } };
const WARNING = 'Gateway API support is off, so it serves no Gateway or route: spec.outputs replaces haproxy.cfg';

describe('a configuration that turns Gateway API off as a side effect', () => {
  const config = join(scratch.path, 'rendergate.yaml');
  const resources = scratch.folder('resources');
  writeFileSync(config, JSON.stringify(document(REPLACED)));

  it.each([
    ['config'],
    ['manifests'],
    ['validate'],
    ['render', '--resources', resources, '--output', join(scratch.path, 'rendered')],
    ['review', '--resources', resources, '-f', resources],
  ])('is reported once by %s', async (...args) => {
    const { stderr } = await rendergate([...args, '--config', config]);
    expect(stderr.split(WARNING)).toHaveLength(2);
  });

  it('is reported in the log', async () => {
    const server = await startServe({ config, resources, output: join(scratch.path, 'out') });
    try {
      expect(await server.log.wait(({ msg }) => String(msg).includes(WARNING))).toMatchObject({ level: 40 });
    } finally {
      await server.stop();
    }
  });

  it('is not reported if it sets enabled itself', () => {
    const warnings = (spec: object): unknown => parseCheckedObject(document(spec)).warnings;
    expect(warnings(REPLACED)).toEqual([expect.stringContaining(WARNING)]);
    expect(warnings({ ...REPLACED, watchedResources: { gateways: { enabled: false } } })).toBeUndefined();
    expect(warnings({})).toBeUndefined();
  });
});

it.each([
  ['tlsroutes', 'TLSRoute', 'tlsroutes'],
  ['mine', 'GRPCRoute', 'grpcroutes'],
  ['policies', 'BackendTLSPolicy', 'backendtlspolicies'],
])('the own watch %s of %s replaces only that kind', (alias, kind, resource) => {
  const watch = { apiVersion: 'gateway.networking.k8s.io/v1', kind, resource };
  const { warnings, watchedResources, components } = parseCheckedObject(
    document({ watchedResources: { [alias]: watch } }),
  );
  expect(warnings).toBeUndefined();
  expect(watchedResources.filter((one) => one.kind === kind)).toMatchObject([{ alias, review: false }]);
  const sources = components.flatMap((one) => one.sources);
  expect(sources).toContain('httproutes');
  expect(sources).not.toContain(resource);
});
