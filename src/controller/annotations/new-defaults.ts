// What the upgrade check says about annotations that release 0.7.0 ignored.
import type { Instance } from '../common/instance.js';
import { reportNewDefault } from '../common/new-defaults.js';
import { controllerOf } from '../foreign-policies/controllers.js';
import { isOwn, PREFIX } from '../values/prefixes.js';
import { rowOfKey } from './default-rules.js';

/** @param reach What the rules did not apply to before. */
export function reportInheritedRules(instance: Instance, keys: string[], reach: string): void {
  if (keys.length === 0) return;
  const names = keys.map((key) => {
    const row = rowOfKey(key);
    return row && !row.isNginxOnly ? PREFIX + row.name : key;
  });
  reportNewDefault(instance, {
    effect: `it gets ${keys.join(' and ')} of defaultAnnotations, whose access rules now apply to ${reach}`,
    step: `if other clients need it, give it its own ${names.join(' and ')}`,
    closes: true,
  });
}

export function reportExemptSolver(instance: Instance): void {
  // Its Service may depend on one of them, such as backend-protocol.
  const hasOwn = Object.keys(instance.item.metadata.annotations ?? {}).some(isOwn);
  const loss = hasOwn ? ', and its annotations are ignored' : '';
  reportNewDefault(instance, {
    effect: `this ACME solver is exempt from the access rules in defaultAnnotations, so it takes only plain challenges${loss}`,
    step: 'if it is no solver, give it an access rule of its own',
    closes: hasOwn,
  });
}

/** Whether this is an annotation of a controller whose access rules only got a warning. */
export function isNewlyRecognized(key: string): boolean {
  const controller = controllerOf(key);
  return controller !== undefined && !/nginx|haproxy|traefik/i.test(controller);
}

/** @param causes All that close the object. Nothing is reported if one of them closed it before. */
export function reportUnreadRules(instance: Instance, causes: { field: string; isNew?: boolean }[]): void {
  if (causes.length === 0 || !causes.every(({ isNew }) => isNew)) return;
  reportNewDefault(instance, {
    effect: `it is closed, because ${causes.map(({ field }) => field).join(' and ')} would restrict access but is not read`,
    step: `replace that with a rule under ${PREFIX}, or remove it`,
    closes: true,
  });
}
