import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import { copyConfig } from '../cases/config-copy.js';
import { manifests, rendergate } from '../cli/run-cli.js';
import { makeScratch } from '../support/scratch.js';
import { loadConfig } from '../../src/config/load-config.js';
import type { RenderHost } from '../../src/render/host/render-host.js';
import type { ReviewRender } from '../../src/render/protocol/messages.js';
import { renderReview, rootedHost } from '../support/rooted-host.js';
import { ANNOTATION_ROWS, ANNOTATIONS_PAGE, annotationsPage } from '../../scripts/generate/annotations-page.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { stored as changeOf } from './cluster.js';

const scratch = makeScratch('rg-annotations-');

const config = copyConfig(scratch.folder('config'), { features: ['config-backend'] }).path;
const annotated = (name: string, annotations: Record<string, string>): object =>
  ingress('shop', name, { rules: [rule(`${name}.example.com`, ['Prefix', '/', 'web'])] }, annotations);

it('docs/reference/annotations.md is current (else: npm run manifests)', () => {
  expect(readFileSync(ANNOTATIONS_PAGE, 'utf8')).toBe(annotationsPage());
});

it('every example changes its backend or gets a warning, and passes haproxy -c alone and with the others', async () => {
  const examples = ANNOTATION_ROWS.map(({ name, example }) => [name, example] as const);
  const ingresses = [
    annotated('none', {}),
    // A canary has no backend, and a backend whose Secret is missing has no servers.
    annotated('all', Object.fromEntries(examples.filter(([name]) => !/^(canary|proxy-ssl|auth-tls)/.test(name)))),
    ...examples.map(([name, example]) => annotated(name, { [name]: example })),
  ];
  const resources = manifests(scratch.folder('resources'), [
    ingressClass,
    ...service('shop', 'web', 8080),
    ...ingresses,
  ]);
  const output = scratch.folder('output');
  const { code, stderr } = await rendergate(['render', '--config', config, '--resources', resources, '-o', output]);
  expect({ code, stderr }).toMatchObject({ code: 0 });
  const sections = readFileSync(`${output}/haproxy.cfg`, 'utf8').split(/^backend /m);
  const paths = readFileSync(`${output}/paths.map`, 'utf8');
  const sectionOf = (own: string): string => new RegExp(` ${own}@(\\S+)`).exec(paths)?.[1] ?? own;
  const backendOf = (name: string): string | undefined =>
    sections
      .find((text) => text.split(/\s/)[0] === sectionOf(`shop_${name}_web_80`))
      ?.replace(/\S+/, '')
      .replace(/# (Ingress|Shared) .*\n/, '')
      .trim();
  const silent = examples
    .map(([name]) => name)
    .filter((name) => backendOf(name) === backendOf('none') && !stderr.includes(`shop/${name}: `));
  // The first turns off a setting that is not made here, and 16k fits the buffers. The others change the maps instead.
  expect(silent).toEqual([
    'enable-global-auth',
    'from-to-www-redirect',
    'proxy-buffer-size',
    'ssl-passthrough',
    'use-regex',
  ]);
  expect(backendOf('all')).toContain('server 127.0.0.1:8080');
});

describe('an invalid value', () => {
  let host: RenderHost;
  beforeAll(async () => {
    host = await rootedHost(loadConfig(config), [changeOf(ingressClass)]);
  });
  afterAll(() => host.close());

  function review(name: string, value: string): Promise<ReviewRender> {
    const text = JSON.stringify(annotated('web', { [name]: value }));
    return renderReview(host, { alias: 'ingresses', namespace: 'shop', name: 'web', text });
  }

  it.each([
    ...ANNOTATION_ROWS.map(({ name }) => [name, 'a\u0007b', 'control character', '']),
    ['allow-source-range', ',', 'no addresses', '192.0.2.0/24'],
    ['allow-source-range', '10.0.0.0/8, example.com', 'invalid IP address', '192.0.2.0/24'],
    ['backend-protocol', 'grpc', 'not a supported value', 'https'],
    ['body-size-max', '10MB', 'not a valid size', '10m'],
    ['body-size-max', '999999999999g', 'too large', '10m'],
    ['config-backend', 'retries 1\nserver a b', 'line 2', 'remove'],
    ['cors-allow-origin', ' ', 'is empty', 'remove the annotation'],
    ['load-balance', 'hdr', 'not a supported algorithm', 'leastconn'],
    ['load-balance', 'hdr()', 'not a supported algorithm', 'leastconn'],
    ['load-balance', 'random(10)', 'number of draws', 'random(2)'],
    ['load-balance', 'hash path,map(x)', 'map', 'remove'],
    ['path-rewrite', 'a b c', 'more than two words', '%20'],
    ['path-rewrite', '(.*) /$1', '$1', 'write \\1, or %24 for a dollar sign'],
    ['path-rewrite', '/a\\x0a', 'backslash', '%5C'],
    ['path-rewrite', '(*UTF)a /', 'verb', 'remove'],
    ['path-rewrite', '((a){3}){1,7} /', '21 times', '* or +'],
    ['path-rewrite', `${'a'.repeat(201)} /`, '201 characters', 'shorten'],
    ['rate-limit-rps', '0', 'allowed range', '50'],
    ['ssl-redirect', 'yes', 'not a supported value', 'true'],
    ['timeout-server', '5%', 'percent sign', '90s'],
  ])(
    'of %s (%j) is denied with the value, the expected form and a fix',
    async (name = '', value = '', reason = '', fix = '') => {
      const fault = {
        field: `metadata.annotations["rendergate.dev/${name}"]`,
        text: expect.stringContaining(reason),
        value: expect.any(String),
        expected: expect.any(String),
        fix: expect.stringContaining(fix),
      };
      expect(await review(name, value)).toMatchObject({ faults: [fault] });
    },
  );

  it('is a different fault from another invalid value', async () => {
    const renders = [await review('ssl-redirect', 'yes'), await review('ssl-redirect', 'no')];
    const ids = renders.flatMap((render) => (render.kind === 'fault' ? render.faults.map(({ id }) => id) : []));
    expect(new Set(ids).size).toBe(2);
  });
});
