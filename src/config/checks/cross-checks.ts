import { CLUSTER_SCOPED } from '../resources/cluster-scoped.js';
import { MAIN_FILE } from '../render-config.js';
import { type Diagnostics, type FieldPath, hintFor, nearest } from '../mistakes/diagnostics.js';
import { checkFollowers } from './follower-checks.js';
import { groupCircles } from './group-circles.js';
import { checkProjections } from './projection-checks.js';
import { type ConfigDocument, shown } from '../schema/schema.js';
import { entriesOf } from '../schema/schema-issues.js';
import { checkStatusLists } from './status-lists.js';
import { parsePath } from '../../store/json-path.js';

type Spec = ConfigDocument['spec'];

/** Names that the document gives, also where the rest of an entry is wrong: they are not missing. */
export interface KnownNames {
  readonly aliases: ReadonlySet<string>;
  readonly groups: ReadonlySet<string>;
  /** Groups of which a component may publish values, as far as its effects can be read. */
  readonly publishing: ReadonlySet<string>;
}

export function namesIn(root: unknown): KnownNames {
  const spec = recordOf(recordOf(root)['spec']);
  const components = Object.values(recordOf(spec['components'])).map(recordOf);
  return {
    aliases: new Set(Object.keys(recordOf(spec['watchedResources']))),
    groups: groupsOf(components),
    publishing: groupsOf(components.filter(({ effects }) => mayPublish(effects))),
  };
}

function groupsOf(components: readonly Readonly<Record<string, unknown>>[]): ReadonlySet<string> {
  return new Set(components.map(({ group }) => group).filter((group) => typeof group === 'string'));
}

function mayPublish(effects: unknown): boolean {
  return Array.isArray(effects) ? effects.some((effect) => !SILENT.includes(effect as string)) : Boolean(effects);
}

/** Effects that publish nothing for a folder. */
const SILENT: readonly string[] = ['recordEvent', 'statusPatch', 'deriveResource', 'backendPlan', 'declareTraffic'];

function recordOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>) : {};
}

/** What the shape of single fields can't say: names that have to exist, combinations that can't work. */
export function crossCheck({ spec }: ConfigDocument, names: KnownNames, diagnostics: Diagnostics): void {
  checkResources(spec, 'watchedResources', diagnostics);
  checkResources(spec, 'controllerResources', diagnostics);
  checkStatusLists(spec, diagnostics);
  checkRequires(spec, names, diagnostics);
  checkRequirementCycles(spec, diagnostics);
  checkComponents(spec, names, diagnostics);
  checkOwners(spec, diagnostics);
  checkProjections(spec.components, diagnostics);
  checkFollowers(spec.components, diagnostics);
  checkGroups(spec, diagnostics);
  checkOutputs(spec, names, diagnostics);
  checkApply(spec, diagnostics);
  checkLimits(spec, diagnostics);
}

/** A review changes one store, so a second watch of a kind must be on demand or conditional, and not reviewed. */
function checkResources(
  spec: Spec,
  section: 'watchedResources' | 'controllerResources',
  diagnostics: Diagnostics,
): void {
  const first = new Map<string, string>();
  const resources: Readonly<Record<string, Spec[typeof section][string]>> = spec[section];
  for (const [alias, resource] of Object.entries(resources)) {
    const { apiVersion, kind, ignoreFields, namespaces = [] } = resource;
    const path = ['spec', section, alias];
    checkDuplicates(namespaces, [...path, 'namespaces'], diagnostics);
    if (resource.store === 'onDemand') checkKeys(resource.indexBy, [...path, 'indexBy'], diagnostics);
    if (namespaces.length > 0 && CLUSTER_SCOPED.has(kind))
      diagnostics.add([...path, 'namespaces'], `${kind} has no namespace; leave the field out`);
    if (resource.absentIfForbidden !== undefined && !resource.optional)
      diagnostics.add([...path, 'absentIfForbidden'], 'needs optional: true');
    const isReviewed = 'review' in resource && resource.review === true;
    const isLookupOnly = resource.store === 'onDemand' && !isReviewed;
    const isConditional = resource.requires !== undefined || 'whenAnySetting' in resource;
    const key = isConditional && !isReviewed ? alias : `${apiVersion} ${kind} ${isLookupOnly}`;
    const other = first.get(key);
    if (other === undefined) first.set(key, alias);
    else diagnostics.add([...path, 'kind'], `${kind} of ${apiVersion} is watched already, as "${other}"`);
    ignoreFields.forEach((field, at) => {
      if (!IDENTITY.has(parsePath(field).join('.'))) return;
      diagnostics.add([...path, 'ignoreFields', at], `${field} holds the object's name, which can't be left out`);
    });
  }
}

/** Keys have to be known before anybody has read the object. */
function checkKeys(indexBy: readonly string[], path: FieldPath, diagnostics: Diagnostics): void {
  indexBy.forEach((key, at) => {
    if (parsePath(key)[0] === 'metadata') return;
    diagnostics.add([...path, at], `${key} is not in metadata; with store: onDemand only metadata can be indexed`);
  });
}

const IDENTITY: ReadonlySet<string> = new Set(['', 'metadata', 'metadata.name', 'metadata.namespace']);

function checkRequires(spec: Spec, names: KnownNames, diagnostics: Diagnostics): void {
  for (const section of ['watchedResources', 'controllerResources', 'snippets', 'outputs'] as const) {
    for (const [name, { requires = [] }] of Object.entries<{ requires?: string[] | undefined }>(spec[section]))
      checkAliases(requires, ['spec', section, name, 'requires'], names, diagnostics);
  }
  for (const [at, { requires = [] }] of spec.apply.kinds.entries())
    checkAliases(requires, ['spec', 'apply', 'kinds', at, 'requires'], names, diagnostics);
}

function checkRequirementCycles({ watchedResources }: Spec, diagnostics: Diagnostics): void {
  for (const [alias, { requires }] of Object.entries(watchedResources)) {
    const required = new Set(requires);
    for (const other of required) watchedResources[other]?.requires?.forEach((next) => required.add(next));
    if (required.has(alias))
      diagnostics.add(['spec', 'watchedResources', alias, 'requires'], `leads back to ${alias}; remove the cycle`);
  }
}

function checkComponents(spec: Spec, names: KnownNames, diagnostics: Diagnostics): void {
  for (const [name, component] of Object.entries(spec.components)) {
    const path = ['spec', 'components', name];
    const { source, sources, requires, mode } = component;
    const given = [source, sources, component.bindings].filter((one) => one !== undefined);
    if (given.length !== 1 && mode === undefined) {
      const message = 'needs one of source, sources and bindings: the aliases whose objects it runs for';
      diagnostics.add(path, message);
    }
    if (source !== undefined) checkAlias(source, [...path, 'source'], names, diagnostics);
    if (sources?.length === 0 && !requires?.length)
      diagnostics.add([...path, 'sources'], 'is empty; name at least one alias of watchedResources');
    checkAliases(sources ?? [], [...path, 'sources'], names, diagnostics);
    checkAliases(requires, [...path, 'requires'], names, diagnostics);
    checkOnDemand(spec, component, path, diagnostics);
    checkDuplicates(component.effects, [...path, 'effects'], diagnostics);
    if (component.effects.includes('backendPlan') && component.kind !== 'haproxy')
      diagnostics.add([...path, 'kind'], `${component.kind}, but backends are written for haproxy`);
    checkDuplicates(component.whenAnyPathExists ?? [], [...path, 'whenAnyPathExists'], diagnostics);
    checkGroupNames(component.consumes, [...path, 'consumes'], component.group, names, diagnostics, false);
    checkGroupNames(
      component.optionalConsumes,
      [...path, 'optionalConsumes'],
      component.group,
      names,
      diagnostics,
      true,
    );
  }
}

function checkOnDemand(
  { watchedResources }: Spec,
  component: Spec['components'][string],
  path: FieldPath,
  diagnostics: Diagnostics,
): void {
  for (const [alias, place] of sourcePlaces(component)) {
    if (!Object.hasOwn(watchedResources, alias) || watchedResources[alias]?.store !== 'onDemand') continue;
    const message = `${alias} has store: onDemand, so it cannot be a source; read single objects with resources.${alias}.find()`;
    diagnostics.add([...path, ...place], message);
  }
}

/**
 * Checks the components that derive objects. A source has at most one, and it cannot depend on another group, because
 * it runs first. The sources from a bindings template are checked when that is rendered.
 */
function checkOwners({ components }: Spec, diagnostics: Diagnostics): void {
  const owners = new Map<string, string>();
  for (const [name, component] of Object.entries(components)) {
    if (!component.effects.includes('deriveResource')) continue;
    const path = ['spec', 'components', name];
    for (const field of ['whenAnyPathExists', 'consumes', 'optionalConsumes'] as const) {
      if ((component[field] ?? []).length > 0) diagnostics.add([...path, field], UNFIT_FOR_OWNERS[field]);
    }
    for (const [alias, place] of sourcePlaces(component)) {
      const other = owners.get(alias);
      if (other === undefined) owners.set(alias, name);
      else diagnostics.add([...path, ...place], alreadyOwned(alias, other));
    }
  }
}

const EARLY = 'a component with the effect deriveResource runs before every other one, so it';
const UNFIT_FOR_OWNERS = {
  whenAnyPathExists: `${EARLY} cannot use whenAnyPathExists, which applies to derived objects; test for the path in its template`,
  consumes: `${EARLY} can't consume a group; read the objects themselves`,
  optionalConsumes: `${EARLY} can't consume a group; read the objects themselves`,
};

function alreadyOwned(alias: string, owner: string): string {
  return `${shown(alias)} has an owner already, component ${owner}: one component derives the objects of a source; join the two`;
}

function sourcePlaces({ source, sources }: Spec['components'][string]): readonly [alias: string, place: FieldPath][] {
  const one: [string, FieldPath][] = source === undefined ? [] : [[source, ['source']]];
  return [...one, ...(sources ?? []).map((alias, at): [string, FieldPath] => [alias, ['sources', at]])];
}

function checkAliases(aliases: readonly string[], path: FieldPath, names: KnownNames, diagnostics: Diagnostics): void {
  aliases.forEach((alias, at) => checkAlias(alias, [...path, at], names, diagnostics));
  checkDuplicates(aliases, path, diagnostics);
}

function checkAlias(alias: string, path: FieldPath, { aliases }: KnownNames, diagnostics: Diagnostics): void {
  // To look for the nearest of many names takes its time.
  if (aliases.has(alias) || diagnostics.isFull) return;
  const hint = hintFor(alias, aliases);
  diagnostics.add(path, `${shown(alias)} is not an alias in spec.watchedResources${hint}`);
}

function checkDuplicates(values: readonly string[], path: FieldPath, diagnostics: Diagnostics): void {
  const seen = new Set<string>();
  values.forEach((value, at) => {
    if (seen.has(value)) diagnostics.add([...path, at], `${shown(value)} is named twice`);
    seen.add(value);
  });
}

function checkGroupNames(
  consumed: readonly string[],
  path: FieldPath,
  own: string,
  names: KnownNames,
  diagnostics: Diagnostics,
  isOptional: boolean,
): void {
  checkDuplicates(consumed, path, diagnostics);
  consumed.forEach((group, at) => {
    if (group === own) diagnostics.add([...path, at], `a component can't consume its own group "${group}"`);
    // A name that is nearly another's is a slip in any case.
    else if (!isOptional || nearest(group, [...names.groups]) !== undefined)
      checkGroup(group, [...path, at], names, diagnostics);
  });
}

function checkGroup(group: string, path: FieldPath, { groups }: KnownNames, diagnostics: Diagnostics): void {
  if (!groups.has(group) && !diagnostics.isFull)
    diagnostics.add(path, `no component writes the group ${shown(group)}${hintFor(group, groups)}`);
}

/** One kind for each group, and no group that waits for itself. */
function checkGroups(spec: Spec, diagnostics: Diagnostics): void {
  const first = new Map<string, { name: string; kind: string }>();
  for (const [name, { group, kind }] of Object.entries(spec.components)) {
    const other = first.get(group);
    if (other === undefined) first.set(group, { name, kind });
    else if (other.kind !== kind) {
      const path = ['spec', 'components', name, 'kind'];
      diagnostics.add(path, `${kind}, but component ${other.name} writes the same group "${group}" as ${other.kind}`);
    }
  }
  for (const { groups, component, field, index } of groupCircles(spec.components)) {
    const path = ['spec', 'components', component, field, index];
    diagnostics.add(path, `the groups consume each other in a cycle: ${groups.join(' -> ')}`);
  }
}

/** Relative, below the output directory, nothing hidden: `haproxy.cfg`, `certs/`. */
const FILE_NAME = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;
const OUTPUT_NAME = /^[A-Za-z0-9][A-Za-z0-9._-]*(\/[A-Za-z0-9][A-Za-z0-9._-]*)*\/?$/;

function checkOutputs(spec: Spec, names: KnownNames, diagnostics: Diagnostics): void {
  const outputs = new Map(Object.keys(spec.outputs).map((name) => [name.replace(/\/$/, ''), name]));
  for (const [name, output] of Object.entries(spec.outputs)) {
    const path = ['spec', 'outputs', name];
    if (!OUTPUT_NAME.test(name)) {
      diagnostics.addToName(path, 'is not a relative file name of letters, digits, ".", "_", "-" and "/"');
    }
    const around = outputAround(name, outputs);
    if (around !== undefined) diagnostics.addToName(path, `lies inside the output "${around}"`);
    if (output.onlyIfReferenced === true && (name === MAIN_FILE || output.cell || output.kind === 'resources'))
      diagnostics.add(
        [...path, 'onlyIfReferenced'],
        `applies only to a single file that ${MAIN_FILE} can name; remove it`,
      );
    if (output.maxBytes !== undefined && output.cell !== undefined)
      diagnostics.add([...path, 'maxBytes'], 'applies only to an output with a template; remove it');
    if (output.repeatFor !== undefined) checkRepeats(name, output.repeatFor, spec, diagnostics);
    if (output.cell !== undefined) checkDirectory(name, output, names, diagnostics);
    else if (name.endsWith('/')) {
      diagnostics.addToName(path, 'ends with "/", so it needs a cell whose values are its files');
    }
  }
  checkCells(spec, diagnostics);
}

function checkRepeats(name: string, setting: string, { outputs, extraContext }: Spec, diagnostics: Diagnostics): void {
  const path = ['spec', 'outputs', name, 'repeatFor'];
  if (name === MAIN_FILE || outputs[name]?.cell !== undefined)
    diagnostics.add(path, `applies only to a single file other than ${MAIN_FILE}; remove it`);
  else if (!FILE_NAME.test(setting)) diagnostics.add(path, 'is not the name of a setting');
  else if (Object.keys(outputs).some((other) => `${other}/`.startsWith(`${setting}/`)))
    diagnostics.add(path, `needs the folder "${setting}", which another output uses; rename that output`);
  for (const [key] of entriesOf(extraContext[setting]).filter(([one]) => !FILE_NAME.test(one)))
    diagnostics.addToName(
      ['spec', 'extraContext', setting, key],
      'names a folder, so it needs letters, digits, ".", "_" and "-"',
    );
}

/** The output that another would be a part of: `certs/`, or a file `certs`, for `certs/a.pem`. */
function outputAround(name: string, outputs: ReadonlyMap<string, string>): string | undefined {
  const parts = name.replace(/\/$/, '').split('/');
  const folders = parts.map((_, at) => outputs.get(parts.slice(0, at + 1).join('/')));
  return folders.find((other) => other !== undefined && other !== name);
}

function checkDirectory(
  name: string,
  { cell, template, templateFile }: Spec['outputs'][string],
  names: KnownNames,
  diagnostics: Diagnostics,
): void {
  const path = ['spec', 'outputs', name];
  if (!name.endsWith('/')) diagnostics.addToName(path, 'takes its files from a cell, so its name has to end with "/"');
  if (template !== undefined || templateFile !== undefined) diagnostics.add(path, 'has a template and a cell; use one');
  if (cell === undefined) return;
  checkGroup(cell.group, [...path, 'cell', 'group'], names, diagnostics);
  if (names.groups.has(cell.group) && !names.publishing.has(cell.group)) {
    const message = `no component of the group "${cell.group}" has the effect publishValue: the folder would stay empty`;
    diagnostics.add([...path, 'cell', 'group'], message);
  }
}

/** A file is published in one place only. */
function checkCells(spec: Spec, diagnostics: Diagnostics): void {
  const cells = new Map<string, string>();
  for (const [name, { cell }] of Object.entries(spec.outputs)) {
    if (cell === undefined) continue;
    const key = `${cell.group} ${cell.name}`;
    const other = cells.get(key);
    if (other === undefined) cells.set(key, name);
    else diagnostics.add(['spec', 'outputs', name, 'cell'], `the output "${other}" takes the same cell`);
  }
}

/** Rendered resources come from templates, and only of kinds that are named. */
function checkApply({ apply, outputs, check }: Spec, diagnostics: Diagnostics): void {
  const rendered = Object.entries(outputs).filter(([, { kind }]) => kind === 'resources');
  for (const [name, { cell }] of rendered) {
    const path = ['spec', 'outputs', name];
    if (cell !== undefined) diagnostics.add([...path, 'kind'], 'resources come from a template, not from a cell');
    if (name === MAIN_FILE)
      diagnostics.add([...path, 'kind'], `${MAIN_FILE} is read by HAProxy, so it can't be resources`);
    if (check.command?.includes(name) === true)
      diagnostics.add([...path, 'kind'], 'check.command names it, but the checker gets no resources');
  }
  const [first] = rendered.filter(([, { cell }]) => cell === undefined);
  if (first !== undefined && apply.kinds.length === 0) {
    const message = 'outputs of kind resources cannot create any object; list the allowed kinds in spec.apply.kinds';
    diagnostics.add(['spec', 'outputs', first[0], 'kind'], message);
  }
  const kinds = apply.kinds.map(({ apiVersion, kind }) => `${kind} of ${apiVersion}`);
  checkDuplicates(kinds, ['spec', 'apply', 'kinds'], diagnostics);
  checkDuplicates(apply.namespaces, ['spec', 'apply', 'namespaces'], diagnostics);
}

function checkLimits(spec: Spec, diagnostics: Diagnostics): void {
  const { command } = spec.check;
  if (!Object.hasOwn(spec.outputs, MAIN_FILE) && (command === undefined || command.includes(MAIN_FILE))) {
    const reader = command === undefined ? 'the default check.command' : 'check.command';
    diagnostics.add(['spec', 'outputs'], `${MAIN_FILE} is missing, which ${reader} reads`);
  }
  const { budget, margin } = spec.admission;
  if (margin >= budget) {
    diagnostics.add(['spec', 'admission', 'margin'], `${margin} ms leave nothing of the budget of ${budget} ms`);
  }
}
