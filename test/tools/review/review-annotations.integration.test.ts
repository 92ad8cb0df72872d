import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { formatGithub, withoutCommands } from '../../../src/tools/review/github.js';
import { makeScratch } from '../../support/scratch.js';
import { type CliResult, rendergate } from '../../cli/run-cli.js';

const scratch = makeScratch();
afterAll(() => scratch.remove());

function ingress(name: string, annotation: string, extra: string = ''): string {
  return `---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: ${name}
  annotations:
    ${annotation}
spec:
  defaultBackend:
    service: { name: missing, port: { number: 80 } }
  ${extra}
`;
}

const MANIFEST = [
  ingress('denied', 'rendergate.dev/timeout-server: "5\\n::error::forged ##[error]forged"'),
  ingress('warned', 'rendergate.dev/timeout-server: "50"'),
  ingress('invalid', 'a: b', 'rulez: []'),
  ingress('skipped', 'kubernetes.io/ingress.class: "##[error]forged"'),
].join('');

function review(output: string): Promise<CliResult> {
  writeFileSync(join(scratch.path, 'a, b.yaml'), MANIFEST);
  const args = ['-f', 'a, b.yaml', '--resources', scratch.folder('empty'), '--ingress-class=haproxy'];
  return rendergate(['review', ...args, '--output', output], {
    cwd: scratch.path,
    env: { GITHUB_WORKSPACE: scratch.path },
  });
}

describe('review annotations', () => {
  it('prints workflow commands for the lines of the fields', async () => {
    const { code, stdout, stderr, summary } = await review('github');
    expect(code).toBe(1);
    expect(stdout).toMatch(/^::error file=a%2C b.yaml,line=7,title=Ingress denied \(denied\)::.*%0Afix:/m);
    expect(stdout).toMatch(/^::warning .*,line=18,.*has no unit/m);
    expect(stdout).toMatch(/^::warning .*,line=21,.*missing/m);
    expect(stdout).toMatch(/^::error .*,line=33,.*rulez/m);
    expect(stdout).toMatch(/^(?:::(?:error|warning) file=.*\n)+$/);
    expect(summary).toContain('forged');
    expect(stdout + stderr + summary).not.toContain('##[');
  });

  it('prints a SARIF log', async () => {
    const { code, stdout } = await review('sarif');
    const at = (ruleId: string, level: string, startLine: number): object => ({
      ruleId,
      level,
      message: { text: expect.any(String) },
      locations: [{ physicalLocation: { artifactLocation: { uri: 'a%2C%20b.yaml' }, region: { startLine } } }],
    });
    const results = expect.arrayContaining([
      at('denied', 'error', 7),
      at('warning', 'warning', 18),
      at('denied', 'error', 33),
    ]);
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({ version: '2.1.0', runs: [{ results }] });
    expect(stdout).not.toContain('##[');
  });

  it('escapes properties, data and log lines', () => {
    const finding = {
      rule: 'denied',
      level: 'error',
      line: 1,
      file: 'a\n::b',
      title: 'c,d',
      message: '%0A\r\ne',
    } as const;
    expect(formatGithub([finding])).toBe('::error file=a%0A%3A %3Ab,line=1,title=c%2Cd (denied)::%250A?%0Ae\n');
    expect(withoutCommands('a ::1\r \u0085::error::x ###[y]')).toBe('a ::1\r \u0085: :error::x ### [y]');
  });
});
