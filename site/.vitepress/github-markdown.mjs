// Makes VitePress read the pages as GitHub does, so that one text serves both.
import { existsSync } from 'node:fs';
import { posix } from 'node:path';

const ROOT = new URL('../../', import.meta.url);
const PAGE = /^(docs\/.*|[^/]*)\.md$/;

export function githubSlug(heading) {
  return heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}

export function githubMarkdown(markdown) {
  markdown.core.ruler.push('repository-links', ({ tokens, env }) => {
    for (const { children } of tokens) rewriteLinks(children ?? [], env.relativePath);
  });
  // Vue would evaluate {{ }} in inline code.
  markdown.renderer.rules.code_inline = (tokens, at) =>
    `<code v-pre>${markdown.utils.escapeHtml(tokens[at].content)}</code>`;
}

/** VitePress checks the links to pages. Those to other files are checked here, and lead to the repository. */
function rewriteLinks(tokens, page) {
  for (const [at, token] of tokens.entries()) {
    const href = token.type === 'link_open' ? token.attrGet('href') : null;
    if (href === null || /^(https?:|#)/.test(href)) continue;
    const path = posix.join(posix.dirname(page), href.split('#')[0]);
    if (PAGE.test(path)) token.attrSet('href', href.replace('README.md', 'index.md'));
    else if (!existsSync(new URL(path, ROOT))) throw new Error(`${page} links to ${path}, which does not exist`);
    else if (process.env.DOCS_SOURCE_URL) token.attrSet('href', `${process.env.DOCS_SOURCE_URL}/${path}`);
    else removeLink(tokens, at);
  }
}

function removeLink(tokens, start) {
  const end = tokens.findIndex(({ type }, at) => at > start && type === 'link_close');
  for (const at of [start, end]) Object.assign(tokens[at], { type: 'text', content: '' });
}
