import { List } from 'immutable';
import type { RenderConfig } from '../../config/render-config.js';
import { classNameOf, type IngressClasses, isIngress, isIngressClass } from '../../input/ingress-classes.js';
import { warn } from '../../input/summary.js';
import { overlay } from '../../install/values.js';
import { removal } from '../../manifests/offline-cluster.js';
import { refKey, refLabel } from '../../render/protocol/keys.js';
import type { ObjectEvent } from '../../render/protocol/messages.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { valuesAt } from '../../store/json-path.js';
import { UsageError } from '../../util/usage-error.js';
import { adoptsHosts, sharedHostsOf } from '../adopted-hosts.js';
import type { Engine } from '../offline/engine.js';
import { type CommandEngineOptions, withEngine } from '../offline/with-engine.js';
import { PLACEHOLDER, withoutBlockers } from './bypass.js';
import type { Controller } from './controller.js';
import { blocker, type Finding, findingsOf, generalFindings, settingFindings, type Trial } from './findings.js';
import { booleanOf, IngressFields, stringsAt } from './ingress.js';
import { type ClassGroup, type ControllerReport, type Installation, installationsOf } from './installations.js';
import { NginxModel } from './nginx-model.js';
import { oneInstallOf } from './one-install.js';
import { missingObjects, outagesOf } from './outages.js';
import { type IngressReport, type Report, reportOn } from './report.js';

const TRIAL_CLASS = 'rendergate-migrate';
/** Each round runs the checker, and finds at least one more blocker of each Ingress that has one. */
const MAX_ROUNDS = 50;

/**
 * Moves the Ingresses of other classes to a compatible class in memory, then renders and checks the result with the
 * chart values that the report prints. Each class is tried separately, because an internal and a public class often
 * have the same hosts.
 */
export async function assess(
  options: CommandEngineOptions,
  classes: IngressClasses,
  controllers: readonly Controller[],
): Promise<Omit<Report, 'notJudged'>> {
  const { config, cluster } = options;
  const trial = trialClass(config);
  const foreign = config.watchedResources
    .filter(isIngress)
    .flatMap(({ alias, apiVersion, kind }) =>
      cluster.objectsOf(alias).filter(({ text }) => classes.whyNotServed({ apiVersion, kind, text }, cluster)),
    );
  const installations = installationsOf(controllers, foreign, cluster.objectsOf(trial.alias));
  const ingresses: IngressReport[] = [];
  const nginx = new NginxModel(cluster);
  cluster.apply([trial, ...foreign.map(removal)]);
  const relevant: ControllerReport[] = [];
  for (const { groups, trialSettings, report: controller } of installations) {
    const grants: [string, readonly string[]][] = [];
    const shared = settingFindings(controller.settings, config);
    for (const group of groups) {
      const report = { migrationReport: true, migratedClass: factsOf(group), unsupportedAccessRules: 'deny' };
      const extraContext = overlay(
        config.extraContext,
        { ...trialSettings, ...report },
        'keep',
      ) as RenderConfig['extraContext'];
      const run = { ...options, config: { ...config, extraContext }, muted: ['object quarantined'] };
      cluster.apply(group.ingresses.map(inTrialClass));
      await withEngine(run, async (engine) => {
        ingresses.push(...(await reportsOf(group, engine, nginx, shared)));
        if (adoptsHosts(config)) for (const grant of Object.entries(await sharedHostsOf(engine))) grants.push(grant);
      });
      cluster.apply(group.ingresses.map(removal));
    }
    if (controller.name !== null || groups.some(({ isNginx }) => isNginx) || grants.length > 0)
      relevant.push(withGrants(controller, grants));
  }
  ingresses.sort((a, b) => a.namespace.localeCompare(b.namespace, 'en') || a.name.localeCompare(b.name, 'en'));
  const classNames = cluster.objectsOf(trial.alias).map(({ name }) => name);
  const oneInstall =
    controllers.length > 1
      ? oneInstallOf(installations, classNames, await grantsOfAll(options, installations))
      : undefined;
  return { ingresses, controllers: relevant, ...(oneInstall && { oneInstall }) };
}

/** A host has one owner in all classes of an install. */
async function grantsOfAll(options: CommandEngineOptions, installations: readonly Installation[]): Promise<object> {
  if (!adoptsHosts(options.config)) return {};
  const groups = installations.flatMap(({ controller, groups: own }) => (controller ? own : []));
  options.cluster.apply(groups.flatMap(({ ingresses }) => ingresses.map(inTrialClass)));
  return withEngine({ ...options, muted: ['object quarantined'] }, sharedHostsOf);
}

/** An Ingress that moves on its own arrives after the adoption, so each host that namespaces share needs a grant. */
function withGrants(report: ControllerReport, found: readonly [string, readonly string[]][]): ControllerReport {
  if (found.length === 0) return report;
  const byHost = [...Map.groupBy(found, ([host]) => host)];
  const grants = Object.fromEntries(byHost.map(([host, all]) => [host, [...new Set(all.flatMap(([, to]) => to))]]));
  const message = 'these namespaces share a host; without its grant, only the first of them to move could use the host';
  return {
    ...report,
    values: overlay(report.values, { extraContext: { hostOwnership: { grants } } }, 'keep') as object,
    settings: [...report.settings, { name: 'hostOwnership.grants', status: 'translated', message }],
  };
}

/** What the templates cannot read from one Ingress, and need to tell whether a difference is noticeable. */
function factsOf({ ingresses, controller }: ClassGroup): object {
  const exactHosts = ingresses
    .flatMap((ingress) => new IngressFields(ingress).rules)
    .filter(({ paths }) => paths.some((path) => valuesAt(path, ['pathType'])[0] === 'Exact'))
    .map(({ host }) => host ?? null);
  const flags = controller?.flags;
  return {
    exactHosts: [...new Set(exactHosts)],
    hasSettings: controller !== undefined,
    ignoresPassthrough: flags !== undefined && booleanOf(flags.get('enable-ssl-passthrough')) !== true,
  };
}

interface Attempt {
  readonly original: ObjectChange;
  readonly trial: Trial;
  readonly findings: Finding[];
  /** The revision that is being tried. */
  revision: ObjectChange;
}

/** @param shared The findings that every Ingress of the group gets. */
async function reportsOf(
  group: ClassGroup,
  engine: Engine,
  nginx: NginxModel,
  shared: readonly Finding[],
): Promise<IngressReport[]> {
  if (engine.problem !== undefined) throw new UsageError(`cannot check the Ingresses: ${engine.problem}`);
  const attempts = attemptsOf(group, engine.config);
  const tried = new Set(group.ingresses.map(refKey));
  for (const entry of engine.runtime.coordinator.quarantined)
    if (!tried.has(refKey(entry))) warn(`${refLabel(entry)} is left out: ${entry.reason}`);
  const outages = await outagesOf(group.isNginx ? group.ingresses : [], engine, nginx);
  let open = collect(attempts, engine.events, engine);
  for (let round = 1; open.length > 0 && round < MAX_ROUNDS; round++) {
    // Deleting first discards the accepted revision, which quarantine would serve.
    await engine.store(open.map(({ revision }) => removal(revision)));
    engine.events.length = 0;
    await engine.store(open.map(({ revision }) => revision));
    open = collect(open, engine.events, engine);
  }
  for (const { findings } of open)
    findings.push({ type: 'note', cause: 'TooManyBlockers', message: 'there may be more blockers than are listed' });
  const gaps = engine.notChecked.map((message): Finding => ({ type: 'note', cause: 'NotChecked', message }));
  return attempts.map(({ original, trial, findings }) => {
    // What a blocked Ingress serves says nothing about its corrected revision.
    const own = findings.some(({ type }) => type === 'blocker') ? [] : (outages.get(refKey(original)) ?? []);
    const differences = own.map(({ cause, message }): Finding => ({ type: 'difference', cause, message }));
    const all = [...findings, ...shared, ...differences, ...generalFindings(trial), ...gaps];
    return reportOn(original, classNameOf(original) ?? null, all, missingObjects(original, trial.ingress, nginx));
  });
}

function attemptsOf({ ingresses, isNginx }: ClassGroup, config: RenderConfig): Attempt[] {
  const { extraContext } = config;
  const defaults = Object.fromEntries(stringsAt(extraContext, 'defaultAnnotations'));
  const members = new Set(ingresses.map(({ namespace, name }) => `${namespace}/${name}`));
  return ingresses.map((original) => {
    const ingress = new IngressFields(original, defaults);
    const trial = { ingress, extraContext, isNginx, members };
    return { original, trial, findings: [], revision: inTrialClass(original) };
  });
}

/** Adds the findings of one round. Returns the attempts that have another revision to try. */
function collect(attempts: readonly Attempt[], events: readonly ObjectEvent[], { runtime }: Engine): Attempt[] {
  const eventsOf = List(events).groupBy(refKey);
  const faults = new Map(runtime.coordinator.quarantined.map((entry) => [refKey(entry), entry.reason]));
  return attempts.filter((attempt) => {
    const key = refKey(attempt.original);
    const fault = faults.get(key);
    const isOriginal = attempt.findings.length === 0;
    // Without an annotation, its options would be reported as unused.
    const own = eventsOf.get(key)?.filter(({ compatibility }) => isOriginal || !compatibility?.lacksPrerequisite);
    // The Events of a quarantined Ingress are those of its fallback.
    const found = fault === undefined ? findingsOf(own?.toArray() ?? [], attempt.trial) : [blocker(fault)];
    const blockers = found.filter(({ type }) => type === 'blocker');
    const next = withoutBlockers(attempt.revision, blockers);
    const isReal = ({ message }: Finding): boolean => isOriginal || !message.includes(PLACEHOLDER);
    // The original's verdict on a difference stands, even if it depends on an annotation that has been removed since.
    const isNew = ({ cause, message }: Finding): boolean =>
      !attempt.findings.some((known) => known.cause === cause && known.message === message && known.type !== 'blocker');
    attempt.findings.push(...found.filter(isReal).filter(isNew));
    attempt.revision = next ?? attempt.revision;
    return next !== undefined;
  });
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
