import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { parseCheckedObject } from '../../src/app/load.js';
import { documentOfValues } from '../../src/install/installed-config.js';
import { parseValues } from '../../src/install/values.js';
import { PROJECT_ROOT } from '../support/project.js';
import { cliReference } from './cli-reference.js';
import { captures, PAGES, prose, read, yamlExamples } from './pages.js';

function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}

function isBroken(target: string): boolean {
  const [path = '', anchor] = target.split('#');
  if (!existsSync(join(PROJECT_ROOT, path))) return true;
  return (
    anchor !== undefined &&
    !captures(prose(path), /^#+ (.+)/gm)
      .map(anchorOf)
      .includes(anchor)
  );
}

function localLinks(page: string): string[] {
  return captures(prose(page).replace(/`.*?`/g, ''), /\]\((?!https?:)([^)]+)\)/g).map((link) =>
    link.startsWith('#') ? page + link : join(dirname(page), link),
  );
}

function sourceText(directory: string): string {
  return readdirSync(join(PROJECT_ROOT, directory), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(ts|js|eta|yaml|txt|md)$/.test(name))
    .map((name) => read(join(directory, name)))
    .join('\n');
}

describe('references', () => {
  it.each(PAGES)('%s names only existing files and headings', (page) => {
    const paths = captures(prose(page), /`((?:src|test)\/[\w./-]+)`/g);
    expect([...localLinks(page), ...paths].filter(isBroken)).toEqual([]);
  });

  it.each(['src', 'deploy'])('%s cites only existing pages and headings', (directory) => {
    const cited = new Set(captures(sourceText(directory), /\b(docs\/[\w-]+\.md(?:#[\w-]+)?)/g));
    expect(cited.size).toBeGreaterThan(0);
    expect([...cited].filter(isBroken)).toEqual([]);
  });

  it('links every page from the README', () => {
    const linked = ['README.md', ...localLinks('README.md')];
    expect(PAGES.filter((page) => !linked.includes(page))).toEqual([]);
  });

  it('names only existing npm scripts', () => {
    const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
    const named = PAGES.flatMap((page) => captures(read(page), /npm run (\w[\w:]*)/g));
    expect(named.filter((name) => !(name in scripts))).toEqual([]);
  });
});

it('docs/cli.md is up to date (node dist/test/docs/generate.js)', () => {
  expect(read('docs/cli.md')).toBe(cliReference());
});

it('docs/operations.md explains the reason codes of rejections', () => {
  const reasons = captures(sourceText('src/admission'), /\b(?:denied|unjudged)\(\s*'([\w-]+)'/g);
  expect(reasons).toContain('cold');
  expect(reasons.filter((reason) => !read('docs/operations.md').includes(`\`${reason}\``))).toEqual([]);
});

it.each(yamlExamples('values'))('the values in $name are valid', (file) => {
  expect(() => parseCheckedObject(documentOfValues(parseValues([file]), 'rendergate'))).not.toThrow();
});
