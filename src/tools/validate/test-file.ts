import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type * as z from 'zod';
import type { RenderConfig } from '../../config/render-config.js';
import { describeIssue } from '../../input/validate.js';
import { findDefect, MAX_CHARACTERS, MAX_NODES } from '../../manifests/manifest-defect.js';
import { isHidden, readManifestFile, walk } from '../../manifests/manifest-files.js';
import type { FieldPath } from '../../manifests/manifest-problem.js';
import { type DocumentText, loadYaml } from '../../manifests/manifest-text.js';
import { documentsOf } from '../../manifests/manifest.js';
import { UsageError } from '../../util/usage-error.js';
import { type Change, FixtureLoader, type Fixtures } from './fixtures.js';
import { type Assertions, testFileSchema } from './schema.js';
import { SourceLocation } from './source-location.js';

export interface TestCase {
  readonly name: string;
  readonly location: SourceLocation;
  readonly fixtures: Fixtures;
  readonly change: Change | undefined;
  readonly assert: Assertions;
}

/** The test files in the directory of a configuration and below its `tests` directory. */
export function findTestFiles(directory: string): readonly string[] {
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

/** Reads a test file and its fixtures, and adds the paths of fixture files to `inputs`. Throws UsageError. */
export async function readTestFile(file: string, config: RenderConfig, inputs: Set<string>): Promise<TestCase[]> {
  const reading = readManifestFile(dirname(file), basename(file));
  if (reading.kind !== 'text')
    throw new UsageError(`${file}: ${reading.kind === 'gone' ? 'is not a file' : reading.message}`);
  const loader = new FixtureLoader(config, inputs);
  const tests = new Map<string, TestCase>();
  for (const document of documentsOf(reading.text)) {
    const root = SourceLocation.of(file, document);
    const parsed = parseDocument(document, root);
    if (parsed === undefined) continue;
    const shared = await loader.load(parsed.fixtures, root.at('fixtures'));
    for (const [index, test] of parsed.tests.entries()) {
      const { name, assert } = test;
      const location = root.at('tests', index);
      const first = tests.get(name);
      if (first !== undefined) throw location.at('name').error(`is already used on line ${first.location.line}`);
      const fixtures = await loader.load(test.fixtures, location.at('fixtures'), shared);
      const change = test.change && loader.change(test.change, location.at('change'), fixtures);
      tests.set(name, { name, location, fixtures, change, assert });
    }
  }
  if (tests.size === 0) throw new UsageError(`${file}: has no tests; add a "tests" list or remove the file`);
  return [...tests.values()];
}

function parseDocument(document: DocumentText, root: SourceLocation): z.output<typeof testFileSchema> | undefined {
  const loaded = loadYaml(document, root.file, { yaml11Booleans: true });
  if (!loaded.ok) throw new UsageError(`${root.file}:${loaded.problem.line}: ${loaded.problem.message}`);
  if (loaded.value === undefined || loaded.value === null) return undefined;
  const defect = findDefect(loaded.value, { nodes: MAX_NODES, characters: MAX_CHARACTERS });
  if (defect !== undefined) throw root.at(...defect.path).error(defect.message);
  const parsed = testFileSchema.safeParse(loaded.value, { error: describeIssue });
  if (parsed.success) return parsed.data;
  const errors = parsed.error.issues.map((issue) => {
    const unknown = issue.code === 'unrecognized_keys' ? issue.keys.slice(0, 1) : [];
    return root.at(...(issue.path as FieldPath), ...unknown).describe(issue.message);
  });
  throw new UsageError(errors.join('\n'));
}
