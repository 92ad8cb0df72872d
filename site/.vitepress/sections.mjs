import { readFileSync } from 'node:fs';
import { posix } from 'node:path';

/** The readers, groups and pages of the manual's index, as items of the sidebar. */
export function readSections() {
  const sections = [];
  for (const line of readFileSync(new URL('../../docs/README.md', import.meta.url), 'utf8').split('\n')) {
    const [, level, heading] = /^(#{2,3}) (.+)/.exec(line) ?? [];
    const [, title, path] = /^- \[(.+)\]\((.+)\.md\)$/.exec(line) ?? [];
    const groups = sections.at(-1)?.items;
    if (level === '##') sections.push({ text: heading, items: [] });
    else if (level === '###') groups.push({ text: heading, collapsed: true, items: [] });
    else if (title !== undefined) groups.at(-1).items.push({ text: title, link: posix.join('/docs', path) });
  }
  return sections;
}
