import { List } from 'immutable';
import { stringify } from 'yaml';
import { examples, singleLine } from '../../input/summary.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import type { Setting } from './chart-values.js';
import { COMMON_DIFFERENCES, type Finding } from './findings.js';
import type { ControllerReport } from './installations.js';
import type { OneInstall } from './one-install.js';

export interface IngressReport {
  readonly namespace: string;
  readonly name: string;
  readonly class: string | null;
  readonly status: keyof typeof STATUS_TEXT;
  readonly findings: readonly Finding[];
  /** The Services and Secrets that it names, and that the input lacks. */
  readonly judgedWithout: readonly string[];
}

export interface Report {
  readonly ingresses: readonly IngressReport[];
  readonly controllers: readonly ControllerReport[];
  /** Set if there are several installations of ingress-nginx. */
  readonly oneInstall?: OneInstall;
  /** The Gateways and routes of the input, as "KIND NAMESPACE/NAME". */
  readonly notJudged: readonly string[];
}

interface Cause extends Pick<Finding, 'type' | 'cause'> {
  /** The number of Ingresses. */
  readonly count: number;
}

const STATUS_TEXT = { works: 'works', differs: 'works with differences', blocked: 'blocked' };
const ORDER: readonly Finding['type'][] = ['blocker', 'difference', 'note'];
const COMMON_LINES = [
  'Differences that depend on the application, and that no manifest shows:',
  ...COMMON_DIFFERENCES.map(({ message }) => `  ${message}`),
  'Who is affected, and what to do: docs/guides/migrate.md#differences-that-depend-on-the-application',
];

export function reportOn(
  { namespace, name }: ObjectRef,
  className: string | null,
  all: readonly Finding[],
  judgedWithout: readonly string[],
): IngressReport {
  const findings = [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
  findings.sort((a, b) => ORDER.indexOf(a.type) - ORDER.indexOf(b.type));
  const status = ({ blocker: 'blocked', difference: 'differs', note: 'works' } as const)[findings[0]?.type ?? 'note'];
  return { namespace, name, class: className, status, findings, judgedWithout };
}

function totals(reports: readonly IngressReport[]): Record<IngressReport['status'], number> {
  const counts = { works: 0, differs: 0, blocked: 0 };
  for (const { status } of reports) counts[status]++;
  return counts;
}

/** The blockers and differences, largest first. */
function causesOf(reports: readonly IngressReport[]): Cause[] {
  const causes = new Map<string, Cause>();
  for (const { findings } of reports) {
    const distinct = new Map(findings.map(({ type, cause }) => [`${type} ${cause}`, { type, cause }]));
    for (const [key, one] of distinct)
      if (one.type !== 'note') causes.set(key, { ...one, count: (causes.get(key)?.count ?? 0) + 1 });
  }
  return [...causes].sort(([a, x], [b, y]) => y.count - x.count || a.localeCompare(b, 'en')).map(([, cause]) => cause);
}

export function reportJson({ ingresses, controllers, oneInstall, notJudged }: Report): string {
  const report = {
    summary: totals(ingresses),
    ingresses,
    controllers,
    oneInstall,
    notJudged,
    causes: causesOf(ingresses),
  };
  return `${JSON.stringify({ ...report, commonDifferences: COMMON_DIFFERENCES }, null, 2)}\n`;
}

export function reportText({ ingresses, controllers, oneInstall, notJudged }: Report): string {
  const notes = ingresses.flatMap(({ findings }) => findings.filter(({ type }) => type === 'note').map(textOf));
  const repeated = List(notes)
    .countBy((note) => note)
    .filter((count) => count > 1);
  const noteCounts = [...repeated].sort(([a, x], [b, y]) => y - x || a.localeCompare(b, 'en'));
  const sections = [
    ingresses.length === 0
      ? ['No Ingresses of other classes found.']
      : ingresses.flatMap((report) => ingressLines(report, (note) => !repeated.has(textOf(note)))),
    countLines('Notes on several Ingresses:', noteCounts),
    ingresses.length === 0 ? [] : COMMON_LINES,
    ...controllers.flatMap(controllerSections),
    ...(oneInstall ? oneInstallSections(oneInstall) : []),
    countLines(
      'Ingresses by cause:',
      causesOf(ingresses).map(({ type, cause, count }) => [`${type}: ${cause}`, count]),
    ),
    totalLines(ingresses, controllers),
    notJudgedLines(notJudged),
  ];
  const paragraphs = sections.filter((lines) => lines.length > 0).map((lines) => lines.map(singleLine).join('\n'));
  return `${paragraphs.join('\n\n')}\n`;
}

function ingressLines(report: IngressReport, showsNote: (note: Finding) => boolean): string[] {
  const findings = report.findings.filter((one) => one.type !== 'note' || showsNote(one));
  return [
    `${report.namespace}/${report.name} (${classText(report.class)}): ${STATUS_TEXT[report.status]}`,
    ...(report.judgedWithout.length === 0 ? [] : [`  judged without: ${report.judgedWithout.join(', ')}`]),
    ...findings.flatMap((one) => [
      `  ${one.type}: ${textOf(one)}`,
      ...(one.fix === undefined ? [] : [`    fix: ${one.fix}`]),
    ]),
  ];
}

function textOf({ annotation, message }: Finding): string {
  return annotation === undefined ? message : `${annotation}: ${message}`;
}

function notJudgedLines(titles: readonly string[]): string[] {
  if (titles.length === 0) return [];
  return [
    `Not judged, because migrate reads only Ingresses: ${examples(titles)}`,
    '  to judge the routes of another GatewayClass, run: rendergate review --gateway-class CLASS -f MANIFESTS',
  ];
}

function classText(name: string | null): string {
  return name === null ? 'no class' : `class ${name}`;
}

function controllerSections({ name, classes, values, settings }: ControllerReport): string[][] {
  const subject = `${name ?? 'the Ingresses'} (${classes.map(classText).join(', ') || 'no Ingresses'})`;
  const section = (title: string, status: Setting['status']): string[] => {
    const lines = settings
      .filter((setting) => setting.status === status && setting.message !== undefined)
      .map((setting) => `  ${setting.name}: ${setting.message}`);
    return lines.length === 0 ? [] : [title, ...lines];
  };
  const unneeded = settings.filter(({ status }) => status === 'unneeded').map((setting) => setting.name);
  return [
    [`Chart values for ${subject}. The results above assume them:`, ...yamlLines(values)],
    section('Check these values:', 'translated'),
    section('Settings without an equivalent:', 'unsupported'),
    unneeded.length === 0 ? [] : [`Settings that need no value: ${unneeded.join(', ')}`],
  ];
}

function yamlLines(values: object): string[] {
  const lines = stringify(values, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false }).trimEnd().split('\n');
  return lines.map((line) => `  ${line}`);
}

function oneInstallSections({ values, classes, conflicts, notes }: OneInstall): string[][] {
  if (values === null) {
    const fix = 'make them equal and run this again, or install one release for each, with the values above';
    return [[`One install cannot replace all of them, because they differ in ${conflicts.join(', ')}; ${fix}`]];
  }
  const moves = classes.map(
    ({ controller, from, to }) => `  ${controller} (${from.map(classText).join(', ')}): class ${to}`,
  );
  return [
    ['Chart values for one install that replaces all of them:', ...yamlLines(values)],
    ['The classes in that install:', ...moves],
    notes.length === 0 ? [] : ['Check in that install:', ...notes.map((note) => `  ${note}`)],
  ];
}

/** @param rows Largest first. */
function countLines(title: string, rows: readonly (readonly [text: string, count: number])[]): string[] {
  const width = String(rows[0]?.[1]).length;
  return rows.length === 0
    ? []
    : [title, ...rows.map(([text, count]) => `  ${String(count).padStart(width)}  ${text}`)];
}

function totalLines(ingresses: readonly IngressReport[], controllers: readonly ControllerReport[]): string[] {
  const { works, differs, blocked } = totals(ingresses);
  const partial = ingresses.filter(({ judgedWithout }) => judgedWithout.length > 0).length;
  const lost = controllers.flatMap(({ settings }) => settings).filter(({ status }) => status === 'unsupported');
  return [
    ...(ingresses.length === 0 ? [] : [`Total: ${works} working, ${differs} with differences, ${blocked} blocked`]),
    ...(partial === 0 ? [] : [`Judged without their Services or Secrets, which can hide a difference: ${partial}`]),
    ...(lost.length === 0 ? [] : [`Settings without an equivalent, which can affect every Ingress: ${lost.length}`]),
  ];
}
