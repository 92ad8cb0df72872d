import { basename, dirname } from 'node:path';
import type * as z from 'zod';
import type { RenderConfig } from '../../config/render-config.js';
import { describeIssue } from '../../input/validate.js';
import { findDefect, MAX_CHARACTERS, MAX_NODES } from '../../manifests/manifest-defect.js';
import { readManifestFile } from '../../manifests/manifest-files.js';
import type { FieldPath } from '../../manifests/manifest-problem.js';
import { type DocumentText, loadYaml } from '../../manifests/manifest-text.js';
import { documentsOf } from '../../manifests/manifest.js';
import { isRecord } from '../../util/is-record.js';
import { UsageError } from '../../util/usage-error.js';
import type { LoadedConfig } from '../config-loader.js';
import { FOR_MANIFESTS } from './find-tests.js';
import { type Change, FixtureLoader, type Fixtures } from './fixtures.js';
import { type Assertions, testFileSchema } from './schema.js';
import { SourceLocation } from './source-location.js';
import { configOfTests } from './test-config.js';

export interface TestCase {
  readonly name: string;
  readonly location: SourceLocation;
  readonly config: RenderConfig;
  readonly fixtures: Fixtures;
  readonly change: Change | undefined;
  readonly assert: Assertions;
}

/** Reads a test file and its fixtures, and adds the paths of fixture files to `inputs`. Throws UsageError. */
export async function readTestFile(file: string, tested: LoadedConfig, inputs: Set<string>): Promise<TestCase[]> {
  const reading = readManifestFile(dirname(file), basename(file));
  if (reading.kind !== 'text')
    throw new UsageError(`${file}: ${reading.kind === 'gone' ? 'is not a file' : reading.message}`);
  const tests = new Map<string, TestCase>();
  for (const document of documentsOf(reading.text)) {
    const root = SourceLocation.of(file, document);
    const parsed = parseDocument(document, root);
    if (parsed === undefined) continue;
    const config = configOfTests(parsed.config, tested, root.at('config'));
    const loader = new FixtureLoader(config, inputs);
    const shared = await loader.load(parsed.fixtures, root.at('fixtures'));
    for (const [index, test] of parsed.tests.entries()) {
      const { name, assert } = test;
      const location = root.at('tests', index);
      const first = tests.get(name);
      if (first !== undefined) throw location.at('name').error(`is already used on line ${first.location.line}`);
      const fixtures = await loader.load(test.fixtures, location.at('fixtures'), shared);
      const change = test.change && loader.change(test.change, location.at('change'), fixtures);
      tests.set(name, { name, location, config, fixtures, change, assert });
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
  if (isRecord(loaded.value) && 'kind' in loaded.value && !('tests' in loaded.value))
    throw new UsageError(`${root.file}: is not a test file; pass a RenderConfig with --config; ${FOR_MANIFESTS}`);
  const parsed = testFileSchema.safeParse(loaded.value, { error: describeIssue });
  if (parsed.success) return parsed.data;
  const errors = parsed.error.issues.map((issue) => {
    const unknown = issue.code === 'unrecognized_keys' ? issue.keys.slice(0, 1) : [];
    return root.at(...(issue.path as FieldPath), ...unknown).describe(issue.message);
  });
  throw new UsageError(errors.join('\n'));
}
