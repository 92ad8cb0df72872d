import { expect, it } from '@jest/globals';
import { loadConfig } from '../../../src/config/load-config.js';
import { configFiles } from '../../support/config-files.js';
import { SHIPPED_CONFIG } from '../../support/project.js';
import { spawnRendergate } from '../../cli/run-cli.js';

const config = loadConfig(SHIPPED_CONFIG);

it('passes the shipped tests', async () => {
  const { code, stdout } = await spawnRendergate(['validate']);
  expect(stdout).toMatch(/^Tests: \d+ passed \(/m);
  expect(code).toBe(0);
}, 120_000);

it('does not install the tests', () => {
  expect(configFiles(SHIPPED_CONFIG, config).filter(({ path }) => path.startsWith('tests/'))).toEqual([]);
});
