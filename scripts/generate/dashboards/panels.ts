// What both dashboards are made of.
import type { Builder } from '@grafana/grafana-foundation-sdk/cog';
import {
  DashboardBuilder,
  DatasourceVariableBuilder,
  type Panel,
  QueryVariableBuilder,
  ThresholdsConfigBuilder,
  ThresholdsMode,
  VariableRefresh,
  VariableSort,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { DataqueryBuilder } from '@grafana/grafana-foundation-sdk/prometheus';
import { PanelBuilder as StatBuilder } from '@grafana/grafana-foundation-sdk/stat';
import { PanelBuilder as GraphBuilder } from '@grafana/grafana-foundation-sdk/timeseries';

const DATA_SOURCE = { type: 'prometheus', uid: '${datasource}' };

export const ROUTE = 'object_namespace, object_kind, object_name';
export const ROUTE_LEGEND = '{{object_kind}} {{object_namespace}}/{{object_name}}';

export function variable(name: string, label: string, query: string): QueryVariableBuilder {
  return new QueryVariableBuilder(name)
    .label(label)
    .datasource(DATA_SOURCE)
    .query(query)
    .refresh(VariableRefresh.OnTimeRangeChanged)
    .sort(VariableSort.AlphabeticalAsc);
}

function query(expr: string): DataqueryBuilder {
  return new DataqueryBuilder().refId('A').expr(expr);
}

/** A current value that is green on one side of `limit`, and red on the other. */
export function stat(title: string, expr: string, good: 'below' | 'from', limit: number): StatBuilder {
  const [low, high] = good === 'below' ? ['green', 'red'] : ['red', 'green'];
  const steps = [
    { color: low, value: null },
    { color: high, value: limit },
  ];
  return new StatBuilder()
    .title(title)
    .span(4)
    .height(4)
    .datasource(DATA_SOURCE)
    .thresholds(new ThresholdsConfigBuilder().mode(ThresholdsMode.Absolute).steps(steps))
    .withTarget(query(expr).instant());
}

export function graph(title: string, unit: string, expr: string, legend: string): GraphBuilder {
  return new GraphBuilder()
    .title(title)
    .span(8)
    .height(8)
    .datasource(DATA_SOURCE)
    .unit(unit)
    .min(0)
    .withTarget(query(expr).legendFormat(legend));
}

/** @param selector A metric with its labels. */
export function rateBy(labels: string, selector: string): string {
  return `sum by (${labels}) (rate(${selector}[$__rate_interval]))`;
}

/** @param selector The buckets of a histogram. */
export function quantileBy(quantile: number, labels: string, selector: string): string {
  return `histogram_quantile(${quantile}, ${rateBy(`le, ${labels}`, selector)})`;
}

interface Dashboard {
  readonly uid: string;
  readonly title: string;
  readonly variables: readonly QueryVariableBuilder[];
  readonly panels: readonly Builder<Panel>[];
}

export function dashboardJson({ uid, title, variables, panels }: Dashboard): string {
  const dashboard = new DashboardBuilder(title)
    .uid(uid)
    .tags(['haproxy', 'ingress'])
    .refresh('30s')
    .time({ from: 'now-3h', to: 'now' })
    .withVariable(new DatasourceVariableBuilder('datasource').label('Data source').type('prometheus'));
  for (const one of variables) dashboard.withVariable(one);
  for (const panel of panels) dashboard.withPanel(panel);
  const built = dashboard.build();
  const numbered = built.panels?.map((panel, at) => ({ id: at + 1, ...panel }));
  return `${JSON.stringify({ ...built, panels: numbered }, undefined, 2)}\n`;
}
