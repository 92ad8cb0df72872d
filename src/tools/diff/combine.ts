import type { FileAccount } from './file-coverage.js';
import { digestOfFindings } from './findings.js';
import { type DiffReport, type EnvironmentReport, type FullReport, impactReportOf, verdictOf } from './report.js';

export interface Compared {
  readonly report: EnvironmentReport;
  readonly findings: readonly string[];
}

interface Context {
  readonly unaffected: readonly string[];
  readonly files: readonly FileAccount[];
  readonly accept: readonly string[];
}

/** The report on all environments. It has once what several of them have in common. */
export function combine(compared: readonly Compared[], { unaffected, files, accept }: Context): FullReport {
  const reports = compared.map(({ report }) => report);
  const all = <T>(listOf: (report: DiffReport) => readonly T[]): T[] => {
    const seen = new Set<string>();
    return reports.flatMap((report) => {
      const fresh = listOf(report).filter((one) => !seen.has(JSON.stringify(one)));
      for (const one of fresh) seen.add(JSON.stringify(one));
      return fresh;
    });
  };
  const impacts = all(({ impact }) => impact.impacts);
  const isDeclared = reports.every(({ impact }) => impact.isDeclared);
  const hold = reports.find((report) => report.hold !== undefined)?.hold;
  const changes = all((one) => one.changes);
  const errors = all((one) => one.errors);
  const failedOn = all((one) => one.failedOn);
  const rank = ({ reload }: DiffReport): number => ['none', 'runtime', 'reload'].indexOf(reload.action);
  const digest = digestOfFindings(
    compared.flatMap(({ report, findings }) => findings.map((finding) => `${report.name} ${finding}`)),
  );
  const isAccepted = accept.includes(digest);
  return {
    controller: reports.some(({ controller }) => controller === 'rendergate') ? 'rendergate' : 'other',
    verdict: verdictOf(changes, errors),
    errors,
    notes: all(({ notes }) => notes),
    coverage: {
      unseen: all(({ coverage }) => coverage.unseen),
      otherChanges: all(({ coverage }) => coverage.otherChanges),
      files,
    },
    changes,
    deleted: all(({ deleted }) => deleted),
    impact: impactReportOf(impacts, isDeclared),
    reload: reports.reduce((worst, one) => (rank(one) > rank(worst) ? one : worst)).reload,
    ...(hold && { hold }),
    failedOn: isAccepted ? [] : failedOn,
    ...(failedOn.length > 0 && { findings: { types: failedOn, digest, isAccepted } }),
    environments: reports.filter(({ name }) => !unaffected.includes(name)),
    unaffected,
  };
}
