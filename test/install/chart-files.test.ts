import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { CHART, chartFile } from '../../src/install/chart-files.js';
import { defaultValues } from '../../src/install/default-values.js';
import { REFUSALS } from '../../src/install/refusals.js';

const templates = readdirSync(join(CHART, 'templates')).map((name) => ({ name, text: chartFile(`templates/${name}`) }));

it('has the defaults of `manifests` in values.yaml (else: npm run manifests)', () => {
  expect(parse(chartFile('values.yaml'), { version: '1.1' })).toEqual(defaultValues());
});

it('starts each template with rendergate.init, so that none depends on the order of rendering', () => {
  const without = templates.filter(({ text }) => !text.startsWith('{{- include "rendergate.init" . -}}\n'));
  expect(without.map(({ name }) => name).filter((name) => !name.startsWith('_'))).toEqual([]);
});

it('uses each refusal of `manifests` in a template, and no unknown one', () => {
  const used = templates.flatMap(({ text }) => text.match(/(?<=\.Install\.refusals\.)\w+/g) ?? []);
  expect(new Set(used)).toEqual(new Set(Object.keys(REFUSALS)));
});
