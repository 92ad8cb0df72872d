// Every command reads --config and --values in the same way.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import type { Command } from 'commander';
import { program } from '../../src/cli/program.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { FakeInstall } from '../tools/live/fake-install.js';
import { type CliResult, documents, manifests, rendergate } from './run-cli.js';

const HEAD = 'apiVersion: rendergate.dev/v1alpha1\nkind: RenderConfig\n';
const EXTENSION = `${HEAD}spec:\n  extends: shipped\n`;
const cwd = makeScratch().path;
const web = (namespace: string, path: string): object =>
  ingress(namespace, 'web', { rules: [rule('web.test', ['Prefix', path, 'web'])] });
const objects = [ingressClass, web('shop', '/'), ...service('shop', 'web')];
const intruder = [web('thief', '/login'), ...service('thief', 'web')];
manifests(join(cwd, 'old'), objects);
manifests(join(cwd, 'new'), [...objects, ...intruder]);

function write(name: string, text: string): string {
  writeFileSync(join(cwd, name), text);
  return name;
}

function run(line: string, input = ''): Promise<CliResult> {
  return rendergate(line.split(' '), { cwd, input });
}

write('intruder.yaml', documents(intruder));
write('config.yaml', EXTENSION);
write('wrong.yaml', '# Values\nextraContext:\n  hsts:\n    maxAge: soon\n');
write('open.yaml', 'extraContext:\n  hostOwnership: { mode: none }\n');
write('grants.yaml', 'extraContext:\n  hostOwnership: { mode: grants, grants: { web.test: [shop] } }\n');

/** Each command with the arguments that it needs besides its configuration. */
const LINES = [
  'bench --ingresses 1',
  'config',
  'diff old new',
  'diff --resources old',
  'explain ingress/web --resources old',
  'host-ownership --resources old',
  'manifests',
  'migrate --resources old',
  'migrate verify --resources old --from http://127.0.0.1 --to http://127.0.0.2',
  'playground',
  'render --resources old -o out',
  'review -f intruder.yaml --resources old',
  'routes --resources old',
  'upgrade-check --resources old --from 0.5.0',
  'validate',
];

/** These run in Pods, on the RenderConfig that the values have become. */
const IN_PODS = ['checker', 'serve'];

it('gives --values to each command that has --config, and tries it here', () => {
  const namesWith = (flag: string): string[] =>
    program()
      .commands.filter(({ options }: Command) => options.some(({ long }) => long === flag))
      .map((command) => command.name())
      .sort();
  const tried = [...new Set(LINES.map((line) => line.split(' ')[0]))];

  expect(namesWith('--values')).toEqual(tried);
  expect(namesWith('--config')).toEqual([...tried, ...IN_PODS].sort());
});

it.each(LINES)('`%s` names the line of a wrong value, and the flag for a file of the other kind', async (line) => {
  const refusal = (text: string): object => ({ code: 2, stderr: expect.stringContaining(text) });

  expect(await run(`${line} --values wrong.yaml`)).toMatchObject(refusal('wrong.yaml:4:5: extraContext.hsts.maxAge: '));
  expect(await run(`${line} --values config.yaml`)).toMatchObject(refusal('pass it with --config'));
  expect(await run(`${line} --config grants.yaml`)).toMatchObject(refusal('pass chart values with --values'));
});

describe('chart values', () => {
  it.each(['review -f intruder.yaml --resources old', 'diff old new'])('decide the verdict of `%s`', async (line) => {
    expect(await run(`${line} --values open.yaml`)).toMatchObject({ code: 0 });
    expect(await run(`${line} --values grants.yaml`)).toMatchObject({ code: 1 });
  });

  it('apply to a RenderConfig of --config, and to the mode that host-ownership tries', async () => {
    const { stdout } = await run('host-ownership --resources new --config config.yaml --values grants.yaml');
    expect(stdout).toMatch(/^Ingress thief\/web: [^]*With the mode grants/);
  });

  it('name the controller after the install, which is found in a cluster', async () => {
    const install = await FakeInstall.start();
    const ofEdge = { ...ingressClass, spec: { controller: 'rendergate.dev/rendergate-edge' } };
    await install.publish([objects]);
    install.objects = [ofEdge, ...objects.slice(1)] as FakeInstall['objects'];

    const printed = await run('config --values grants.yaml --install-namespace edge');
    const listed = await run(`routes -A --values grants.yaml --kubeconfig ${install.kubeconfig}`);

    expect(printed.stdout).toContain('controller: rendergate.dev/rendergate-edge');
    expect(listed.stdout).toContain('web.test');
  });

  it('have their tests beside them', async () => {
    expect((await run('validate --values grants.yaml')).stderr).toContain('there are no *.test.yaml files');
  });

  it.each([
    ['review -f - --values -', '', 'standard input (-) can be read only once'],
    ['config --values -', 'renderConfig: own', 'the servers follow the object own'],
    ['config --values old', '', 'it is a folder'],
    ['config --values intruder.yaml', '', 'this is a Kubernetes object'],
  ])('are refused in `%s`', async (line, input, message) => {
    expect(await run(line, input)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  });
});

describe('a mistake is placed', () => {
  it.each([
    ['--values wrong.yaml --values grants.yaml', '', 'wrong.yaml:4:5: extraContext.hsts.maxAge'],
    ['--values wrong.yaml --values -', 'extraContext: { hsts: { maxAge: later } }', '-:1:25: extraContext.hsts.maxAge'],
    ['--config config.yaml --values wrong.yaml', '', 'wrong.yaml:4:5: extraContext.hsts.maxAge'],
    ['--values -', 'extraContext:\n  nameservers:\n    - a:53\n    - []', '-:4:7: extraContext.nameservers[1]'],
    ['--values -', 'config:\n  check:\n    timeout: long', '-:3:5: config.check.timeout'],
    ['--values -', 'config:\n  snippets:\n    a:\n      template: |\n        b\n        <%= ) %>', '-:6:'],
    ['--values -', 'logLevel: info\nownConfig: |\n  apiVersion: v1\n  kind: Pod', '-:4:'],
  ])('in the file that has it: %s %j', async (flags, input, place) => {
    expect((await run(`config ${flags}`, input)).stderr).toContain(`\n${place}`);
  });
});

describe.each([
  ['--config', EXTENSION],
  ['--values', 'logLevel: info\nadmission:\n  mode: warn\n'],
])('a pasted file for %s', (flag, text) => {
  it.each([
    ['a code fence', `\`\`\`yaml\n${text}\`\`\`\n`, /pasted.yaml:1:1: is a Markdown code fence/],
    ['a closing fence', `${text}\`\`\`\n`, /pasted.yaml:[45]:1: is a Markdown code fence/],
    ['a no-break space after a key', text.replace(': ', ':\u00a0'), /pasted.yaml:1:\d+: has a no-break space/],
    ['no-break spaces as indentation', text.replace('  ', '\u00a0\u00a0'), /pasted.yaml:[34]:1: has a no-break space/],
  ])('is refused for %s', async (_, pasted, message) => {
    const result = await run(`config ${flag} ${write('pasted.yaml', pasted)}`);
    expect(result).toMatchObject({ code: 2, stderr: expect.stringMatching(message) });
  });
});

it('loads a valid RenderConfig that has a no-break space in a text', async () => {
  const file = write(
    'valid.yaml',
    `${EXTENSION}  extraContext:\n    errorPages:\n      404:\n        body: Sorry,\u00a0no\n`,
  );
  expect(await run(`config --config ${file}`)).toMatchObject({ code: 0 });
});

it.each([
  ['--values', '*s3cret'],
  ['--values', '|s3cret'],
  ['--config', '*s3cret'],
  ['--config', '|s3cret'],
])('names the line, and not the password, if %s has %s without quotes', async (flag, password) => {
  const settings = `extraContext:\n    requestHeaders:\n      set:\n        Key: ${password}\n`;
  const text = flag === '--config' ? `${EXTENSION}  ${settings}` : settings;

  const { code, stderr } = await run(`config ${flag} ${write('unquoted.yaml', text)}`);

  expect(stderr).toContain(`unquoted.yaml:${text.split('\n').length - 1}:`);
  expect(stderr).not.toContain('s3cret');
  expect(code).toBe(2);
});
