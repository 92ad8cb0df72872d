import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { findProgram } from '../../../src/check/program/find-program.js';

/** Programs of a real control plane, as envtest names them. */
export interface Assets {
  readonly etcd: string;
  readonly apiserver: string;
  readonly kubectl: string;
  readonly helm: string | undefined;
  readonly controllerManager: string | undefined;
  readonly prometheus: string | undefined;
  readonly promtool: string | undefined;
}

const KUBERNETES = '1.34.4';
const ETCD = '3.6.4';
const PROGRAMS = ['etcd', 'kube-apiserver', 'kubectl'] as const;
const CONDA_PACKAGES = ['kubernetes-server=1.34', 'kubernetes-client=1.34', 'etcd', 'kubernetes-helm'];

/** Where tests keep the programs that they download or build. */
export function cacheRoot(): string {
  return join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'rendergate');
}

function cacheFolder(): string {
  return join(cacheRoot(), `kubernetes-${KUBERNETES}`);
}

/** Folder of programs that are there already: KUBEBUILDER_ASSETS, or those that were built before. */
export function findAssets(): Assets | undefined {
  const folders = [process.env['KUBEBUILDER_ASSETS'], join(cacheFolder(), 'conda', 'bin'), join(cacheFolder(), 'bin')];
  const folder = folders.find(
    (candidate) => candidate !== undefined && PROGRAMS.every((program) => existsSync(join(candidate, program))),
  );
  if (folder === undefined) return undefined;
  return {
    etcd: join(folder, 'etcd'),
    apiserver: join(folder, 'kube-apiserver'),
    kubectl: join(folder, 'kubectl'),
    helm: findTool('helm', folder),
    controllerManager: findTool('kube-controller-manager', folder),
    prometheus: findTool('prometheus', folder),
    promtool: findTool('promtool', folder),
  };
}

function findTool(name: string, ...folders: string[]): string | undefined {
  const found = findProgram(name, [...folders, process.env['PATH']].join(delimiter));
  return found.kind === 'found' ? found.path : undefined;
}

export const HOW_TO_GET =
  'point KUBEBUILDER_ASSETS to a folder with etcd, kube-apiserver and kubectl, or run ' +
  '`npm run e2e:setup`, which installs them with micromamba, or else builds them with Go 1.27 or newer (about ten minutes)';

/** As `findAssets`, but throws with instructions if the programs are missing. */
export function requireAssets(): Assets {
  const assets = findAssets();
  if (assets === undefined) throw new Error(`The end-to-end tests need a control plane; ${HOW_TO_GET}`);
  return assets;
}

export function requireTool(name: 'kubectl' | 'helm' | 'prometheus'): string {
  const path = requireAssets()[name];
  if (path === undefined) throw new Error(`This test needs the program ${name}; install it on PATH`);
  return path;
}

/** One line for a run without the tests on a control plane: why, and how to have them. */
export function endToEndNote(): string {
  const title = 'The end-to-end tests on a control plane were left out';
  return findAssets() === undefined
    ? `${title}: etcd, kube-apiserver and kubectl are not here; ${HOW_TO_GET}`
    : `${title}, because they take minutes; \`npm run e2e\` runs them`;
}

/** Gets the programs, outside the repository. Throws when neither micromamba nor Go can provide them. */
export function installAssets(): Assets {
  return findAssets() ?? installFromConda() ?? buildAssets();
}

function installFromConda(): Assets | undefined {
  const prefix = join(cacheFolder(), 'conda');
  const args = ['create', '--yes', '--quiet', '--prefix', prefix, '--channel', 'conda-forge', ...CONDA_PACKAGES];
  return spawnSync('micromamba', args, { stdio: 'inherit' }).status === 0 ? findAssets() : undefined;
}

function buildAssets(): Assets {
  const bin = join(cacheFolder(), 'bin');
  mkdirSync(bin, { recursive: true });
  buildIn(
    'etcd',
    `require go.etcd.io/etcd/server/v3 v${ETCD}\n`,
    ['go.etcd.io/etcd/server/v3'],
    ['-o', join(bin, 'etcd')],
  );
  const version = 'k8s.io/component-base/version';
  const flags = `-s -w -X ${version}.gitVersion=v${KUBERNETES} -X ${version}.gitMajor=1 -X ${version}.gitMinor=34`;
  const programs = ['kubectl', 'kube-apiserver', 'kube-controller-manager'].map(
    (name) => `k8s.io/kubernetes/cmd/${name}`,
  );
  buildIn('kubernetes', kubernetesModule(), programs, ['-ldflags', flags, '-o', `${bin}/`]);
  const built = findAssets();
  if (built === undefined) throw new Error(`go build left no programs in ${bin}`);
  return built;
}

/** `go install module@version` refuses modules with replacements, so a module of our own requires them. */
function buildIn(name: string, requirements: string, packages: readonly string[], options: readonly string[]): void {
  const folder = join(cacheFolder(), name);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'go.mod'), `module assets\n\ngo 1.27.0\n\n${requirements}`);
  const imports = packages.map((path) => `\t_ "${path}"\n`).join('');
  writeFileSync(join(folder, 'tools.go'), `//go:build tools\n\npackage assets\n\nimport (\n${imports})\n`);
  go(folder, ['mod', 'tidy']);
  go(folder, ['build', ...options, ...packages]);
}

/** Kubernetes' own go.mod replaces its libraries by folders beside it; their published modules have the same version. */
function kubernetesModule(): string {
  const module = `k8s.io/kubernetes@v${KUBERNETES}`;
  const { GoMod } = JSON.parse(go(cacheFolder(), ['mod', 'download', '-json', module])) as { readonly GoMod: string };
  const staged = [...readFileSync(GoMod, 'utf8').matchAll(/^\s*(?:replace )?(k8s\.io\/\S+) => \.\/staging/gm)];
  const replacements = staged.map(([, path = '']) => `replace ${path} => ${path} v0.${KUBERNETES.slice(2)}\n`);
  return `require k8s.io/kubernetes v${KUBERNETES}\n\n${replacements.join('')}`;
}

function go(cwd: string, args: readonly string[]): string {
  const { status, stdout, error } = spawnSync('go', args, {
    cwd,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, GOFLAGS: '-mod=mod' },
  });
  if (error !== undefined) throw new Error(`go could not be started (${error.message}); ${HOW_TO_GET}`);
  if (status !== 0) throw new Error(`go ${args.join(' ')} failed in ${cwd}`);
  return stdout;
}
