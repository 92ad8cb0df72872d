import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type Comparable, compareRenders, shuffled } from '../../../src/tools/validate/determinism.js';
import { type Report, runSuite } from '../../../src/tools/validate/run-suite.js';
import { formatFailures } from '../../../src/tools/validate/text-report.js';
import { CLI } from '../../support/project.js';
import { makeScratch } from '../../support/scratch.js';
import { rendergate } from '../../cli/run-cli.js';
import { app, project, TEMPLATE, testFile } from './project.js';

const scratch = makeScratch();
afterAll(() => scratch.remove());

const url = 'http://127.0.0.1:1/timeout';
const key = { group: 'index', cell: 'names', key: 'a' };
const output = (matcher: object): object => ({ outputs: { 'haproxy.cfg': matcher } });
const stored = (data: object, more: object = {}): object => ({ fixtures: { objects: [app('a', data)], ...more } });
const patch = (timeout: string): object => ({ change: { patch: app('a', { timeout }) } });

describe('assertions', () => {
  type Case = [name: string, setup: object, assert: object, report: RegExp];
  const errors: Case[] = [
    ['an endless template', stored({ loop: true }), { executed: 4 }, /render.timeout.*apps shop\/a/],
    ['a missing URL', stored({ url }), { executed: 4 }, /no fixture for .*127.0.0.1:1/],
  ];
  const failing: Case[] = [
    [
      'contains',
      {},
      output({ contains: 'timeout server 6s' }),
      /-timeout server 6s\n\+ {2}timeout server 5s\nfrom backends.eta:4, for apps shop\/a/,
    ],
    ['lacks', {}, output({ lacks: 'backend b' }), /\+backend b\nfrom backends.eta:3, for apps shop\/b/],
    ['matches', {}, output({ matches: '^timeout' }), /does not match/],
    ['equals', {}, output({ equals: '' }), /\+frontend web/],
    ['a missing snapshot', {}, output({ snapshot: true }), /has no snapshot/],
    ['an unknown output', {}, { outputs: { 'haproxy.cgf': { lacks: 'x' } } }, /did you mean "haproxy.cfg"/],
    ['a sensitive output', {}, { outputs: { 'keys/a': { equals: '' } } }, /not shown/],
    ['a sensitive value', {}, { publications: [{ ...key, cell: 'keys', value: '' }] }, /not shown/],
    ['value', {}, { publications: [{ ...key, value: { name: 'x' } }] }, /-name: x\n\+name: a/],
    ['owner', {}, { publications: [{ ...key, owner: 'apps shop/b' }] }, /unexpectedly.*shop\/a/],
    ['absent', {}, { publications: [{ ...key, absent: true }] }, /unexpectedly/],
    ['an unpublished key', {}, { publications: [{ ...key, key: 'z' }] }, /is not published/],
    ['status', {}, { status: { 'apps shop/a': null } }, /\+ {2}ready: true/],
    ['conditions', {}, { conditions: { 'apps shop/a': ['status: Ready=True'] } }, /-status: Ready=True/],
    ['an unknown object', {}, { status: { 'apps shop/z': null } }, /no object/],
    ['events', stored({ timeout: '1h' }), { events: [] }, /\+apps shop\/a: Warning Slow/],
    ['warnings', patch('1h'), { warnings: [] }, /\+.*an hour is long/],
    ['an impact without declared traffic', patch('5s'), { impact: [] }, /impact: unknown, .*declareTraffic/],
    ['message', patch('never'), { verdict: 'denied', message: { lacks: 'finite' } }, /should lack/],
    ['verdict', patch('5s'), { verdict: 'denied' }, /but it was allowed/],
    ['an unexpected denial', patch('never'), { warnings: [] }, /was denied.*backends.eta:2/s],
    ['executed', {}, { executed: 3 }, /expected 3, got 4/],
    ['executed.max', {}, { executed: { max: 1 } }, /at most 1, got 4/],
    ['checker', stored({ timeout: 'soon' }), { checker: 'passes' }, /checker rejects.*backends.eta:4/s],
    ['a rejected base', { ...stored({ timeout: 'soon' }), ...patch('1s') }, { warnings: [] }, /before the change/],
    [
      'a fixture that throws',
      stored({ timeout: 'never' }),
      output({ lacks: 'never' }),
      /must be finite.*from backends.eta:2/s,
    ],
  ];
  const passing: [string, object, object][] = [
    ['extraContext', stored({}, { extraContext: { timeout: '7s' } }), output({ contains: '7s', lacks: '5s' })],
    ['HTTP content', stored({ url }, { http: { [url]: '8s' } }), output({ matches: ' 8s$' })],
    ['a 404', stored({ url }, { http: { [url]: null } }), output({ contains: '404s' })],
    [
      'a fetch in a review',
      { fixtures: { http: { [url]: '9s' } }, change: { apply: app('c', { url }) } },
      output({ contains: '9s' }),
    ],
    [
      'a warning',
      patch('1h'),
      { executed: 2, warnings: { contains: 'hour' }, events: ['apps shop/a: Warning Slow: an hour is long'] },
    ],
    ['a denial by HAProxy', patch('soon'), { verdict: 'denied', ...output({ lacks: 'soon' }) }],
    ['a deletion', { change: { delete: app('a') } }, { publications: [{ ...key, absent: true }] }],
    ['quarantine', stored({ timeout: 'never' }), { quarantined: { contains: 'apps shop/a' } }],
    ['a rejected output', stored({ timeout: 'soon' }), { checker: 'fails' }],
    [
      'no state from earlier tests',
      {},
      {
        executed: 4,
        checker: 'passes',
        events: [],
        outputs: { 'haproxy.cfg': { contains: '5s' }, 'keys/': { equals: 'a\nb\n' } },
        publications: [{ ...key, value: { name: 'a' }, owner: 'apps shop/a' }],
        status: { 'apps shop/a': { rendered: { ready: true } } },
      },
    ],
  ];
  let results: Map<string, { status: string; text: string }>;

  beforeAll(async () => {
    const tests = [...errors, ...failing, ...passing].map(([name, setup, assert]) => ({ name, ...setup, assert }));
    const report = await runSuite({ config: project(scratch, testFile(tests)) });
    results = new Map(report.tests.map((test) => [test.name, { status: test.status, text: formatFailures(test) }]));
  });

  it.each(errors)('cannot run %s', (name, _setup, _assert, report) => {
    expect(results.get(name)).toEqual({ status: 'error', text: expect.stringMatching(report) });
  });

  it.each(failing)('fails on %s', (name, _setup, _assert, report) => {
    expect(results.get(name)).toEqual({ status: 'failed', text: expect.stringMatching(report) });
    expect(results.get(name)?.text).not.toContain('topsecret');
  });

  it.each(passing)('passes with %s', (name) => {
    expect(results.get(name)).toEqual({ status: 'passed', text: '' });
  });
});

describe('invalid test files', () => {
  it.each([
    ['', 'has no assertion'],
    ['assert: {}', 'has no assertion'],
    ['assert: { outputs: { haproxy.cfg: { contains: [] } } }', 'has no assertion'],
    [
      'assert: { verdikt: denied }',
      'a.test.yaml:3: tests[0].assert.verdikt: unknown field "verdikt"; did you mean "verdict"?',
    ],
    ['assert: { verdict: denied }', 'needs a change'],
    ['assert: { events: { matches: "(" } }', 'Invalid regular expression'],
    ['assert: { events: { contains: 80 } }', 'put the value in quotes'],
    ['assert: &a { events: [] }\n- { name: a, assert: *a }', 'already used on line 2'],
  ])('rejects %j', async (fields, message) => {
    await expect(runSuite({ config: project(scratch, `tests:\n- name: a\n  ${fields}\n`) })).rejects.toThrow(message);
  });

  it.each([
    [{ change: {} }, 'exactly one of'],
    [{ change: { delete: app('z') } }, 'not among the fixtures'],
    [{ change: { apply: { ...app('z'), kind: 'Other' } } }, 'does not watch'],
    [{ fixtures: { files: ['gone.yaml'] } }, 'gone.yaml does not exist'],
    [{ fixtures: { extraContext: { timeuot: '1s' } } }, 'did you mean "timeout"'],
  ])('rejects %j', async (setup, message) => {
    const config = project(scratch, testFile([{ name: 'a', ...setup, assert: { events: [] } }]));
    await expect(runSuite({ config })).rejects.toThrow(message);
  });
});

it('writes, compares and prunes snapshots, and keeps those of filtered tests', async () => {
  const assert = { outputs: { 'haproxy.cfg': { snapshot: true }, 'keys/a': { snapshot: true } } };
  const tests = ['first', 'second', 'third'].map((name) => ({ name, assert }));
  const config = project(scratch, testFile(tests));
  expect(await runSuite({ config, update: true })).toMatchObject({ passed: 3, snapshotsUpdated: 6 });
  writeFileSync(join(config, 'backends.eta'), TEMPLATE.replace('timeout server', 'timeout queue'));
  writeFileSync(join(config, 'a.test.yaml'), testFile(tests.slice(0, 2)));
  expect(await runSuite({ config, update: true, filter: 'FIRST' })).toMatchObject({ passed: 1, skipped: 1 });
  expect(readFileSync(join(config, 'a.test.yaml.snap'), 'utf8')).not.toMatch(/third|topsecret/);
  expect((await runSuite({ config })).tests.map(formatFailures)).toEqual([
    '',
    expect.stringMatching(/- {2}timeout server 5s\n\+ {2}timeout queue 5s.*from backends.eta:4/s),
  ]);
});

describe('named test files', () => {
  const passing = testFile([{ name: 'a', assert: output({ contains: 'timeout server 5s' }) }]);

  it.each([[['tests/b.yaml']], [['tests/b.yaml', '--config', '.']]])(
    'runs only the file of %j, on its configuration',
    async (args) => {
      const cwd = project(scratch, passing);
      mkdirSync(join(cwd, 'tests'));
      writeFileSync(join(cwd, 'tests/b.yaml'), passing);
      const { code, stdout } = await rendergate(['validate', ...args], { cwd });
      expect([code, stdout]).toEqual([0, expect.stringMatching(/^PASS tests\/b\.yaml \(1\/1\)\n+Tests: 1 passed/)]);
    },
  );

  it('runs the tests of the current directory without an argument', async () => {
    const { code, stdout } = await rendergate(['validate'], { cwd: project(scratch, passing) });
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^PASS a\.test\.yaml \(1\/1\)\n+Tests: 1 passed/)]);
  });

  it.each([
    [['gone.test.yaml'], 'gone.test.yaml does not exist'],
    [['rendergate.yaml'], 'is not a test file; pass a RenderConfig with --config'],
    [['--config', 'a.test.yaml'], 'to run a test file, name it without an option'],
    [['.', project(scratch, passing)], 'belong to different configurations'],
  ])('refuses %j', async (args, message) => {
    const result = await rendergate(['validate', ...args], { cwd: project(scratch, passing) });
    expect(result).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
  });
});

describe('files of the configuration in a test file', () => {
  const withFiles = (files: object): string => {
    const tests = [{ name: 'edited', ...stored({}), assert: output({ contains: 'timeout queue 5s' }) }];
    return JSON.stringify({ config: { files }, tests });
  };

  it('apply only to the tests of their document', async () => {
    const edited = withFiles({ 'backends.eta': TEMPLATE.replace('timeout server', 'timeout queue') });
    const unedited = testFile([{ name: 'on disk', assert: output({ contains: 'timeout server 5s' }) }]);
    expect(await runSuite({ config: project(scratch, `${edited}\n---\n${unedited}`) })).toMatchObject({ passed: 2 });
  });

  it.each([
    [{ 'backend.eta': '' }, 'the configuration has no such file'],
    [{ 'backends.eta': '<% const = 1 %>' }, /gives an invalid configuration\n.*backends\.eta:1/],
    [
      {
        'rendergate.yaml':
          '{ apiVersion: rendergate.dev/v1alpha1, kind: RenderConfig, spec: { extends: shipped, check: { command: [ls, "{dir}"] } } }',
      },
      'a test cannot change spec.check.command',
    ],
  ])('refuses %j', async (files, message) => {
    await expect(runSuite({ config: project(scratch, withFiles(files)) })).rejects.toThrow(message);
  });
});

describe('shuffled input', () => {
  it('always has another order', () => {
    const map = new Map(Object.entries({ a: 1, b: 2 }));
    for (const seed of 'abcdefgh') expect([...shuffled(map, seed).keys()]).toEqual(['b', 'a']);
  });

  it('fails if outputs or effects differ', () => {
    const render = (text: string): Comparable => ({
      files: [{ name: 'a.map', text, sensitive: false }],
      effects: { whole: true, events: [], statuses: [{ alias: 'apps', namespace: '', name: 'a', patch: text }] },
      publications: [],
    });
    expect([...compareRenders(render('1\n'), render('2\n'))]).toEqual([
      { message: 'shuffled input changes a.map', diff: '@@ line 1 @@\n-1\n+2' },
      { message: 'shuffled input changes the status patches' },
    ]);
  });
});

describe('the command', () => {
  const config = project(
    scratch,
    testFile([
      { name: '<b> & "\u001b', assert: { executed: 9 } },
      { name: 'fetch', ...stored({ url }), assert: { executed: 4 } },
    ]),
  );

  it('exits with 1 for a failure, and escapes JUnit', async () => {
    const { code, stdout } = await rendergate(['validate', '--config', config, '--filter', '<b>', '--output', 'junit']);
    expect(code).toBe(1);
    expect(stdout).toContain('tests="1" failures="1" errors="0"');
    expect(stdout).toContain('<testcase name="&#60;b&#62; &#38; &#34;\\u001b"');
  });

  it('exits with 2 if a test cannot run', async () => {
    const { code, stdout } = await rendergate(['validate', '--config', config, '--output', 'json']);
    expect({ code, ...(JSON.parse(stdout) as Report) }).toMatchObject({ code: 2, failed: 1, errors: 1 });
  });

  it('exits with 2 if the filter matches nothing', async () => {
    const result = await rendergate(['validate', '--config', config, '--filter', 'nothing']);
    expect(result).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining('matches no test') });
  });

  it('keeps watching after a template does not compile', async () => {
    const watched = project(scratch, testFile([{ name: 'a', assert: { executed: 4 } }]));
    writeFileSync(join(watched, 'backends.eta'), '<% if ( %>');
    const child = spawn(process.execPath, [CLI, 'validate', '--config', watched, '--watch'], { timeout: 60_000 });
    const closed = once(child, 'close');
    try {
      expect(await once(createInterface(child.stderr), 'line')).toEqual(['error: the configuration has 1 mistake']);
      writeFileSync(join(watched, 'backends.eta'), TEMPLATE);
      expect(await once(createInterface(child.stdout), 'line')).toEqual([expect.stringContaining('PASS')]);
    } finally {
      child.kill();
      await closed;
    }
  });
});
