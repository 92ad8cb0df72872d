import { List } from 'immutable';
import type { RenderConfig } from '../../config/render-config.js';
import { classNameOf, type IngressClasses, isIngress, isIngressClass } from '../../input/ingress-classes.js';
import { warn } from '../../input/summary.js';
import { objectLabel, refKey } from '../../render/protocol/keys.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { UsageError } from '../../util/usage-error.js';
import type { Engine } from '../offline/engine.js';
import { type CommandEngineOptions, withEngine } from '../offline/with-engine.js';
import { type IngressReport, reportOn } from './report.js';

const TRIAL_CLASS = 'rendergate-migrate';

/**
 * Moves the Ingresses of other classes to a compatible class in memory, then renders and checks the result.
 * Each class is tried separately, because an internal and a public class often have the same hosts.
 */
export async function assess(options: CommandEngineOptions, classes: IngressClasses): Promise<IngressReport[]> {
  const { config, cluster } = options;
  const trial = trialClass(config);
  const foreign = config.watchedResources
    .filter(isIngress)
    .flatMap(({ alias, apiVersion, kind }) =>
      cluster.objectsOf(alias).filter(({ text }) => classes.whyNotServed({ apiVersion, kind, text }, cluster)),
    );
  const extraContext = { ...config.extraContext, migrationReport: true, unsupportedAccessRules: 'deny' };
  const run = { ...options, config: { ...config, extraContext }, muted: ['object quarantined'] };
  const reports: IngressReport[] = [];
  cluster.apply([trial, ...foreign.map(removed)]);
  for (const group of List(foreign).groupBy(classNameOf).values()) {
    const ingresses = group.toArray();
    cluster.apply(ingresses.map(inTrialClass));
    reports.push(...(await withEngine(run, (engine) => reportsOf(ingresses, engine))));
    cluster.apply(ingresses.map(removed));
  }
  return reports.sort((a, b) => a.namespace.localeCompare(b.namespace, 'en') || a.name.localeCompare(b.name, 'en'));
}

function reportsOf(ingresses: readonly ObjectChange[], { events, problem, runtime }: Engine): IngressReport[] {
  if (problem !== undefined) throw new UsageError(`cannot check the Ingresses: ${problem}`);
  const eventsOf = List(events).groupBy(refKey);
  const faults = new Map(runtime.coordinator.quarantined.map((entry) => [refKey(entry), entry]));
  const reports = ingresses.map((ingress) => {
    const key = refKey(ingress);
    return reportOn(ingress, classNameOf(ingress) ?? null, eventsOf.get(key)?.toArray() ?? [], faults.get(key)?.reason);
  });
  for (const ingress of ingresses) faults.delete(refKey(ingress));
  for (const { alias, namespace, name, reason } of faults.values())
    warn(`${objectLabel(alias, namespace, name)} is left out: ${reason}`);
  return reports;
}

function trialClass({ watchedResources, extraContext }: RenderConfig): ObjectChange {
  const watched = watchedResources.find(isIngressClass);
  const { controller, unsupportedAccessRules } = extraContext;
  // Other templates would ignore the annotations, and every Ingress would appear to work.
  if (watched === undefined || typeof controller !== 'string' || unsupportedAccessRules === undefined)
    throw new UsageError('migrate needs the shipped configuration or one that extends it; leave out --config');
  const { alias, apiVersion, kind } = watched;
  const metadata = { name: TRIAL_CLASS, annotations: { 'rendergate.dev/compatibility': 'ingress-nginx' } };
  const text = JSON.stringify({ apiVersion, kind, metadata, spec: { controller } });
  return { alias, namespace: '', name: TRIAL_CLASS, text };
}

function inTrialClass(ingress: ObjectChange): ObjectChange {
  const object = JSON.parse(ingress.text ?? '{}') as { spec?: object };
  return { ...ingress, text: JSON.stringify({ ...object, spec: { ...object.spec, ingressClassName: TRIAL_CLASS } }) };
}

function removed(object: ObjectChange): ObjectChange {
  return { ...object, text: undefined };
}
