import { expect, test } from '@jest/globals';
import { loadConfig } from '../../src/config/load-config.js';
import { compileTemplate } from '../../src/template/compile-template.js';
import { compileModule } from '../../src/template/modules/compile-module.js';
import { precompiled } from '../../src/template/precompiled.js';
import { BOUND_NAMES, renderedOf } from '../../src/template/template-host.js';
import { SHIPPED_CONFIG } from '../../src/util/package-root.js';

const config = loadConfig(SHIPPED_CONFIG);

test('every shipped source is precompiled to what the compiler returns', () => {
  for (const { source } of config.modules) expect(precompiled('module', source)).toEqual(compileModule(source));
  for (const source of renderedOf(config)) {
    expect(precompiled('template', source)).toEqual(compileTemplate(source, BOUND_NAMES));
  }
});

test('another text, name or syntax has no entry', () => {
  const [{ source }] = config.modules;
  expect(precompiled('module', { ...source, text: `${source.text} ` })).toBeUndefined();
  expect(precompiled('module', { ...source, name: 'other' })).toBeUndefined();
  expect(precompiled('template', source)).toBeUndefined();
  expect(precompiled('module', { ...source, language: undefined })).toBeUndefined();
});
