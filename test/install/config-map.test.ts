import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { ConfigParser } from '../../src/app/accepted/config-parser.js';
import { loadWithSource } from '../../src/app/accepted/config-source.js';
import { loadConfigMap, mountedConfig } from '../../src/app/mounted-config.js';
import { loadConfig } from '../../src/config/load-config.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import { configFiles } from '../support/config-files.js';
import {
  checkDigest,
  CONFIG_FOLDER,
  CONFIG_MAP,
  configMap,
  ConfigTooLargeError,
  keyOf,
} from '../../src/install/config-map.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import { deployment, only, options, shipped } from './installed.js';

const WITH_BINDINGS = `apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
metadata: { name: small }
spec:
  watchedResources:
    secrets: { apiVersion: v1, kind: Secret, resource: secrets, indexBy: [$.metadata.name] }
  components:
    certificate: { mode: resourceProjection, group: certificates, bindings: { templateFile: which.json } }
  outputs:
    haproxy.cfg: { kind: text, template: "<%~ group('certificates') %>" }
`;

const scratch = makeScratch('rg-install-');
afterAll(() => scratch.remove());

/** As the kubelet mounts it: files of a hidden folder, which is swapped as a whole, behind links. */
function mount(folder: string): string {
  const { name, items } = deployment('rendergate').template.spec.volumes[0]?.configMap ?? { name: 'none', items: [] };
  const { data, binaryData = {} } = only<Record<string, Record<string, string>>>('ConfigMap', name);
  const hidden = '..2026_12_07_10_00_00.1';
  for (const { key, path } of items) {
    mkdirSync(dirname(join(folder, hidden, path)), { recursive: true });
    writeFileSync(join(folder, hidden, path), data[key] ?? Buffer.from(binaryData[key], 'base64'));
  }
  symlinkSync(hidden, join(folder, '..data'));
  for (const top of new Set(items.map(({ path }) => path.split('/')[0] ?? '')))
    symlinkSync(join('..data', top), join(folder, top));
  return folder;
}

describe('the ConfigMap', () => {
  it('loads inside the Pod as the same configuration', () => {
    expect(loadConfig(mount(scratch.folder('mounted')))).toEqual(shipped);
  });

  it('is not parsed again by a server that started from its mounted files', () => {
    const folder = mount(scratch.folder('started'));
    const parser = new ConfigParser();
    const { config } = loadWithSource(folder, parser);
    expect(loadConfigMap(only('ConfigMap', CONFIG_MAP), folder, parser).config).toBe(config);
  });

  it('holds the document byte for byte, and is rendergate.yaml whatever the document was called', () => {
    const folder = scratch.folder('renamed');
    const text = readFileSync(join(SHIPPED_CONFIG, 'rendergate.yaml'), 'utf8');
    const inline = text
      .replaceAll(
        /templateFile: (\S+?)(?=[,\s])/g,
        (_, file) => `template: ${JSON.stringify(readFileSync(join(SHIPPED_CONFIG, file), 'utf8'))}`,
      )
      .replaceAll(/directory: [\w-]+/g, 'code: "// x"')
      .replaceAll('module: quarantine/fallbacks', 'module: quarantine');
    writeFileSync(join(folder, 'edge.yaml'), inline);
    const path = join(folder, 'edge.yaml');
    expect(configFiles(path, loadConfig(path))).toEqual([{ path: 'rendergate.yaml', text: inline }]);
  });

  it('names a template file once, however its path is written and however often it is used', () => {
    const component = shipped.components[0];
    if (component === undefined) throw new Error('no component');
    const again = { ...component, template: { ...component.template, file: `./${component.template.file}` } };
    const config = { ...shipped, components: [...shipped.components, again] };
    expect(configFiles(SHIPPED_CONFIG, config)).toEqual(options.files);
  });

  it('has keys that the API server takes, a different one for each path', async () => {
    expect(keyOf('templates/haproxy.cfg.eta')).toBe('templates__haproxy.cfg.eta');
    const path = fc.stringMatching(/^[a-z_/\u00e4 .5f]{1,8}$/u);
    await fc.assert(
      fc.property(path, path, (one, other) => {
        expect(keyOf(one)).toMatch(/^[-._a-zA-Z0-9]+$/);
        if (one !== other) expect(keyOf(one)).not.toBe(keyOf(other));
      }),
    );
  });

  it('that would be too large is refused with the size, what follows and the largest files', () => {
    const files = [...options.files, { path: 'templates/huge.eta', text: randomBytes(1024 * 1024).toString('base64') }];
    const error = (() => {
      try {
        configMap(shipped, { ...options, files });
      } catch (thrown) {
        return thrown;
      }
    })();
    expect(error).toBeInstanceOf(ConfigTooLargeError);
    expect(String(error)).toMatch(
      /takes \d+ bytes .*, and a ConfigMap holds 1048576, .* refuse it; shorten .*: templates\/huge\.eta \(\d{7}\), /,
    );
  });

  it('has text while it fits, and is reviewed alike when it is compressed', () => {
    const padding = { path: 'padding.eta', text: ' '.repeat(1024 * 1024) };
    const [small] = configMap(shipped, { ...options, files: options.files.slice(0, 2) });
    const [large] = configMap(shipped, { ...options, files: [...options.files, padding] });
    expect(small).not.toHaveProperty('binaryData');
    expect(Object.keys(large.data)).toEqual(['rendergate.yaml']);
    const { parse } = mountedConfig(CONFIG_FOLDER, 'rendergate');
    expect(parse(large).modules).toEqual(shipped.modules);

    const damaged = { 'templates.json.br': large.binaryData['templates.json.br'].slice(0, 400) };
    expect(() => parse({ ...large, binaryData: damaged })).toThrow('because templates.json.br is damaged');
  });

  it('is read with a gzip file for each template, as release 0.5 wrote it', () => {
    const [document, ...templates] = options.files;
    const data = { 'rendergate.yaml': document.text };
    const binaryData = Object.fromEntries(
      templates.map(({ path, text }) => [keyOf(path), gzipSync(text).toString('base64')]),
    );
    const { parse } = mountedConfig(CONFIG_FOLDER, 'rendergate');
    expect(parse({ data, binaryData }).modules).toEqual(shipped.modules);

    const withFile = (bytes: Buffer) => () =>
      parse({ data, binaryData: { ...binaryData, [keyOf('proxy/lua.eta')]: bytes.toString('base64') } });
    expect(withFile(gzipSync('text').subarray(0, 12))).toThrow('is a truncated gzip file');
    expect(withFile(gzipSync(Buffer.alloc(17 * 1024 * 1024)))).toThrow('bytes after decompression');
  });

  it('may be exactly as large as the API server allows', () => {
    const files = [{ path: 'rendergate.yaml', text: 'x'.repeat(1024 * 1024) }];
    expect(configMap(shipped, { ...options, files })).toHaveLength(1);
  });

  it('rolls the replicas only for what the checker reads when it starts', () => {
    const annotationsOf = (config: RenderConfig): unknown =>
      deployment('rendergate', config).template.metadata.annotations;
    const digest = { 'linkerd.io/inject': 'disabled', 'rendergate.dev/check-digest': checkDigest(shipped) };
    expect(annotationsOf(shipped)).toEqual(digest);
    expect(annotationsOf({ ...shipped, components: [] })).toEqual(digest);
    expect(annotationsOf({ ...shipped, check: { ...shipped.check, timeoutMs: 1 } })).not.toEqual(digest);
  });

  it('has the files of bindings, and none for a projection', () => {
    const folder = scratch.folder('bindings');
    writeFileSync(join(folder, 'rendergate.yaml'), WITH_BINDINGS);
    writeFileSync(join(folder, 'which.json'), '{}');
    expect(configFiles(folder, loadConfig(folder)).map(({ path }) => path)).toEqual(['rendergate.yaml', 'which.json']);
  });
});
