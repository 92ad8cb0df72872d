import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, parseAllDocuments } from 'yaml';
import { packageRoot, SHIPPED_CONFIG } from '../../util/package-root.js';
import { loadRenderConfig } from '../config-loader.js';
import type { Example, Workspace } from './api.js';
import { type Manifest, toYaml } from './manifests.js';
import { withGeneratedSecrets } from './secrets.js';
import { editableFiles } from './workspace-config.js';

const DEMO = join(packageRoot(), 'deploy/demo');
const SECRET_FILE = join(DEMO, 'playground-secret.yaml');

/** The `id` of the example with the user's files. */
export const OWN_EXAMPLE = 'local';

/** The files with the objects that the playground starts with. */
export function demoFiles(): string[] {
  const names = readdirSync(join(DEMO, 'manifests')).sort();
  return [...names.map((name) => join(DEMO, 'manifests', name)), join(DEMO, 'playground-classes.yaml'), SECRET_FILE];
}

export function shippedFiles(): Workspace['files'] {
  return editableFiles(loadRenderConfig(SHIPPED_CONFIG));
}

/** An entry of deploy/demo/playground.yaml. */
interface Entry extends Omit<Example, 'workspace' | 'suggestions'>, Partial<Omit<Workspace, 'example'>> {
  readonly change: string;
  readonly suggestions?: readonly { readonly label: string; readonly replace: string; readonly with: string }[];
}

export async function loadExamples(): Promise<Example[]> {
  const shipped = shippedFiles();
  const demo = await demoObjects();
  const entries = parse(readFileSync(join(DEMO, 'playground.yaml'), 'utf8')) as readonly Entry[];
  return entries.map(
    ({ files = shipped, objects = demo, change, operation = 'apply', suggestions = [], ...about }) => ({
      ...about,
      workspace: { example: about.id, files, objects, change, operation },
      suggestions: suggestions.map((edit) => ({ label: edit.label, change: change.replace(edit.replace, edit.with) })),
    }),
  );
}

/** The files as they are written, apart from the Secret. */
async function demoObjects(): Promise<string> {
  const texts = demoFiles().map((path) => readFileSync(path, 'utf8'));
  const objects = texts.flatMap((text) => parseAllDocuments(text).map((document) => document.toJS() as Manifest));
  const secrets = (await withGeneratedSecrets(objects)).filter(({ kind }) => kind === 'Secret');
  return texts.with(demoFiles().indexOf(SECRET_FILE), toYaml(secrets)).join('---\n');
}
