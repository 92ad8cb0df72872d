import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import type { Mutant } from './mutants.js';

/** Precompiled templates are found by their content, so a mutated one is compiled again. */
const PARTS = ['package.json', 'deploy', 'dist'];

const TRANSPILE = { loader: 'ts', tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } } } as const;

/** The built form of each mutated file, by its path in the project. Throws unless each edit matches exactly once. */
export function mutatedFiles(mutant: Mutant): Map<string, string> {
  const files = new Map<string, string>();
  for (const { file, find, replace } of [mutant, ...(mutant.also ?? [])]) {
    const path = file.startsWith('deploy/') ? file : join('src', file.replace(/js$/, 'ts'));
    const parts = (files.get(path) ?? readFileSync(join(PROJECT_ROOT, path), 'utf8')).split(find);
    if (parts.length !== 2) throw new Error(`${path} has "${find}" ${parts.length - 1} times; update the mutant`);
    files.set(path, parts.join(replace));
  }
  return new Map(
    [...files].map(([path, text]) =>
      path.startsWith('deploy/')
        ? [path, text]
        : [join('dist', path.replace(/ts$/, 'js')), transformSync(text, TRANSPILE).code],
    ),
  );
}

/** A copy of the built project, which holds one mutant at a time. */
export class ProjectCopy {
  readonly #scratch = makeScratch('rg-mutants-');
  readonly root = this.#scratch.path;

  constructor() {
    for (const part of PARTS) cpSync(join(PROJECT_ROOT, part), join(this.root, part), { recursive: true });
    symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(this.root, 'node_modules'), 'junction');
    // These replace the bundle, so that the server and its render thread load the mutated files.
    writeFileSync(join(this.root, 'dist/bin/render-thread.js'), "import '../src/render/worker/thread-main.js';\n");
    writeFileSync(join(this.root, 'dist/bin/rendergate.js'), "import '../src/cli/main.js';\n");
  }

  async withMutant<T>(mutant: Mutant, use: () => Promise<T>): Promise<T> {
    const files = mutatedFiles(mutant);
    try {
      for (const [path, text] of files) writeFileSync(join(this.root, path), text);
      return await use();
    } finally {
      for (const path of files.keys()) cpSync(join(PROJECT_ROOT, path), join(this.root, path));
    }
  }

  remove(): void {
    this.#scratch.remove();
  }
}
