import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { parse, stringify } from 'yaml';
import { familiesOf } from '../../src/app/review-scope.js';
import { loadConfig } from '../../src/config/load-config.js';
import { parseConfigObject } from '../../src/config/parse-config.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';

const HEAD = { apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', metadata: { name: 'test' } };
const THING = { apiVersion: 'example.com/v1', kind: 'Thing', resource: 'things', review: true };
const scratch = makeScratch('rg-ownership-');
afterAll(() => scratch.remove());

const extend = (watchedResources: object): RenderConfig =>
  parseConfigObject({ ...HEAD, spec: { extends: 'shipped', watchedResources } });
const declarations = ({ watchedResources }: RenderConfig): object[] =>
  watchedResources.flatMap(({ alias, ownership }) => (ownership ? [{ alias, ...ownership, isDeclared: null }] : []));

it.each<[object, string]>([
  [{ by: 'owner' }, 'ownership.by'],
  [{ by: 'controller' }, 'paths must list the fields that name the controller'],
  [{ by: 'controller', paths: ['$.spec.name'], owners: ['gateways'] }, 'has no owners'],
  [{ by: 'class', paths: ['$.spec.names[*]'], owners: ['ingressclasses'] }, 'without [*]'],
  [{ by: 'class', paths: ['$.spec.class'], owners: ['gateways'] }, 'with ownership by controller'],
  [{ by: 'class', paths: ['$.spec.class'], owners: ['ingressclasses', 'gatewayclasses'] }, 'one entry in owners'],
  [{ by: 'parent', paths: ['$.spec.rules[*].parent'], owners: ['gateways'] }, '[*] only at its end'],
  [{ by: 'parent', paths: ['$.spec.parent'] }, 'owners must list'],
  [{ by: 'parent', paths: ['$.spec.parent'], owners: ['gatways'] }, 'owners must list'],
  [{ by: 'parent', paths: ['$.spec.parent'], owners: ['gateways', 'ingresses'] }, 'the same classes'],
  [{ by: 'parent', paths: ['$.spec.parent'], owners: ['gateways', 'things'] }, 'without a cycle'],
])('refuses the ownership %j', (ownership, message) => {
  const load = (): unknown => extend({ things: { ...THING, ownership } });
  expect(load).toThrow('spec.watchedResources.things.ownership');
  expect(load).toThrow(message);
});

it('does not pass the inherited ownership to another kind under the same alias', () => {
  expect(declarations(extend({ ingresses: THING }))).not.toContainEqual(
    expect.objectContaining({ alias: 'ingresses' }),
  );
});

it('gives a full copy without the field the shipped ownership, but no bypass', () => {
  cpSync(SHIPPED_CONFIG, scratch.path, { recursive: true });
  const file = join(scratch.path, 'rendergate.yaml');
  const document = parse(readFileSync(file, 'utf8'), (key, value) => (key === 'ownership' ? undefined : value));
  writeFileSync(file, stringify(document));
  const copy = loadConfig(file);
  expect(declarations(copy)).toEqual(declarations(loadConfig(SHIPPED_CONFIG)));
  expect(familiesOf(copy).map(({ canBypass }) => canBypass)).toEqual([false, false]);
});
