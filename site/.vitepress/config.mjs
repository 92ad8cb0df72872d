import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { withMermaid } from 'vitepress-plugin-mermaid';
import { githubMarkdown, githubSlug } from './github-markdown.mjs';
import { narrowLayout } from './narrow-layout.mjs';
import { miniSearch } from './search.mjs';
import { readSections } from './sections.mjs';

const sections = readSections();
const folders = readdirSync(new URL('../..', import.meta.url)).filter((name) => !name.endsWith('.md'));
const vue = dirname(createRequire(import.meta.url).resolve('vue/package.json'));

export default withMermaid({
  title: 'rendergate',
  description: 'An Ingress and Gateway API controller that has HAProxy check each change',
  base: `${process.env.DOCS_BASE_PATH ?? ''}/`,
  // The manual links to pages in the root of the repository, such as the changelog.
  srcDir: '..',
  srcExclude: folders.filter((name) => name !== 'docs').map((name) => `${name}/**`),
  rewrites: { 'README.md': 'index.md', 'docs/README.md': 'docs/index.md' },
  markdown: {
    attrs: { disable: true },
    anchor: { slugify: githubSlug },
    languageAlias: { eta: 'erb', haproxy: 'ini', promql: 'ini' },
    config: (markdown) => markdown.use(githubMarkdown).use(narrowLayout),
  },
  mermaid: { flowchart: { wrappingWidth: 260 }, sequence: { mirrorActors: false } },
  // The pages are outside this package, so they cannot find its Vue.
  vite: { resolve: { alias: { vue } }, publicDir: false, build: { chunkSizeWarningLimit: 2000 } },
  themeConfig: {
    nav: sections.map(({ text, items }) => ({ text, link: items[0].items[0].link })),
    sidebar: sections,
    outline: [2, 3],
    search: { provider: 'local', options: { miniSearch } },
  },
});
