import { join } from 'node:path';
import { stringify } from 'yaml';
import type * as Table from '../../src/controller/annotations/table.js';
import type * as Equivalents from '../../src/controller/annotations/route-equivalents.js';
import type * as Parents from '../../src/controller/gateway/access/annotations.js';
import type { Annotation } from '../../src/controller/values/annotation.js';
import type * as Prefixes from '../../src/controller/values/prefixes.js';
import { PROJECT_ROOT } from './paths.js';
import { loadModule } from './load-module.js';

const { allRows } = loadModule<typeof Table>('annotations/table');
const { equivalentOnRoutes } = loadModule<typeof Equivalents>('annotations/route-equivalents');
const { appliesToParents } = loadModule<typeof Parents>('gateway/access/annotations');
const { PREFIX } = loadModule<typeof Prefixes>('values/prefixes');

export const ALL_ROWS = allRows().sort((a, b) => (a.name < b.name ? -1 : 1));
export const ANNOTATION_ROWS = ALL_ROWS.filter(({ isNginxOnly }) => !isNginxOnly);
export const ANNOTATIONS_PAGE = join(PROJECT_ROOT, 'docs/reference/annotations.md');

export function annotationsPage(): string {
  return `# Annotations

<!-- Generated from src/controller/features by "npm run manifests". Do not edit. -->

Set these in \`metadata.annotations\` of an Ingress. Each applies to all of its paths. It works on [an HTTPRoute](gateway-api.md#annotations) too, unless its entry says otherwise. Values are strings, so quote numbers and booleans.
A timeout, interval, tolerance or slow start can have several units, as in \`1m30s\`.

An invalid value is denied, and so is an unknown name with the prefix \`${PREFIX}\`. A stored object with an unknown name is served without it.
If the name resembles an access rule, such as \`whitelist-source-range\` or \`auth-uri\`, that object answers 403 instead.
For the annotations of other controllers, see [ingress-nginx compatibility](ingress-nginx.md).

${ANNOTATION_ROWS.map(section).join('\n')}`;
}

/** Nothing for an annotation that simply works on routes. Throws for one whose author has not decided this. */
export function onRoutes(row: Annotation): string | undefined {
  const { name, appliesToRoutes } = row;
  if (appliesToParents(row)) return 'It works on routes, [Gateways and ListenerSets](access.md#gateways) too.';
  // Host ownership reads `delegate-hosts` itself.
  if (appliesToRoutes === true || name === 'delegate-hosts') return undefined;
  const equivalent = equivalentOnRoutes(name);
  if (equivalent === undefined)
    throw new Error(`set appliesToRoutes for ${name}, or list it in annotations/route-equivalents.ts`);
  return 'use' in equivalent ? `With routes, use ${equivalent.use}.` : `Routes lack it, because ${equivalent.because}.`;
}

/** The playground reads its completions from these sections. */
function section(row: Annotation): string {
  const { name, description, expected, example } = row;
  const yaml = stringify({ [PREFIX + name]: example }, { version: '1.1', lineWidth: 0 });
  const paragraphs = [`## ${name}`, description, `Value: ${expected}.`, onRoutes(row), `\`\`\`yaml\n${yaml}\`\`\`\n`];
  return paragraphs.filter((text) => text !== undefined).join('\n\n');
}
