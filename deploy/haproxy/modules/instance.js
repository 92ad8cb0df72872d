/** @import { Instance } from './types.js' */
/** @import { FailDetails } from 'rendergate' */

/**
 * "namespace/name" of the source object.
 * @param {Pick<Instance, 'renderSubject'>} instance
 */
export function objectKey({ renderSubject }) {
  return `${renderSubject.namespace}/${renderSubject.name}`;
}

/**
 * Records a Warning Event. kubectl shows it too, in lines of 120 characters, so keep the message short.
 * @param {Pick<Instance, 'renderSubject' | 'event'>} instance
 * @param {string} reason
 * @param {string} message
 */
export function warn(instance, reason, message) {
  instance.event('Warning', reason, `${objectKey(instance)}: ${message}`);
}

/**
 * Denies a change that adds an access rule that cannot be enforced. Unlike `fail`, it returns, and the caller must refuse
 * the requests. Quarantine would keep serving an older revision without the rule, or leave its paths to another Ingress.
 * @param {Pick<Instance, 'renderSubject' | 'event'>} instance
 * @param {string} field
 * @param {string} reason
 * @param {FailDetails & { ownChangesOnly?: boolean }} [details]
 * @param {string} [consequence]
 */
export function rejectAccessRule(instance, field, reason, details, consequence = 'requests get a 403') {
  const subject = field.replace(/^metadata\.annotations\["(.*)"\]$/, '$1');
  const message = `${objectKey(instance)}: ${consequence}: ${subject}: ${reason}`;
  const fix = details?.fix ? `; ${details.fix}` : '';
  instance.event('Warning', 'AccessRuleNotEnforced', message + fix, { deny: { field, reason, ...details } });
}

/** @param {string} key */
export function annotationPath(key) {
  return `metadata.annotations["${key}"]`;
}
