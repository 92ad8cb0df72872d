import { describe, expect, it } from '@jest/globals';

import { type AdmissionRequest } from '../../src/admission/decode-review.js';
import { namespaceOf, printable, type ReviewedChange, scopeOf } from '../../src/admission/reviewed-change.js';
import { renderConfig, siteObject } from '../support/render-config.js';

const CONFIG = renderConfig();

function request(more: Partial<AdmissionRequest> = {}): AdmissionRequest {
  return {
    apiVersion: 'admission.k8s.io/v1',
    uid: '11111111-2222-3333-4444-555555555555',
    group: 'example.org',
    version: 'v1',
    kind: 'Site',
    resource: 'sites',
    subResource: '',
    namespace: 'shop',
    name: 'web',
    operation: 'CREATE',
    dryRun: false,
    object: siteObject('web', { line: 'one' }),
    oldObject: undefined,
    ...more,
  };
}

function changeOf(more: Partial<AdmissionRequest>): ReviewedChange {
  const scope = scopeOf(request(more), CONFIG);
  if (scope.kind !== 'change') throw new Error(JSON.stringify(scope));
  return scope.change;
}

function refusal(more: Partial<AdmissionRequest>): string {
  const scope = scopeOf(request(more), CONFIG);
  return scope.kind === 'refused' ? scope.message : JSON.stringify(scope);
}

describe('what a request asks for', () => {
  it('is a change of the object that it names', () => {
    expect(changeOf({})).toEqual({
      change: {
        alias: 'sites',
        namespace: 'shop',
        name: 'web',
        text: JSON.stringify(siteObject('web', { line: 'one' })),
      },
      label: 'sites shop/web',
      title: 'shop/web',
      objectUid: '',
      dryRun: false,
    });
  });

  it.each([
    ['connect', { operation: 'CONNECT' }],
    ['connect', { operation: 'CONNECT', subResource: 'exec' }],
    ['subresource', { subResource: 'status', operation: 'UPDATE' }],
  ] as const)('is nothing of ours (%s): %j', (reason, more) => {
    expect(scopeOf(request(more), CONFIG)).toEqual({ kind: 'outside', reason });
  });

  it.each([{ kind: 'Widget' }, { group: 'other.org' }, { kind: 'constructor' }])(
    'warns of the unknown kind %j',
    (more) => {
      expect(scopeOf(request(more), CONFIG)).toEqual({
        kind: 'outside',
        reason: 'out-of-scope',
        warning: expect.stringMatching(/^admitted without a check: .* does not review the kind \w+$/),
      });
    },
  );

  it('is nothing of ours where a watched resource is not reviewed', () => {
    const watchedResources = CONFIG.watchedResources.map((one) => ({ ...one, review: false }));
    expect(scopeOf(request(), renderConfig({ watchedResources }))).toMatchObject({
      kind: 'outside',
      reason: 'out-of-scope',
    });
  });

  describe('where only a part of the objects is watched', () => {
    const watchedResources = CONFIG.watchedResources.map((one) => ({
      ...one,
      labelSelector: 'edge',
      namespaces: ['shop'],
    }));
    const scope = (more: Partial<AdmissionRequest>): string => {
      const asked = scopeOf(request(more), renderConfig({ watchedResources }));
      if (asked.kind !== 'change') return asked.kind;
      return `${asked.change.exemption ?? 'write'} ${asked.change.change.text === undefined ? 'gone' : 'there'}`;
    };
    const inside = siteObject('web', {}, { labels: { edge: '' } });
    const outside = siteObject('web', {});

    it.each([
      ['CREATE', undefined, inside, 'write there'],
      ['CREATE', undefined, outside, 'outside'],
      ['UPDATE', inside, inside, 'write there'],
      ['UPDATE', outside, inside, 'write there'],
      ['UPDATE', inside, outside, 'deletion gone'],
      ['UPDATE', outside, outside, 'outside'],
      ['DELETE', inside, undefined, 'deletion gone'],
      ['DELETE', outside, undefined, 'outside'],
      ['DELETE', undefined, undefined, 'deletion gone'],
    ])('%s of %j to %j is %s', (operation, oldObject, object, expected) => {
      expect(scope({ operation, oldObject, object })).toBe(expected);
      expect(scope({ operation, oldObject, object, namespace: 'blog' })).toBe(
        oldObject === undefined && object === undefined ? 'deletion gone' : 'outside',
      );
    });
  });

  it('goes by group and kind, whatever the version', () => {
    expect(changeOf({ version: 'v1beta1' }).change.alias).toBe('sites');
  });

  it.each(['', 'RENAME', 'create', 'constructor', '\u001b[2J'])('is refused with the operation %j', (operation) => {
    expect(refusal({ operation })).toContain('CREATE, UPDATE, DELETE and CONNECT');
    expect(refusal({ operation })).not.toMatch(/[\u0000-\u001f]/);
  });

  it('is refused without an object, but for a deletion, which the old one or the name identifies', () => {
    expect(refusal({ object: undefined })).toContain('the object is missing');
    expect(refusal({ object: undefined, operation: 'UPDATE' })).toContain('the object is missing');
    const old = siteObject('old', {}, { uid: 'u-7' });
    expect(changeOf({ operation: 'DELETE', object: undefined, oldObject: old })).toMatchObject({
      change: { name: 'old', text: undefined },
      objectUid: 'u-7',
    });
    expect(changeOf({ operation: 'DELETE', object: undefined }).change).toMatchObject({ name: 'web', text: undefined });
    expect(refusal({ operation: 'DELETE', object: undefined, name: '' })).toContain('does not identify an object');
  });

  it('counts by the namespace of the request, and has it in the object', () => {
    const change = changeOf({ object: siteObject('web', {}, { namespace: 'elsewhere' }) });
    expect(change.label).toBe('sites shop/web');
    expect(JSON.parse(change.change.text ?? '')).toMatchObject({ metadata: { namespace: 'shop' } });
  });

  it('has no namespace for a cluster-scoped object, and for a Namespace, whose request carries its own name', () => {
    const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'blue' } };
    const zone = { group: '', kind: 'Namespace', namespace: 'blue', name: 'blue', object };
    expect(changeOf(zone)).toMatchObject({
      label: 'zones blue',
      title: 'blue',
      change: { namespace: '', name: 'blue' },
    });
    expect(JSON.parse(changeOf(zone).change.text ?? '')).toEqual(object);
    expect(namespaceOf(request(zone))).toBe('');
  });

  it('keeps two generated names apart by the uid of their calls', () => {
    const object = siteObject('', {}, { name: undefined, generateName: 'web-' });
    const [one, two] = ['aaaa-0000001', 'aaaa-0000002'].map((uid) => changeOf({ name: '', uid, object }).change.name);
    expect(one).toMatch(/^web-[a-z0-9]+$/);
    expect(one).not.toBe(two);
    expect(refusal({ name: '', object: siteObject('', {}) })).toContain('does not identify an object');
  });

  it('knows a dry run', () => {
    expect(changeOf({ dryRun: true }).dryRun).toBe(true);
  });

  it.each([
    [
      'a finalizer and its bookkeeping',
      { finalizers: [], resourceVersion: '2', managedFields: [{}], generation: 3 },
      true,
    ],
    ['owners and the time to go', { ownerReferences: [], deletionGracePeriodSeconds: 0 }, true],
    ['an annotation', { annotations: { a: 'c' } }, false],
    ['a label', { labels: { a: 'b' } }, false],
  ])('of a dying object is spared for %s: %j', (_, changed, dying) => {
    const metadata = { deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: ['x/y'], annotations: { a: 'b' } };
    const oldObject = siteObject('web', { line: 'one' }, metadata);
    const object = siteObject('web', { line: 'one' }, { ...metadata, ...changed });
    expect(changeOf({ operation: 'UPDATE', oldObject, object }).exemption).toBe(dying ? 'dying' : undefined);
    expect(changeOf({ operation: 'UPDATE', oldObject, object: { ...object, spec: {} } }).exemption).toBeUndefined();
    expect(changeOf({ operation: 'UPDATE', object }).exemption).toBeUndefined();
  });

  it.each([null, 'text', [], 7])('survives metadata that are %j', (metadata) => {
    const change = changeOf({ object: { ...siteObject('web', {}), metadata } });
    expect(JSON.parse(change.change.text ?? '')).toMatchObject({ metadata: { name: 'web', namespace: 'shop' } });
  });

  it('keeps keys called __proto__ and constructor', () => {
    const object = JSON.parse('{"__proto__":{"a":1},"metadata":{"__proto__":{"name":"x"},"constructor":2}}') as object;
    const { text } = changeOf({ object: object as Record<string, unknown> }).change;
    expect(text).toContain('"__proto__":{"a":1}');
    expect(text).toContain('"constructor":2');
    expect(text).toContain('"name":"web"');
  });

  it('is shown in printable words of a bounded length', () => {
    expect(printable('a\u001b[2J\nü')).toBe('a?[2J??');
    expect(printable('x'.repeat(1_000)).length).toBe(60);
  });
});
