import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { PROJECT_ROOT } from './paths.js';

/** A fix is left out if it only says to undo the meaning, or to read the message. */
const explanation = z.strictObject({ meaning: z.string().min(1), fix: z.string().min(1).optional() });
const reasonTable = z.record(z.string(), explanation);
type ReasonTable = z.infer<typeof reasonTable>;

export const REASONS_PAGE = join(PROJECT_ROOT, 'docs/reference/reasons.md');
export const WARNINGS_BY_TOPIC = z.record(z.string(), reasonTable).parse(readList('warnings'));
export const REJECTIONS = z.strictObject({ denied: reasonTable, unjudged: reasonTable }).parse(readList('rejections'));

export function reasonsPage(): string {
  const topics = Object.entries(WARNINGS_BY_TOPIC).map(([topic, reasons]) => `### ${topic}\n\n${table(reasons)}`);
  return `# Warning and denial reasons

<!-- Generated from scripts/generate/reasons by "npm run manifests". Do not edit. -->

A name such as \`ServiceMissing\` is the reason of a [warning](#warnings). \`kubectl describe\` shows it in an object's Events or status conditions.
A code such as \`refused\` or \`cold\` is the [verdict](verdicts.md) on a change that was [denied](#denied) or [not judged](#not-judged).

## Warnings

The message names the object and the field to correct. Some of these faults also deny the change that adds them, with the code \`refused\`. Your own templates can add other reasons.

${topics.join('\n\n')}

## Denied

The change is invalid, and the current configuration stays in use. The settings named here and below are
[RenderConfig fields](render-config.md#limits-and-timeouts); with Helm, put them under \`config\`.

${table(REJECTIONS.denied)}

## Not judged

rendergate could not reach a verdict. In a cluster, kubectl [retries](verdicts.md#what-clients-do), so you need the fix only if the error persists.

${table(REJECTIONS.unjudged)}
`;
}

function readList(name: string): unknown {
  return parse(readFileSync(join(PROJECT_ROOT, 'scripts/generate/reasons', `${name}.yaml`), 'utf8'));
}

function table(reasons: ReasonTable): string {
  const rows = Object.entries(reasons).map(
    ([reason, { meaning, fix }]) => `| \`${reason}\` | ${fix === undefined ? meaning : `${meaning} ${fix}`} |`,
  );
  return ['| Reason | Meaning and fix |', '| --- | --- |', ...rows.sort()].join('\n');
}
