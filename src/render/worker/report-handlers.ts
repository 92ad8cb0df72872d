import type { ReportApi } from '../protocol/route-report.js';
import { MarkedRoot } from '../report/marked-root.js';
import { Reporter } from '../report/reporter.js';
import type { Renderer } from './renderer.js';
import type { Handlers } from './request-loop.js';

export function reportHandlers(renderer: Renderer): Pick<Handlers, keyof ReportApi> {
  const { config } = renderer.context.plan;
  const isDeclared = config.components.some(({ effects }) => effects.includes('declareTraffic'));
  let reporter = new Reporter(false);
  return {
    markReports: () => {
      const { accepted, quarantine, stores } = renderer;
      if (!isDeclared || accepted === undefined) return null;
      const quarantined = quarantine
        .entries()
        .map((entry) => ({ entry, object: stores.find(entry.alias, entry.namespace, entry.name) }));
      reporter.mark(new MarkedRoot(config, accepted, quarantined));
      return null;
    },
    nextReports: ({ budgetMs }) => reporter.next(budgetMs),
    repeatReports: () => {
      reporter = reporter.restarted();
      return null;
    },
    resetReports: ({ isLocal = false }) => {
      reporter = new Reporter(isLocal);
      return null;
    },
  };
}
