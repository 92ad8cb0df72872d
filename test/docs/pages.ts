import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PROJECT_ROOT } from '../support/project.js';

export interface CodeBlock {
  readonly language: string;
  /** The file that the reader saves the block as. */
  readonly title: string | undefined;
  readonly text: string;
}

const FENCE = /^```(\w*)(?: title="(.+)")?\n([^]*?)^```$/gm;

/** The manual, as paths from the project root. */
export const PAGES: readonly string[] = [
  'README.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  ...readdirSync(join(PROJECT_ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).map((name) => `docs/${name}`),
].filter((path) => path.endsWith('.md'));

/** For contributors: the design of one part, beside its code. */
export const DESIGN_NOTES: readonly string[] = readdirSync(join(PROJECT_ROOT, 'src'), {
  recursive: true,
  encoding: 'utf8',
})
  .filter((name) => name.endsWith('README.md'))
  .map((name) => `src/${name}`);

/** The page whose commands need a cluster. */
export const TUTORIAL = 'docs/getting-started/first-ingress.md';

/** Its commands need real nodes (test/node). */
export const PROMETHEUS_TUTORIAL = 'docs/getting-started/prometheus-rules.md';

/** So do its commands. */
export const SHARED_GATEWAY_GUIDE = 'docs/guides/shared-gateway.md';

/** These run with oauth2-proxy, in a test of their own. */
export const LOGINS = ['docs/tasks/browser-login.md', 'docs/tasks/private-gateway.md'];

/** It starts in a cluster without rendergate. */
export const TWO_CLASSES = 'docs/tasks/internal-class.md';

/** The pages that need a cluster with rendergate. All build on the first. */
export const TASKS = [
  ...new Set(['docs/tasks/expose.md', ...PAGES.filter((page) => page.startsWith('docs/tasks/'))]),
].filter((page) => ![...LOGINS, TWO_CLASSES].includes(page));

export function read(path: string): string {
  return readFileSync(join(PROJECT_ROOT, path), 'utf8');
}

export function prose(page: string): string {
  return read(page).replace(FENCE, '');
}

export function codeBlocks(page: string): CodeBlock[] {
  return [...read(page).matchAll(FENCE)].map(([, language = '', title, text = '']) => ({ language, title, text }));
}

/** The first group of each match. */
export function captures(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, group = '']) => group);
}

/** The YAML blocks that are not files of a tutorial. Those without a `kind` are chart values. */
export function yamlExamples(type: 'RenderConfig' | 'values'): { name: string; text: string }[] {
  // test/controller/annotations.test.ts renders the examples of that page.
  return PAGES.filter((page) => page !== 'docs/reference/annotations.md').flatMap((page) =>
    codeBlocks(page)
      .filter(({ language, title }) => language === 'yaml' && title === undefined)
      .map(({ text }, index) => ({ name: `${page} #${index + 1}`, text }))
      .filter(({ text }) => (/^kind: (\w+)/m.exec(text)?.[1] ?? 'values') === type),
  );
}
