import { describe, expect, it } from '@jest/globals';
import {
  type Narrowing,
  onlyName,
  parseFieldSelector,
  parseLabelSelector,
  selectionOf,
} from '../../src/config/resources/selection.js';

const OBJECT = {
  metadata: { name: 'web', namespace: 'shop', labels: { app: 'web', tier: 'a', empty: '' } },
  type: 'kubernetes.io/tls',
  spec: { replicas: 2, paused: false },
};

const selects = (narrowing: Narrowing, object: Readonly<Record<string, unknown>> = OBJECT): boolean | undefined =>
  selectionOf(narrowing)?.(object, 'shop');

describe('a label selector', () => {
  it.each([
    ['app=web', true],
    ['app==web', true],
    ['app != web', false],
    ['missing!=web', true],
    ['app', true],
    ['!app', false],
    ['!missing', true],
    ['empty=', true],
    ['missing=', false],
    ['tier in (a, b)', true],
    ['tier in (b)', false],
    ['tier notin (a,b)', false],
    ['missing notin (a,b)', true],
    ['app=web,tier in (a,b),!canary', true],
    ['app=web,tier in (b,c),!canary', false],
    ['constructor', false],
    ['empty in ()', true],
  ])('%s: %s', (labelSelector, expected) => {
    expect(selects({ labelSelector })).toBe(expected);
  });

  it.each(['', 'app=a b', 'app>1', 'a,,b', 'app in (a', '=web', '-a', '__proto__=1'])('refuses %j', (text) => {
    expect(() => parseLabelSelector(text)).toThrow('is not a label selector');
  });

  it('meets objects without labels, or with odd ones', () => {
    for (const metadata of [undefined, null, {}, { labels: null }, { labels: { app: 7 } }]) {
      expect(selects({ labelSelector: 'app=web' }, { metadata })).toBe(false);
      expect(selects({ labelSelector: 'app!=web' }, { metadata })).toBe(true);
    }
  });
});

describe('a field selector', () => {
  it.each([
    ['metadata.name=web', true],
    ['metadata.name!=web', false],
    ['type=kubernetes.io/tls,metadata.namespace=shop', true],
    ['type==Opaque', false],
    ['spec.nodeName=', true],
    ['spec.nodeName!=', false],
    ['spec.replicas=2,spec.paused=false', true],
  ])('%s: %s', (fieldSelector, expected) => {
    expect(selects({ fieldSelector })).toBe(expected);
  });

  it.each(['', 'type', 'type=a\\,b', 'a..b=1', 'type in (a)'])('refuses %j', (text) => {
    expect(() => parseFieldSelector(text)).toThrow('is not a field selector');
  });

  it('that names one object says so', () => {
    expect(onlyName({ fieldSelector: 'type=x,metadata.name=web' })).toBe('web');
    expect(onlyName({ fieldSelector: 'metadata.name!=web' })).toBeUndefined();
  });
});

it('a resource that is not narrowed has no selection to pay for', () => {
  expect(selectionOf({})).toBeUndefined();
  expect(selects({ namespaces: ['shop'] })).toBe(true);
  expect(selects({ namespaces: ['blog'] })).toBe(false);
});
