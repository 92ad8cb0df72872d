import { type SafeText, text, unique } from 'rendergate';
import { defaultLinesOf, type ExtraContext } from './settings.js';

/**
 * HAProxy adds the filters of compression and of a cache by itself only to a section without others.
 * @param lines The other lines of the section.
 */
export function implicitFilterLines(extraContext: ExtraContext, lines: string): SafeText {
  const all = [...defaultLinesOf(extraContext), lines].join('\n');
  const caches = unique([...all.matchAll(/^\s*http-\w+\s+cache-(?:use|store)\s+([\w.:-]+)/gm)].map(([, name]) => name));
  const filters = /^\s*filter\s+cache\b/m.test(all) ? [] : caches.map((name) => `cache ${name}`);
  if (/^\s*compression\s/m.test(all) && !/^\s*filter\s+comp/m.test(all)) filters.push('compression');
  return text([filters.map((filter) => `  filter ${filter}\n`).join('')]);
}
