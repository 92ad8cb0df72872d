import { relative } from 'node:path';

import { afterAll, describe, expect, it } from '@jest/globals';
import { load } from 'js-yaml';

import { type Input, readInput } from '../../src/input/read-input.js';
import { Summary } from '../../src/input/summary.js';
import { fieldErrors, typeError } from '../../src/input/validate.js';
import { makeScratch } from '../support/scratch.js';
import { INGRESS, SOPS_SECRET, writeTree } from './repository.js';

const scratch = makeScratch('rg-input-');
afterAll(() => scratch.remove());

const SITE = { apiVersion: 'example.org/v1', kind: 'Site' };
const watched = [
  { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress' },
  ...['Service', 'Secret', 'Pod'].map((kind) => ({ apiVersion: 'v1', kind })),
  SITE,
];
const JSON_INGRESS = JSON.stringify(load(INGRESS));
let trees = 0;

function read(files: Readonly<Record<string, string | Buffer>>): Input & { root: string } {
  const root = writeTree(scratch.folder(`tree-${trees++}`), files);
  return { ...readInput(root, { flag: '-f', watched, namespace: undefined }), root };
}

function errorsOf(text: string): readonly string[] {
  const { objects, root } = read({ 'a.yaml': text });
  expect(objects).toHaveLength(1);
  return objects
    .flatMap((object) => typeError(object, watched) ?? fieldErrors(object))
    .map((error) => error.slice(root.length + 1));
}

function object(apiVersion: string, kind: string, rest = ''): string {
  return `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: { name: a }\n${rest}\n`;
}

describe('reading', () => {
  it.each<[string, string | Buffer]>([
    ['UTF-16LE', Buffer.from(`\ufeff${INGRESS}---\n${INGRESS}`, 'utf16le')],
    ['UTF-16BE', Buffer.from(`\ufeff${INGRESS}---\n${INGRESS}`, 'utf16le').swap16()],
    ['CR line endings', `${INGRESS}---\n${INGRESS}`.replaceAll('\n', '\r')],
    ['joined files with byte order marks', `\ufeff${INGRESS}---\r\n\ufeff${INGRESS}`],
    ['a comment in Windows-1252', Buffer.from(`# f\xfcr alle\n${INGRESS}---\n${INGRESS}`, 'latin1')],
    ['a repeated key', `${INGRESS.replace('spec:', 'spec: { rules: [] }\nspec:')}---\n${INGRESS}`],
    ['concatenated JSON', JSON_INGRESS + JSON_INGRESS],
    ['JSON lines', `${JSON_INGRESS}\n${JSON_INGRESS}\n`],
    ['unencrypted documents of a SOPS file', `${INGRESS}sops: { mac: "ENC[x]" }\n---\n${SOPS_SECRET}---\n${INGRESS}`],
  ])('accepts %s', (_, content) => {
    expect(read({ 'a.yaml': content }).objects.map(({ text }) => text)).toEqual([JSON_INGRESS, JSON_INGRESS]);
  });

  it.each([
    ['a missing separator between objects of one kind', INGRESS + INGRESS],
    ['a missing document separator', INGRESS + object('v1', 'ConfigMap')],
    ['a stray document separator', INGRESS.replace('spec:', '---\nspec:')],
    ['a missing kind', INGRESS.replace('kind:', 'knd:')],
    ['a JSON array of objects', `[${JSON_INGRESS}]`],
    ['a truncated JSON stream', JSON_INGRESS + JSON_INGRESS.slice(0, 90)],
    ['a template outside a chart', `{{- if .x }}\n${INGRESS}`],
    ['UTF-16 without a byte order mark', Buffer.from(INGRESS, 'utf16le').toString()],
  ])('reports %s as unreadable', (_, text) => {
    expect(read({ 'a.yaml': text })).toMatchObject({ objects: [], skipped: [{ gap: 'unreadable' }] });
  });

  it('names a non-breaking space', () => {
    const { errors } = read({ 'a.yaml': INGRESS.replace('kind: ', 'kind:\u00a0') });
    expect(errors).toEqual([expect.stringContaining('a.yaml:2: has a non-breaking space')]);
  });

  it('classifies the files of a repository', () => {
    const { objects, skipped, root } = read({
      'base/all.yaml': `${object('apps/v1', 'Deployment', 'spec: {}\nspec: {}')}---\n${INGRESS}`,
      'base/tls.yaml': SOPS_SECRET,
      'base/tls2.yaml': SOPS_SECRET.replace('Secret', 'ENC[x]'),
      'base/tls3.yaml': `${SOPS_SECRET.replace('Secret', 'ENC[x]')}spec: {}\n`,
      'chart/templates/ingress2.yaml': '{{ include "common.ingress" . }}\n',
      'chart/Chart.yaml': 'apiVersion: v2\nname: web\n',
      'chart/templates/ingress.yaml': `{{- if .Values.enabled }}\n${INGRESS}{{- end }}\n`,
      'chart/values.yaml': 'kind: DaemonSet\n',
      'ci/jobs.yml': 'test:\n  script: !reference [.setup, script]\n',
      'ci/kind.yaml': 'apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\n',
      'prod/host.yaml': INGRESS,
      'prod/kustomization.yaml': 'resources: [../base]\npatches: [{ path: host.yaml }]\n',
    });
    expect(objects.map(({ kind }) => kind)).toEqual(['Deployment', 'Ingress', 'Cluster']);
    const { unbuilt, files } = Object.groupBy(skipped, ({ reason }) =>
      /^not evaluated/.test(reason) ? 'unbuilt' : 'files',
    );
    expect(unbuilt.map(({ gap }) => gap)).toEqual(['omitted', 'omitted', 'omitted']);
    expect(files.map(({ subject, reason, gap }) => [relative(root, subject), reason, gap])).toEqual([
      ['base/tls.yaml', 'encrypted with SOPS', undefined],
      ['base/tls2.yaml', 'encrypted with SOPS', undefined],
      ['base/tls3.yaml', 'encrypted with SOPS', 'omitted'],
      ['chart/Chart.yaml', 'not a Kubernetes manifest', undefined],
      ['chart/templates/ingress.yaml', 'Helm template', 'omitted'],
      ['chart/templates/ingress2.yaml', 'Helm template', 'omitted'],
      ['chart/values.yaml', 'not a Kubernetes manifest', undefined],
      ['ci/jobs.yml', 'not a Kubernetes manifest', undefined],
      ['prod/host.yaml', 'Kustomize input', 'omitted'],
      ['prod/kustomization.yaml', 'Kustomize input', undefined],
    ]);
  });
});

describe('validation', () => {
  it.each([
    ['host:', 'hosts:', /^a.yaml:10: Ingress web: spec.rules\[0\].hosts: unknown field; did you mean "host"\?$/],
    ['annotations:', 'annotation:', /:5: .*did you mean "annotations"/],
    ['ingressClassName', 'ingressClassname', /:8: .*did you mean "ingressClassName"/],
    ['kind: Ingress', 'kind: ingress', /:2: .*did you mean "Ingress"/],
    ['kind: Ingress', 'kind: Ingres', /:2: .*did you mean "Ingress"/],
    ['kind: Ingress', 'kind: Ｉｎｇｒｅｓｓ', /:2: .*did you mean "Ingress"/],
    ['/v1', '/v1beta1', /:1: .*use networking.k8s.io\/v1$/],
    ['networking.k8s.io/v1', 'extensions/v1beta1', /:1: .*use networking.k8s.io\/v1$/],
    ['k8s.io', 'k8.io', /:1: .*use networking.k8s.io\/v1$/],
    ['name: web', 'name: Web_1', /:4: .*metadata.name: must have at most 253 lowercase/],
    ['"false"', 'true', /:6: .*ssl-redirect: must be a string, not a boolean; put the value in quotes/],
    ['"false"', 'off', /:6: .*put the value in quotes/],
    ['ssl-redirect', 'ssl redirect', /:6: .*is not a valid key/],
    ['Prefix', 'prefix', /:14: .*did you mean "Prefix"/],
    ['pathType: Prefix', '', /:13: .*pathType: is required/],
    ['80', '"80"', /:16: .*number: must be a number, not a string/],
    ['80', '80, name: http', /:16: .*exactly one of name and number/],
  ])('reports %j written as %j', (right, wrong, message) => {
    expect(errorsOf(INGRESS.replace(right, wrong))).toEqual([expect.stringMatching(message)]);
  });

  it.each([
    [
      'an Ingress as kubectl prints it',
      `${INGRESS.replace('  name: web', '  name: web\n  creationTimestamp: null')}status: { loadBalancer: {} }`,
    ],
    [
      'numeric quantities',
      object('v1', 'Pod', 'spec: { containers: [{ name: a, resources: { limits: { cpu: 1 } } }] }'),
    ],
    ['wrapped base64', object('v1', 'Secret', 'data: { a: "AAAA\\nAAAA\\n" }')],
    ['a built-in kind with a similar name', object('v1', 'Node')],
    ['the same kind in another group', object('serving.knative.dev/v1', 'Service', 'spec: { template: {} }')],
  ])('accepts %s', (_, text) => {
    expect(errorsOf(text)).toEqual([]);
  });

  it('does not print the values of a Secret', () => {
    expect(errorsOf(object('v1', 'Secret', 'data: { a: hunter-2 }\nstringData: { b: 1234 }'))).toEqual([
      'a.yaml:4: Secret a: data.a: must be base64-encoded',
      'a.yaml:5: Secret a: stringData.b: must be a string, not a number; put the value in quotes',
    ]);
  });

  it('validates only the metadata of a custom resource, and says so', () => {
    const text = object(SITE.apiVersion, SITE.kind, 'spec: { any: 1 }').replace('name: a', 'name: a, label: {}');
    expect(errorsOf(text)).toEqual(['a.yaml:3: Site a: metadata.label: unknown field; did you mean "labels"?']);
    const summary = new Summary('Review', 'judged');
    summary.count(SITE, 'allowed');
    expect(summary.lines()).toContain('  no schema for Site: fields outside metadata were not validated');
  });
});
