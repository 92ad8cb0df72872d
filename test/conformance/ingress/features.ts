import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AstBuilder, compile, GherkinClassicTokenMatcher, Parser } from '@cucumber/gherkin';

export type Step = ReturnType<typeof compile>[number]['steps'][number];

export interface Feature {
  readonly background: readonly Step[];
  /** An outline has one scenario for each example. */
  readonly scenarios: readonly { readonly title: string; readonly steps: readonly Step[] }[];
}

/** Parses the folder's `*.feature` files, and leaves out those without scenarios. */
export function readFeatures(folder: string): Feature[] {
  return readdirSync(folder)
    .filter((file) => file.endsWith('.feature'))
    .sort()
    .map((file) => {
      try {
        return parseFeature(file, readFileSync(join(folder, file), 'utf8'));
      } catch (cause) {
        throw new Error(`${file}: ${(cause as Error).message}`, { cause });
      }
    })
    .filter(({ scenarios }) => scenarios.length > 0);
}

function parseFeature(file: string, source: string): Feature {
  const document = new Parser(new AstBuilder(randomUUID), new GherkinClassicTokenMatcher()).parse(source);
  const backgroundLength = document.feature?.children[0]?.background?.steps.length ?? 0;
  const pickles = compile(document, file, randomUUID).filter(({ steps }) => steps.length > 0);
  return {
    background: pickles[0]?.steps.slice(0, backgroundLength) ?? [],
    scenarios: pickles.map(({ name, location, steps }) => ({
      title: `${file}:${location?.line ?? 1} ${name}`,
      steps: steps.slice(backgroundLength),
    })),
  };
}
