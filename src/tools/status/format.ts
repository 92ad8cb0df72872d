import { columns } from '../columns.js';
import { printable } from '../explain/report.js';
import { ROUTE_STATES } from '../../render/protocol/route-report.js';
import type { PodStatus, Problem, StatusReport } from './report.js';

/** The text shows this many. JSON has them all. */
const MAX_PROBLEMS = 30;
const MAX_DENIALS = 10;
const ADOPTED_TITLE =
  'Adopted hosts. To keep them shared in a rebuilt cluster, copy these to extraContext.hostOwnership.grants';

export function statusLines(report: StatusReport): readonly string[] {
  const { namespace, configuration, servers, proxies, followers, routes, denials, problems, warnings, gaps } = report;
  const counts = ROUTE_STATES.flatMap((state) => (routes[state] === undefined ? [] : `${routes[state]} ${state}`));
  const podCells = ({ name, ready, restarts }: PodStatus): string[] => [name, ready ? 'yes' : 'no', `${restarts}`];
  const routeCells = ['Routes:', `${counts.join(', ') || 'none'}${gaps.length > 0 ? ' (unverified)' : ''}`];
  const ofInstall = [
    ['Namespace:', namespace],
    ['Configuration:', configuration.source ?? 'unknown'],
    ['Published:', configuration.published ?? 'unknown'],
    ...(followers === undefined ? [] : [['Followers:', `${followers.length} connected`]]),
  ];
  return [
    ...(gaps.length > 0 ? ['This report is incomplete. See "Could not be seen" below.', ''] : []),
    ...columns([
      ...(report.scope === undefined ? ofInstall : [['Namespace:', report.scope]]),
      ...(followers === undefined ? [routeCells] : []),
    ]),
    ...table(
      ['SERVER', 'READY', 'RESTARTS', 'ROLE', 'CONFIGURATION'],
      servers.map((one) => [...podCells(one), one.leader ? 'leader' : 'standby', one.configuration ?? 'unknown']),
    ),
    ...table(
      ['PROXY', 'READY', 'RESTARTS', 'HAPROXY', 'STATE'],
      proxies.map((one) => [...podCells(one), one.haproxyVersion ?? '', one.state]),
    ),
    ...table(
      ['FOLLOWER', 'STATE'],
      (followers ?? []).map(({ name, state }) => [printable(name), state]),
    ),
    ...section(ADOPTED_TITLE, Object.entries(report.adoptedHosts ?? {}), MAX_PROBLEMS, (grant) => [grantLine(grant)]),
    ...section('Recent denials', denials, MAX_DENIALS, ({ time, user, operation, object, count, message }) => [
      `${time.slice(0, 19)}Z ${user}: ${operation} ${object}${count > 1 ? ` (${count} times)` : ''}`,
      `  ${message}`,
    ]),
    ...section('Warnings', warnings, MAX_PROBLEMS, problemLines),
    ...attentionLines(problems, gaps),
    ...(problems.length + warnings.length + gaps.length === 0 ? ['', 'Nothing needs attention.'] : []),
  ];
}

/** Each section starts with an empty line. */
export function attentionLines(problems: readonly Problem[], gaps: readonly string[]): readonly string[] {
  return [
    ...section('Could not be seen', gaps, Infinity, (gap) => [gap]),
    ...section('Needs attention', problems, MAX_PROBLEMS, problemLines),
  ];
}

function grantLine([host, namespaces]: readonly [string, readonly string[]]): string {
  return `"${host}": ["${namespaces.join('", "')}"]`;
}

function problemLines({ subject, type, cause, fix }: Problem): string[] {
  return [`${subject}: ${type}`, `  cause: ${cause}`, `  fix:   ${fix}`];
}

function table(titles: readonly string[], rows: readonly (readonly string[])[]): readonly string[] {
  return rows.length === 0 ? [] : ['', ...columns([titles, ...rows])];
}

function section<T>(title: string, items: readonly T[], most: number, linesOf: (item: T) => string[]): string[] {
  const rest = items.length > most ? [`and ${items.length - most} more; -o json lists them all`] : [];
  const lines = [...items.slice(0, most).flatMap(linesOf), ...rest].map((line) => `  ${printable(line)}`);
  return items.length === 0 ? [] : ['', `${title}:`, ...lines];
}
