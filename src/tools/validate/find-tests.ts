// Decides which test files run, and on which configuration.
import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { CONFIG_FILE, configFileOf } from '../../config/load-config.js';
import { type ConfigOptions, hasOwnConfig } from '../../input/options.js';
import { isHidden, walk } from '../../manifests/manifest-files.js';
import { SHIPPED_CONFIG } from '../../util/package-root.js';
import { UsageError } from '../../util/usage-error.js';

export const FOR_MANIFESTS = 'to check Ingresses or routes, run rendergate review -f PATH';

export interface TestSelection extends ConfigOptions {
  /** Test files and directories. By default, the tests of the configuration. */
  readonly paths?: readonly string[] | undefined;
}

/**
 * Without `--config` and `--values`, tests run on the configuration that they lie beside, and a command that names
 * none runs those of the current directory. Throws UsageError.
 */
export function selectTests(named: TestSelection['paths'], options: ConfigOptions): TestSelection {
  if (hasOwnConfig(options)) return { config: options.config, paths: named };
  const paths = named ?? (findTestFiles('.').length > 0 ? ['.'] : undefined);
  const [config = SHIPPED_CONFIG, other] = new Set(paths?.flatMap(testFilesAt).map(configBeside));
  if (other !== undefined)
    throw new UsageError(
      'these tests belong to different configurations; run them separately, or choose one with --config',
    );
  return { config, paths };
}

/** Each file with the directory that `--filter` reads its name from. Throws UsageError. */
export function testFilesOf(selection: TestSelection): ReadonlyMap<string, string> {
  const directory = suiteDirectory(selection);
  if (selection.paths === undefined) return new Map(findTestFiles(directory).map((file) => [file, directory]));
  return new Map(
    selection.paths.flatMap((path) => testFilesAt(path).map((file) => [file, file === path ? dirname(file) : path])),
  );
}

/** Tests lie beside the RenderConfig, or else beside the last values file. */
export function suiteDirectory({ config, values }: ConfigOptions): string {
  const valuesFile = config === SHIPPED_CONFIG ? values?.at(-1) : undefined;
  return dirname(valuesFile ?? configFileOf(config));
}

function testFilesAt(path: string): readonly string[] {
  if (!existsSync(path)) throw new UsageError(`${path} does not exist`);
  const files = statSync(path).isDirectory() ? findTestFiles(path) : [path];
  if (files.length === 0)
    throw new UsageError(`there are no *.test.yaml files in ${path} or below its tests/; ${FOR_MANIFESTS}`);
  return files;
}

/** The test files in the directory of a configuration and below its `tests` directory. */
function findTestFiles(directory: string): readonly string[] {
  const entries = readdirSync(directory).filter((name) => !isHidden(name));
  for (const { kind, path } of walk(directory, 'tests')) {
    if (kind === 'unreadable-directory') throw new UsageError(`${join(directory, path)} is not a readable directory`);
    entries.push(path);
  }
  return entries
    .filter((path) => /\.test\.ya?ml$/i.test(path))
    .sort()
    .map((path) => join(directory, path));
}

function configBeside(testFile: string): string {
  const steps = dirname(resolve(testFile)).split(sep);
  const aboveTests = steps.flatMap((step, at) => (step === 'tests' ? [steps.slice(0, at)] : [])).reverse();
  const found = [steps, ...aboveTests]
    .map((directory) => [...directory, CONFIG_FILE].join(sep))
    .find((file) => existsSync(file));
  return found === undefined ? SHIPPED_CONFIG : relative('.', found);
}
