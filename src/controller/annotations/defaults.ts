// extraContext.defaultAnnotations: the operator's values for annotations that an Ingress does not set.
import type { Fault } from 'rendergate';
import { isAcmeSolver } from '../common/acme-solver.js';
import type { Instance } from '../common/instance.js';
import { type ExtraContext, invalidSetting } from '../common/settings.js';
import { requiresProtection } from '../features/required-protection/entries.js';
import { isOwn, NGINX_PREFIX, PREFIX } from '../values/prefixes.js';
import { accessAnnotationKeys } from './access.js';
import { defaultRulesOfOtherClass, keysOfRow, rowOfKey } from './default-rules.js';
import { type Inheriting, readAnnotations } from './read.js';

/**
 * The instance, with the default annotations added to its Ingress. A default applies unless the Ingress sets the same
 * row under a name that its class reads. It inherits the access rules whose names its class does not read. An exempt
 * solver is left without any annotation.
 * @param nginx Whether the class opts in to ingress-nginx compatibility.
 */
export function withDefaultAnnotations<T extends Instance>(instance: T, nginx = false): T & Inheriting {
  const { item } = instance;
  const defaults = defaultsOf(instance, nginx);
  const isExempt = isExemptSolver(instance, nginx);
  const inherited = nginx || isExempt ? undefined : defaultRulesOfOtherClass(instance);
  if (!isExempt && !inherited && Object.keys(defaults).length === 0) return instance;
  const annotations = isExempt ? {} : { ...item.metadata.annotations, ...defaults };
  return { ...instance, inherited, item: { ...item, metadata: { ...item.metadata, annotations } } };
}

/**
 * Whether only the operator's access rules or `requiredProtection` would keep a certificate authority from this Ingress or route. It is then served
 * like a solver in an application's Ingress, so that no rewrite can turn a challenge into another request.
 */
export function isExemptSolver(instance: Instance, nginx = false): boolean {
  return (
    (hasOperatorRule(instance, nginx) || requiresProtection(instance.extraContext)) &&
    isAcmeSolver(instance) &&
    accessAnnotationKeys(instance.item.metadata.annotations).length === 0
  );
}

/** Whether the object gets the global authentication, or a default annotation that restricts access, without asking for it. */
function hasOperatorRule(instance: Instance, nginx: boolean): boolean {
  const { extraContext, renderSubject } = instance;
  if (extraContext.externalAuth?.global?.url && !setsRow(instance, `${PREFIX}enable-global-auth`, nginx)) return true;
  if (renderSubject.alias !== 'ingresses') return false;
  if (accessAnnotationKeys(defaultsOf(instance, nginx)).length > 0) return true;
  return !nginx && defaultRulesOfOtherClass(instance) !== undefined;
}

function defaultsOf(instance: Instance, nginx: boolean): Record<string, string> {
  const defaults = Object.entries(instance.extraContext.defaultAnnotations ?? {}).filter(
    ([key]) => isRead(key, nginx) && setsRow(instance, key, nginx) === false,
  );
  return Object.fromEntries(defaults);
}

/** Whether the object sets the row of this key, under a name that its class reads. Undefined if no row has the key. */
function setsRow({ item }: Instance, key: string, nginx: boolean): boolean | undefined {
  const own = item.metadata.annotations ?? {};
  const row = rowOfKey(key);
  return row && keysOfRow(row).some((name) => isRead(name, nginx) && (own[name] ?? null) !== null);
}

function isRead(key: string, nginx: boolean): boolean {
  return nginx || isOwn(key);
}

/** Refuses the configuration for a default that every Ingress would be denied for. */
export function checkDefaultAnnotations(extraContext: ExtraContext): void {
  const defaults = extraContext.defaultAnnotations ?? {};
  const { extraClass, extraIngressClasses } = extraContext;
  const own = extraClass === undefined ? defaults : (extraIngressClasses?.[extraClass]?.defaultAnnotations ?? {});
  const setting = `${extraClass === undefined ? '' : `extraIngressClasses.${extraClass}.`}defaultAnnotations`;
  const inherited = Object.keys(defaults).filter((key) => !Object.hasOwn(own, key));
  for (const [key, value] of Object.entries(defaults).filter(([one]) => !inherited.includes(one))) {
    // Of two names for one annotation, the general one could win.
    const general = inherited.find((other) => rowOfKey(other) === rowOfKey(key));
    const problem = general
      ? `the general defaults have it as ${general}; use that name`
      : problemOf(key, value, extraContext);
    if (problem) throw invalidSetting(`${setting}["${key}"]`, value, problem);
  }
}

function problemOf(key: string, value: string, extraContext: ExtraContext): string | undefined {
  const row = rowOfKey(key);
  if (!row) return `use a supported annotation with the prefix ${PREFIX} or ${NGINX_PREFIX}`;
  if (row.changesMatching) return 'this annotation changes which requests an Ingress takes, so set it on the Ingress';
  const faults: Pick<Fault, 'reason' | 'expected'>[] = [];
  const item = { metadata: { annotations: { [key]: value } } };
  const event: Instance['event'] = (_type, _reason, _message, options) => {
    if (options && 'deny' in options) faults.push(options.deny);
  };
  const renderSubject = { alias: 'ingresses', namespace: 'default', name: 'defaults' };
  try {
    readAnnotations({ item, renderSubject, extraContext, event } as Instance, true);
  } catch (error) {
    if ((error as Fault).reason === undefined) throw error;
    faults.push(error as Fault);
  }
  const [fault] = faults;
  return fault && `${fault.reason}${fault.expected ? `; expected ${fault.expected}` : ''}`;
}
