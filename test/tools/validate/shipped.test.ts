import { expect, it } from '@jest/globals';
import { findTestFiles, readTestFile } from '../../../src/tools/validate/test-file.js';
import { loadConfig } from '../../../src/config/load-config.js';
import { configFiles } from '../../support/config-files.js';
import { ANNOTATION_ROWS } from '../../../scripts/generate/annotations-page.js';
import { SHIPPED_CONFIG } from '../../support/project.js';
import { rendergate } from '../../cli/run-cli.js';

const config = loadConfig(SHIPPED_CONFIG);

it('has a test for each annotation that is named after it and sets it', async () => {
  const files = await Promise.all(findTestFiles(SHIPPED_CONFIG).map((file) => readTestFile(file, config, new Set())));
  const isTested = (annotation: string): boolean =>
    files
      .flat()
      .some(
        ({ name, change }) =>
          name.startsWith(`${annotation} `) && change?.object.text.includes(`"rendergate.dev/${annotation}"`),
      );
  expect(ANNOTATION_ROWS.map(({ name }) => name).filter((name) => !isTested(name))).toEqual([]);
});

it('passes the shipped tests', async () => {
  const { code, stdout } = await rendergate(['validate']);
  expect(stdout).toMatch(/^Tests: \d+ passed \(/m);
  expect(code).toBe(0);
}, 120_000);

it('does not install the tests', () => {
  expect(configFiles(SHIPPED_CONFIG, config).filter(({ path }) => path.startsWith('tests/'))).toEqual([]);
});
