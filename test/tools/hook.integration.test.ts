import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { oneLine } from '../../src/tools/hook/one-line.js';
import { rendergate } from '../cli/run-cli.js';
import { listen } from '../support/listen.js';
import { makeScratch } from '../support/scratch.js';

const MISSPELLED = 'extraContext: { proxyProtocl: { enabled: true }, hostOwnershp: {} }';

function fileOf(text: string): string {
  const file = join(makeScratch().path, 'file.yaml');
  writeFileSync(file, text);
  return file;
}

it('passes on the output and the exit code of its command', async () => {
  const command = ['config', '--quiet', '--values', fileOf(MISSPELLED)];

  const direct = await rendergate(command);

  expect(direct.code).toBe(2);
  expect(await rendergate(['hook', '--', ...command])).toEqual(direct);
});

it('prints each mistake in one line in which Helm 4 escapes nothing', async () => {
  const { code, stdout, stderr } = await rendergate([
    'hook',
    '--one-line',
    '--',
    'config',
    '--values',
    fileOf(MISSPELLED),
  ]);

  expect([code, stderr]).toEqual([2, '']);
  expect(stdout).toMatch(/^[^\n"\\]*did you mean 'proxyProtocol'[^\n"\\]*did you mean 'hostOwnership'[^\n"\\]*\n$/);
});

it('fails at its deadline if the API server never answers', async () => {
  const server = `http://127.0.0.1:${await listen(createServer())}`;
  const contexts = [{ name: 'c', context: { cluster: 'c' } }];
  const kubeconfig = fileOf(
    JSON.stringify({ 'current-context': 'c', contexts, clusters: [{ name: 'c', cluster: { server } }] }),
  );

  expect(await rendergate(['hook', '--timeout', '2', '--', 'upgrade-check', '--kubeconfig', kubeconfig])).toMatchObject(
    {
      code: 2,
      stderr: expect.stringContaining('upgrade-check has not ended within 2 seconds; raise the chart value'),
    },
  );
});

it('keeps the verdict, the first objects, the fix and the warnings of a long report', () => {
  const objects = Array.from({ length: 50 }, (_, at) => `  object ${at}`);
  const report = ['Traffic: 50 routes change.', '', 'Hold: yes.', ...objects, '  Set "acceptLoss".', ''].join('\n');

  expect(oneLine(report, 'rendering: 1 of 9 instances\nwarning: late\n')).toBe(
    "Hold: yes. object 0 | object 1 | object 2 | object 3 | (46 more lines) | Set 'acceptLoss'. | warning: late",
  );
});
