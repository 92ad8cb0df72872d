import { singleLine } from '../../input/summary.js';
import type { ObjectEvent } from '../../render/protocol/messages.js';
import type { ObjectRef } from '../../render/protocol/objects.js';

export interface Finding {
  /** A note is about a missing object, which another controller would miss too. */
  readonly type: 'blocker' | 'difference' | 'note';
  readonly annotation?: string | undefined;
  readonly message: string;
  readonly fix?: string | undefined;
}

export interface IngressReport {
  readonly namespace: string;
  readonly name: string;
  readonly class: string | null;
  readonly status: keyof typeof STATUS_TEXT;
  readonly findings: readonly Finding[];
}

const STATUS_TEXT = { works: 'works', differs: 'works with differences', blocked: 'blocked' };
const ORDER: readonly Finding['type'][] = ['blocker', 'difference', 'note'];
const MISSING_OBJECT = /(Service|Port|Secret)Missing$|^RedirectWithoutCertificate$/;
const ANNOTATION_FIELD = /metadata\.annotations\["([^"]+)"\]:? ?/;
const ANNOTATION_KEY = /^([\w-]+\.[\w.-]+\/[\w.-]+):? /;

/** `fault` is the reason for which the Ingress could not be rendered or failed the check. */
export function reportOn(
  { namespace, name }: ObjectRef,
  className: string | null,
  events: readonly ObjectEvent[],
  fault: string | undefined,
): IngressReport {
  const all = [...events.flatMap(findingsOf), ...(fault === undefined ? [] : [finding('blocker', fault)])];
  const findings = [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
  findings.sort((a, b) => ORDER.indexOf(a.type) - ORDER.indexOf(b.type));
  const status = ({ blocker: 'blocked', difference: 'differs', note: 'works' } as const)[findings[0]?.type ?? 'note'];
  return { namespace, name, class: className, status, findings };
}

function findingsOf({ namespace, name, type, reason, message, denial }: ObjectEvent): Finding[] {
  if (denial !== undefined) return [{ ...finding('blocker', `${denial.field}: ${denial.reason}`), fix: denial.fix }];
  if (type !== 'Warning') return [];
  return [finding(MISSING_OBJECT.test(reason) ? 'note' : 'difference', message.replace(`${namespace}/${name}: `, ''))];
}

function finding(type: Finding['type'], text: string): Finding {
  const [match = '', annotation] = ANNOTATION_FIELD.exec(text) ?? ANNOTATION_KEY.exec(text) ?? [];
  return { type, annotation, message: text.replace(match, '') };
}

function totals(reports: readonly IngressReport[]): Record<IngressReport['status'], number> {
  const counts = { works: 0, differs: 0, blocked: 0 };
  for (const { status } of reports) counts[status]++;
  return counts;
}

export function reportJson(ingresses: readonly IngressReport[]): string {
  return `${JSON.stringify({ summary: totals(ingresses), ingresses }, null, 2)}\n`;
}

export function reportText(reports: readonly IngressReport[]): string {
  if (reports.length === 0) return 'No Ingresses of other classes found.\n';
  const { works, differs, blocked } = totals(reports);
  const total = `Total: ${works} working, ${differs} with differences, ${blocked} blocked`;
  return `${[...reports.flatMap(linesOf), '', total].map(singleLine).join('\n')}\n`;
}

function linesOf({ namespace, name, class: className, status, findings }: IngressReport): string[] {
  return [
    `${namespace}/${name} (${className === null ? 'no class' : `class ${className}`}): ${STATUS_TEXT[status]}`,
    ...findings.flatMap(({ type, annotation, message, fix }) => [
      `  ${type}: ${annotation === undefined ? '' : `${annotation}: `}${message}`,
      ...(fix === undefined ? [] : [`    fix: ${fix}`]),
    ]),
  ];
}
