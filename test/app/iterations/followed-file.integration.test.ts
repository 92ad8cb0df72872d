import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { LogLine } from '../../support/log-lines.js';
import { ingress } from '../../support/objects.js';
import { makeScratch, type Scratch } from '../../support/scratch.js';
import { type ServeProcess, startServe } from '../../support/server.js';
import { until } from '../../support/until.js';
import { manifests } from '../../cli/run-cli.js';

const DOCUMENT = `apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
metadata: { name: small }
spec:
  watchedResources:
    ingresses: { apiVersion: networking.k8s.io/v1, kind: Ingress, resource: ingresses, review: true }
  components:
    lines: { sources: [ingresses], group: lines, kind: text, templateFile: templates/line.eta }
  outputs:
    haproxy.cfg: { kind: text, template: "<%~ group('lines') %>" }
  check: { command: ["true"] }
`;
const LINE = 'templates/line.eta';
const GOOD = '<%= item.metadata.name %>\n';
const NOT_TAKEN = 'the RenderConfig was not activated';

let scratch: Scratch;
let server: ServeProcess;

beforeEach(() => {
  scratch = makeScratch('rg-file-');
});

afterEach(async () => {
  await server.stop();
  scratch.remove();
});

/** Writes the files of a configuration into a folder, and gives its path. */
function configuration(name: string, line = GOOD): string {
  const folder = scratch.folder(name);
  mkdirSync(join(folder, 'templates'));
  writeFileSync(join(folder, 'rendergate.yaml'), DOCUMENT);
  writeFileSync(join(folder, LINE), line);
  return folder;
}

async function serve(config: string, env = {}): Promise<void> {
  const resources = manifests(join(scratch.path, 'manifests'), [ingress('shop', 'web', {})]);
  server = await startServe({ config, resources, env, output: join(scratch.path, 'out') });
  await server.published();
}

const published = (): string => readFileSync(join(server.current, 'haproxy.cfg'), 'utf8');
const ready = async (): Promise<string> => (await server.get('/readyz?verbose')).text;
const notTaken = (): readonly LogLine[] => server.log.lines.filter(({ msg }) => msg === NOT_TAKEN);

describe('a configuration of files that changes', () => {
  it('comes into use, whichever of its files it is', async () => {
    const folder = configuration('config');
    await serve(folder);
    writeFileSync(join(folder, LINE), `new ${GOOD}`);
    await until(() => published() === 'new web\n');
    expect(await ready()).toContain('[+]render-config ok: generation 2');
    writeFileSync(join(folder, 'other.eta'), `other ${GOOD}`);
    writeFileSync(join(folder, 'rendergate.yaml'), DOCUMENT.replace(LINE, 'other.eta'));
    await until(() => published() === 'other web\n');
    writeFileSync(join(folder, 'other.eta'), `another ${GOOD}`);
    await until(() => published() === 'another web\n');
    expect(notTaken()).toEqual([]);
    expect(await server.stop('SIGTERM')).toBe(0);
  });

  it('is not rejected while its first render is only slow', async () => {
    const folder = configuration('config');
    await serve(folder);
    const slow = `{ sources: [ingresses], group: lines, kind: text, templateFile: slow.eta }\n  render: { timeout: 100ms }`;
    writeFileSync(join(folder, 'slow.eta'), `<% for (let at = 0; at < 4e9; at++); %>slow ${GOOD}`);
    writeFileSync(join(folder, 'rendergate.yaml'), DOCUMENT.replace(/\{ sources.*/, slow));
    await server.log.wait(({ msg }) => msg === 'the RenderConfig is not active yet');
    await until(() => published() === 'slow web\n', 60_000);
    expect(notTaken()).toEqual([]);
  }, 90_000);

  it('is not rejected while its first check is only slow', async () => {
    const folder = configuration('config');
    await serve(folder);
    const slow = 'check: { command: [sh, -c, sleep 3] }\n  render: { timeout: 100ms }';
    writeFileSync(join(folder, 'rendergate.yaml'), DOCUMENT.replace(/check: .*/, slow));
    const told = await server.log.wait(({ problem }) => problem === 'its first check is still running');
    expect(told).toMatchObject({ msg: 'the RenderConfig is not active yet', fix: expect.stringMatching(/^wait/) });
    await until(async () => (await ready()).includes('[+]render-config ok: generation 2'), 60_000);
    expect(notTaken()).toEqual([]);
  }, 90_000);

  it('comes into use when only a module has changed', async () => {
    const folder = configuration('config', `<% import { word } from 'words'; %><%= word %> ${GOOD}`);
    writeFileSync(join(folder, 'rendergate.yaml'), `${DOCUMENT}  modules: { words: { file: words.js } }\n`);
    writeFileSync(join(folder, 'words.js'), "export const word = 'old';");
    await serve(folder);
    expect(published()).toBe('old web\n');
    writeFileSync(join(folder, 'words.js'), "export const word = 'new';");
    await until(() => published() === 'new web\n');
  });

  it('is followed where it is mounted, by the swap of a link', async () => {
    const mount = scratch.folder('mount');
    const swapTo = (folder: string): void => {
      symlinkSync(folder, join(mount, '..data_tmp'));
      renameSync(join(mount, '..data_tmp'), join(mount, '..data'));
    };
    swapTo(configuration('mount/..1'));
    symlinkSync('..data/rendergate.yaml', join(mount, 'rendergate.yaml'));
    symlinkSync('..data/templates', join(mount, 'templates'));
    await serve(mount);
    for (const at of [2, 3]) {
      swapTo(configuration(`mount/..${at}`, `${at} ${GOOD}`));
      rmSync(join(mount, `..${at - 1}`), { recursive: true });
      await until(() => published() === `${at} web\n`);
    }
  });

  it('changes nothing while it has a mistake or is away, which is told once', async () => {
    const folder = configuration('config');
    await serve(folder);
    writeFileSync(join(folder, LINE), 'good\n<% if ( { %>\n');
    const told = await server.log.wait(({ msg }) => msg === NOT_TAKEN);
    expect(told).toMatchObject({
      problem: expect.stringMatching(/^\/.*\/templates\/line\.eta:2:\d+: spec\.components\.lines\.templateFile: /),
      effect: 'generation 1 stays in use',
      fix: 'correct the RenderConfig',
    });
    expect(await ready()).toMatch(
      /\[\+\]render-config ok: generation 1 is in use; generation 2: \/.*line\.eta:2:\d+: .*does not compile/,
    );
    rmSync(join(folder, 'rendergate.yaml'));
    await until(async () => (await ready()).includes('rendergate.yaml:1:1: the RenderConfig is not there'));
    expect(published()).toBe('web\n');
    writeFileSync(join(folder, LINE), GOOD);
    writeFileSync(join(folder, 'rendergate.yaml'), DOCUMENT);
    await until(async () => (await ready()).includes('[+]render-config ok: generation 1\n'));
    expect(notTaken()).toHaveLength(2);
    expect(server.log.lines.filter(({ msg }) => msg === 'published')).toHaveLength(1);
  });

  it('is refused where an object would not be served any more', async () => {
    const folder = configuration('config');
    await serve(folder);
    writeFileSync(join(folder, LINE), `<% fail('metadata.name', 'no good') %>${GOOD}`);
    const { problem } = await server.log.wait(({ msg }) => msg === NOT_TAKEN);
    expect(problem).toMatch(
      /^1 object would not be served any more: ingresses shop\/web; .*\ningresses shop\/web: .*no good/,
    );
    expect(await ready()).toContain('generation 1 is in use; generation 2: 1 object would not be served any more');
    expect(published()).toBe('web\n');
    // What no file says any more is not tried again, and once it is said again it is.
    rmSync(join(folder, 'rendergate.yaml'));
    await until(async () => (await ready()).includes('the RenderConfig is not there'));
    rmSync(join(scratch.path, 'manifests', '0.json'));
    await until(() => published() === '');
    expect(await ready()).toContain('generation 1 is in use; generation 3');
    writeFileSync(join(folder, 'rendergate.yaml'), DOCUMENT);
    await until(async () => (await ready()).includes('[+]render-config ok: generation 2\n'));
  });
});

describe('a configuration of files that stays the same', () => {
  it('is parsed once, because the server answers no review during a parse', async () => {
    const folder = configuration('config');
    const coverage = scratch.folder('coverage');
    await serve(folder, { NODE_V8_COVERAGE: coverage });
    writeFileSync(join(folder, 'unrelated.txt'), 'makes the server look at its files');
    await setTimeout(500);
    await ready();
    await server.stop('SIGTERM');
    const functions = readdirSync(coverage)
      .filter((name) => name.startsWith(`coverage-${server.pid}-`) && name.endsWith('-0.json'))
      .flatMap((name) => JSON.parse(readFileSync(join(coverage, name), 'utf8')).result)
      .flatMap((script) => script.functions);
    const calls = functions.filter(({ functionName }) => functionName === 'parseConfig');
    expect(calls.map(({ ranges }) => ranges[0].count)).toEqual([1]);
  });
});

describe('a first configuration of files that does not come into use', () => {
  it('can be mended', async () => {
    const folder = configuration('config');
    writeFileSync(join(folder, 'rendergate.yaml'), DOCUMENT.replace('["true"]', '["false"]'));
    const output = join(scratch.path, 'out');
    server = await startServe({ config: folder, resources: manifests(join(scratch.path, 'manifests'), []), output });
    await server.log.wait(({ msg }) => msg === NOT_TAKEN);
    expect((await server.get('/readyz')).status).toBe(500);
    writeFileSync(join(folder, 'rendergate.yaml'), DOCUMENT);
    await server.published();
  });
});
