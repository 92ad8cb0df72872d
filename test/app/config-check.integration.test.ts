import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import pino from 'pino';
import { packArchive } from '../../src/config/code/archive.js';
import { reviewConfig, reviewMounted } from '../../src/admission/config-review.js';
import type { AdmissionRequest } from '../../src/admission/decode-review.js';
import type { ReviewResult } from '../../src/admission/verdict.js';
import { Webhook } from '../../src/admission/webhook.js';
import { configCheck } from '../../src/app/config-check.js';
import { parseCheckedObject } from '../../src/app/load.js';
import { mountedConfig } from '../../src/app/mounted-config.js';
import { rendergate, withoutHaproxy } from '../cli/run-cli.js';
import { makeScratch } from '../support/scratch.js';

const scratch = makeScratch('rg-config-check-');
afterAll(() => scratch.remove());

const BAD = { extraContext: { defaults: { 'timeout server': '5 parsecs', retries: 2 } } };
const NAMED = '(see extraContext.defaults["timeout server"])';
const NEW_TEMPLATE = { outputs: { 'own.txt': { kind: 'text', template: '<%= extraContext.no.such %>' } } };

const document = (spec: object, annotations = {}): Record<string, unknown> => ({
  apiVersion: 'rendergate.dev/v1alpha1',
  kind: 'RenderConfig',
  metadata: { name: 'main', annotations },
  spec: { extends: 'shipped', ...spec },
});

async function review(kind: string, object: object, oldObject?: object): Promise<ReviewResult> {
  const request = { kind, namespace: 'gate', name: 'main', operation: 'UPDATE', object, oldObject } as AdmissionRequest;
  const options = {
    parse: parseCheckedObject,
    followed: { namespace: 'gate', name: 'main' },
    mounted: mountedConfig('/etc/rendergate', 'gate'),
    check: configCheck({ inUse: () => undefined, trustsCallers: false, log: pino({ level: 'silent' }) }),
  };
  const call = { timeout: '30s', receivedAt: performance.now(), signal: new AbortController().signal };
  return (kind === 'ConfigMap' ? reviewMounted : reviewConfig)(request, options, call);
}

const deniedWith = (text: string) => ({ verdict: { kind: 'denied', message: expect.stringContaining(text) } });
const allowedWith = (...texts: string[]) => ({
  verdict: { kind: 'allowed' },
  warnings: texts.map((text) => expect.stringContaining(text)),
});

describe('the review of a RenderConfig runs the checker', () => {
  it.each<[string, object, object]>([
    ['a good one', {}, allowedWith()],
    ['a refused setting', BAD, deniedWith(NAMED)],
    ['a time with a space', BAD, deniedWith('; use a whole number with one of the units')],
    [
      'too long a time',
      { extraContext: { defaults: { 'timeout server': '99999d' } } },
      deniedWith('; use at most 2147483647ms'),
    ],
    ["no unknown caller's template", NEW_TEMPLATE, allowedWith('it has new templates')],
    ['a line that loads code', { extraContext: { global: { 'lua-load': 'x.lua' } } }, allowedWith("'lua-load'")],
  ])('on %s', async (_name, spec, expected) => {
    expect(await review('RenderConfig', document(spec))).toMatchObject(expected);
  });

  it('but never the command that the object names', async () => {
    const marker = join(scratch.path, 'ran');
    const reviewResult = await review('RenderConfig', document({ check: { command: ['touch', marker] } }));
    expect(reviewResult).toMatchObject(allowedWith('it changes check.command'));
    expect(existsSync(marker)).toBe(false);
  });

  it('unless it is told not to, or the spec is unchanged', async () => {
    const skipped = document(BAD, { 'rendergate.dev/skip-check': 'true' });
    expect(await review('RenderConfig', skipped)).toMatchObject(allowedWith());
    expect(await review('RenderConfig', document(BAD), document(BAD))).toMatchObject(allowedWith());
  });
});

describe('a busy server, whose webhook fails open,', () => {
  function openServer() {
    const webhook = new Webhook({
      parse: parseCheckedObject,
      followed: { namespace: 'gate', name: 'main' },
      check: configCheck({ inUse: () => undefined, trustsCallers: false, log: pino({ level: 'silent' }) }),
      failsOpen: () => true,
      admissionInUse: () => undefined,
      whyNone: () => '',
      onReview: () => undefined,
    });
    return async (object: object, waitedMs = 0): Promise<object> => {
      const kind = { group: 'rendergate.dev', version: 'v1alpha1', kind: 'RenderConfig' };
      const request = { uid: 'u', kind, namespace: 'gate', name: 'main', operation: 'UPDATE', object };
      const body = JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request });
      const receivedAt = performance.now() - waitedMs;
      const reply = await webhook.handle({ body, timeout: '30s', receivedAt, signal: new AbortController().signal });
      return JSON.parse(reply.body).response;
    };
  }
  const retry = (cause: string) => ({
    allowed: false,
    status: { code: 503, message: expect.stringContaining(cause), details: { retryAfterSeconds: 1 } },
  });

  it('asks for a retry while it checks another configuration, and then gives its verdict', async () => {
    const post = openServer();

    const answers = await Promise.all([post(document({})), post(document(BAD))]);

    expect(answers).toMatchObject([{ allowed: true }, retry('another configuration is being checked')]);
    expect(await post(document(BAD))).toMatchObject({ status: { message: expect.stringContaining(NAMED) } });
  });

  it('asks for a retry if the time of the review is used up, and goes on checking for that retry', async () => {
    const post = openServer();

    expect(await post(document(BAD), 30_000)).toMatchObject(retry('could not be checked in time'));
    expect(await post(document({}))).toMatchObject(retry('another configuration is being checked'));
    expect(await post(document(BAD, { 'rendergate.dev/skip-check': 'true' }), 30_000)).toMatchObject({ allowed: true });
    expect(await post(document(BAD))).toMatchObject({ status: { message: expect.stringContaining(NAMED) } });
  });
});

describe("the review of an install's ConfigMap", () => {
  const configMap = (spec: object, image = 'one'): object => ({
    metadata: { annotations: { 'rendergate.dev/image': image } },
    data: { 'rendergate.yaml': JSON.stringify(document(spec)) },
  });

  it.each<[string, object, object]>([
    ['denies a refused setting', configMap(BAD), deniedWith(NAMED)],
    ['denies an unknown field', configMap({ chek: {} }), deniedWith('did you mean "check"')],
    ['only warns if the image changes too', configMap(BAD, 'two'), allowedWith(NAMED)],
    ['runs no new template for an unknown caller', configMap(NEW_TEMPLATE), allowedWith('it has new templates')],
  ])('%s', async (_name, object, expected) => {
    expect(await review('ConfigMap', object, configMap({}))).toMatchObject(expected);
  });

  it('reviews a change to nothing but its archive', async () => {
    const stored = configMap({ snippets: { 'extra-global': { templateFile: 'global.eta' } } });
    const withTemplate = (text: string) => ({
      ...stored,
      binaryData: { 'templates.json.br': packArchive([['global.eta', text]]).toString('base64') },
    });
    expect(await review('ConfigMap', withTemplate('<% if ( %>'), withTemplate(''))).toMatchObject(
      deniedWith('the template does not compile'),
    );
  });
});

describe('the commands that check a configuration', () => {
  const manifests = ['manifests', '--image', 'example.com/gate:1', '--values', '-'];
  const input = JSON.stringify(BAD);

  it('manifests prints nothing for a refused setting, and names it', async () => {
    expect(await rendergate(manifests, { input })).toMatchObject({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining(NAMED),
    });
  });

  it.each(['--no-check', '--uninstall'])('manifests %s does not check', async (flag) => {
    expect(await rendergate([...manifests, flag], { input })).toMatchObject({ code: 0, stderr: '' });
  });

  it('manifests warns if HAProxy is missing', async () => {
    const { code, stderr } = await rendergate(manifests, { input, env: withoutHaproxy() });
    expect([code, stderr]).toEqual([0, expect.stringMatching(/^warning: HAProxy has not checked the configuration: /)]);
  });

  it('config --check and review name a refused setting', async () => {
    const file = join(scratch.path, 'bad.json');
    writeFileSync(file, JSON.stringify(document(BAD)));
    expect(await rendergate(['config', '--check', '--config', file])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(NAMED),
    });
    const reviewed = await rendergate(['review', '--resources', scratch.folder('none'), '-f', file]);
    expect([reviewed.code, reviewed.stdout + reviewed.stderr]).toEqual([1, expect.stringContaining(NAMED)]);
  });
});
