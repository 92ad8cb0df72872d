import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { inlineDocument } from '../../src/config/inline-config.js';
import { loadConfig } from '../../src/config/load-config.js';
import { parseConfigObject } from '../../src/config/parse-config.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import { loadRenderConfig } from '../../src/tools/config-loader.js';
import { configFiles } from '../support/config-files.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';

const HEAD = 'apiVersion: rendergate.dev/v1alpha1\nkind: RenderConfig\nspec:\n  extends: shipped-0.2\n';
const shipped = loadConfig(SHIPPED_CONFIG);
const scratch = makeScratch();
const file = join(scratch.path, 'rendergate.yaml');
mkdirSync(join(scratch.path, 'ingress'));
writeFileSync(join(scratch.path, 'ingress/hosts-map.eta'), '# mine\n');
afterAll(() => scratch.remove());

function load(content: string | Buffer): RenderConfig {
  writeFileSync(file, content);
  return loadConfig(file);
}

const document = (...lines: string[]): string => HEAD + lines.map((line) => `  ${line}\n`).join('');
const extend = (...lines: string[]): RenderConfig => load(document(...lines));
const hostsOf = ({ components }: RenderConfig) => components.find(({ name }) => name === 'hosts');

function withoutPlaces(config: RenderConfig): unknown {
  const places = ['file', 'firstLine', 'inherited', 'isDeclared', 'moduleDirectories'];
  return JSON.parse(JSON.stringify(config, (key, value: unknown) => (places.includes(key) ? undefined : value)));
}

describe('spec.extends', () => {
  it('inherits everything, also through empty sections and beside a file of the same name', () => {
    const config = extend('extraContext:', 'components:');
    expect(withoutPlaces(config)).toEqual(withoutPlaces(shipped));
    expect(hostsOf(config)?.template.file).toBe('deploy/haproxy/ingress/hosts/hosts-map.eta');
  });

  it('limits both watches of Secrets to the namespaces of `secrets`', () => {
    const { watchedResources } = extend('watchedResources: { secrets: { namespaces: [shop] } }');
    const secrets = watchedResources.filter(({ kind, alias }) => kind === 'Secret' && !alias.startsWith('controller.'));
    expect(secrets.map(({ namespaces }) => namespaces)).toEqual([['shop'], ['shop']]);
  });

  it('merges mappings, replaces lists and removes by null', () => {
    const config = extend(
      'extraContext: { bind: { http: [":80"] }, defaults: { timeout client: null } }',
      'check: { timeout: 3s }',
    );
    expect(config.extraContext).toEqual({
      ...shipped.extraContext,
      bind: { http: [':80'], https: ['*:8443'], offloaded: [], options: [] },
      defaults: { 'timeout server': '60s' },
    });
    expect(config.check).toEqual({ ...shipped.check, timeoutMs: 3000 });
  });

  it('adds, changes and removes entries by name', () => {
    const config = extend(
      'components: { hosts: { source: services, template: x }, certificates: null }',
      'outputs: { certs/: null, a.txt: { kind: text, template: a } }',
    );
    expect(hostsOf(config)).toEqual({
      ...hostsOf(shipped),
      sources: ['services'],
      template: { name: 'hosts', text: 'x', file: 'rendergate.yaml', firstLine: 5 },
    });
    expect(config.outputs.map(({ name }) => name).join(' ')).toBe(
      'haproxy.cfg hosts.map paths.map regex.map canary.map canary-patterns.map passthrough.map listeners.map httproutes.map streams.map reserved-hosts.map reserved-wildcards.map host-delegates.yaml crt-list.txt crt-lists/ error-pages.lua external-auth.lua external-name.lua jwt.lua http3-linger.lua mirror.lua basic-auth.lua body-limit.lua client-hello.lua shared-limits.lua shared-limits.pem shared-limits-ca.pem no-cas.pem deadline.lua gateway-services.yaml secrets/ networks/ route-networks/ backend-cas/ route-secrets/ a.txt',
    );
  });

  it('does not expect a peers section in a replaced haproxy.cfg', () => {
    const replaced = 'outputs: { haproxy.cfg: { template: x } }';
    expect(extend(replaced).extraContext['keepRateLimits']).toBe(false);
    expect(extend(replaced, 'extraContext: { keepRateLimits: true }').extraContext['keepRateLimits']).toBe(true);
  });

  it('keeps an HTTP origin without settings', () => {
    const { http } = extend('http: { origins: { "https://lists.example.org": null } }');
    expect(http?.origins).toEqual({ 'https://lists.example.org': { intervalMs: 60_000 } });
  });

  it('installs and inlines only its own templates', () => {
    const config = extend('components: { hosts: { templateFile: ingress/hosts-map.eta } }');
    expect(configFiles(file, config).slice(1)).toEqual([{ path: 'ingress/hosts-map.eta', text: '# mine\n' }]);
    const object = parse(inlineDocument(loadRenderConfig(file)));
    expect(object.metadata).toEqual({ name: 'haproxy' });
    expect(object.spec).toEqual({ extends: 'shipped-0.2', components: { hosts: { template: '# mine\n' } } });
    expect(withoutPlaces(parseConfigObject(object))).toEqual(withoutPlaces(config));
  });

  it.each([
    ['components: { host: null }', /:5:17: spec.components.host: null removes .* did you mean "hosts"\?$/],
    ['components: { hosts: { grup: a } }', /:5:26: spec.components.hosts.grup: .* did you mean "group"\?$/],
    ['components: { paths: { templateFile: ingress/paths-map.eta } }', /:5:40: .* is not there/],
    ['components: { __proto__: {} }', /:5:17: .* cannot be used as a name/],
    ['extraContext: { trustedProxy: [] }', /:5:19: .* did you mean "trustedProxies"\?$/],
    ['extraContext: []', /:5:17: spec.extraContext: \[\] is not a mapping/],
  ])('places the mistake in %s', (line, message) => {
    expect(() => extend(line)).toThrow(message);
  });

  it('accepts a similar setting that an own template reads', () => {
    const config = extend(
      'extraContext: { kind: a }',
      'outputs: { a: { kind: text, template: "<%= extraContext.kind %>" } }',
    );
    expect(config.extraContext['kind']).toBe('a');
  });

  it('places a broken inherited field in the shipped file', () => {
    const base = join(SHIPPED_CONFIG, 'rendergate.yaml');
    const line = readFileSync(base, 'utf8').split('\n').indexOf('      sources: [secrets]') + 1;
    expect(() => extend('watchedResources: { secrets: null }')).toThrow(
      `${base}:${line}:17: spec.components.certificates.sources[0]`,
    );
  });

  it('reports an unknown base, and nothing that follows from it', () => {
    expect(() => load(HEAD.replace('shipped-0.2', '../base'))).toThrow(
      /^.*:4:12: spec.extends: .* expected one of shipped, shipped-current$/,
    );
  });

  it('reads no template file that an object names', () => {
    const object = parse(document('components: { hosts: { templateFile: ingress/hosts-map.eta } }'));
    expect(() => parseConfigObject(object)).toThrow('in the cluster there is none');
  });

  it('takes null as absent in an object that extends nothing', () => {
    const object = parse(inlineDocument(loadRenderConfig(SHIPPED_CONFIG)));
    object.spec.components.unused = null;
    object.spec.outputs['hosts.map'].sensitive = null;
    expect(withoutPlaces(parseConfigObject(object))).toEqual(withoutPlaces(shipped));
  });
});

describe('the encoding of a document', () => {
  const text = `# Comment\n${document('snippets:', '  extra-global:', '    template: |', '      é', '      b')}`;

  it.each([
    ['CR', text.replaceAll('\n', '\r')],
    ['UTF-16LE', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16BE', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ])('may be %s', (_name, content) => {
    const config = load(content);
    expect(config.snippets.find(({ name }) => name === 'extra-global')?.template).toMatchObject({
      text: 'é\nb\n',
      firstLine: 9,
    });
    expect(configFiles(file, config)).toEqual([{ path: 'rendergate.yaml', text }]);
    expect(parse(inlineDocument(loadRenderConfig(file))).spec).toEqual(parse(text).spec);
  });
});
