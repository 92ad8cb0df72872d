// Turns the Events of a trial render into findings.
import type { RenderConfig } from '../../config/render-config.js';
import type { ObjectEvent } from '../../render/protocol/messages.js';
import { valuesAt } from '../../store/json-path.js';
import type { Setting } from './chart-values.js';
import { droppedAccessRules } from './config-map.js';
import { HSTS } from './frontend-keys.js';
import { ignoredAnnotation, NOT_BUFFERED } from './ignored.js';
import { type IngressFields, listAt, NGINX_PREFIX, stringsAt } from './ingress.js';
import type { ClassGroup } from './installations.js';

export interface Finding {
  /** A difference is one that a client or the application can notice. Anything else is a note. */
  readonly type: 'blocker' | 'difference' | 'note';
  /** What the summary groups by: the annotation, the field or the reason of the Event. */
  readonly cause: string;
  readonly annotation?: string | undefined;
  readonly message: string;
  readonly fix?: string | undefined;
}

export interface Trial extends Pick<ClassGroup, 'isNginx'> {
  readonly ingress: IngressFields;
  /** The settings with which the Ingress is tried. */
  readonly extraContext: RenderConfig['extraContext'];
  /** "namespace/name" of each Ingress of the class. */
  readonly members: ReadonlySet<string>;
}

/** They depend on the application, so they change the status of no Ingress. The guide has a row for each. */
export const COMMON_DIFFERENCES: readonly Pick<Finding, 'cause' | 'message'>[] = Object.entries({
  BodyNotBuffered: NOT_BUFFERED,
  SlowClients: 'a slow upload keeps a worker of the application busy for as long as it lasts',
  AccelHeaders: 'X-Accel-Redirect and the other X-Accel-* headers have no effect, and reach the client',
  NoBodyLimit: 'bodies have no limit unless proxy-body-size is set; ingress-nginx has 1 MB',
  HeaderCase: 'header names are sent in lower case',
  ReadTimeout: 'after a read timeout, a request gets a 504 and is not retried on the next Pod',
  ForwardedHeaders: 'X-Forwarded-Prefix, other X-Forwarded-* headers and Forwarded pass only from trustedProxies',
  Hsts: 'without extraContext.hsts, the 404 for an unmatched path and some redirects have no HSTS header',
  DotSegments: 'a path with a dot segment other than a plain /./, such as a/../b or .%2Fb, gets a 400',
}).map(([cause, message]) => ({ cause, message }));

const ANNOTATION_FIELD = /metadata\.annotations\["([^"]+)"\]:? ?/;
export const SPEC_FIELD = /\bspec(?:\.\w+|\[\d+\])+/;

/** The row of the annotation says the same. */
const REPEATED = ['VerifyDepthIgnored'];

export function findingsOf(events: readonly ObjectEvent[], trial: Trial): Finding[] {
  const lacksSecret = events.some(({ reason }) => reason === 'SecretMissing' || reason === 'NoTlsSecret');
  return events.flatMap((event) => {
    const { type, reason, denial, compatibility } = event;
    if (denial !== undefined && type === 'Warning')
      return [{ ...blocker(`${denial.field}: ${denial.reason}`, denial.field), fix: denial.fix }];
    if (type !== 'Warning' || REPEATED.includes(reason)) return [];
    const { differs = true, lostTo = '', annotation } = compatibility ?? {};
    const isSame = !differs || trial.members.has(lostTo) || (reason === 'ClientAuthWithoutTls' && lacksSecret);
    const message = withoutSubject(event);
    const found: Finding = { type: isSame ? 'note' : 'difference', cause: annotation ?? reason, annotation, message };
    if (reason === 'ForeignAnnotation' && annotation !== undefined) return [judgeIgnored(found, annotation, trial)];
    if (reason === 'AnnotationDiffers') {
      // The note on a default annotation would be repeated for every Ingress.
      const isRelevant = differs || trial.ingress.annotations.has(annotation ?? '');
      return isRelevant ? [{ ...found, message: withoutLinks(message) }] : [];
    }
    // The trial lacks the certificate that a compatible install generates.
    if (reason === 'NoTlsSecret')
      return [{ ...found, type: 'note', message: 'spec.tls has no secretName, so the default certificate is used' }];
    return [found];
  });
}

/** Differences that no Event reports, for an Ingress whose annotations suggest that they matter. */
export function generalFindings({ ingress, extraContext }: Trial): Finding[] {
  const overridden = [
    ...stringsAt(extraContext, 'responseHeaders', 'set').keys(),
    ...listAt(extraContext, 'responseHeaders', 'remove').map(String),
    ...(valuesAt(extraContext, ['hsts', 'enabled'])[0] === true ? [HSTS] : []),
  ].filter((name) => ingress.setsHeader(name));
  const findings = overridden.map((name): Finding => {
    const message = `the chart values override the header ${name} that a snippet sets`;
    return { type: 'difference', cause: 'HeaderOverridden', message };
  });
  const authHost = /^https:\/\/([^/:?]+)/.exec(ingress.get('auth-url') ?? '')?.[1];
  if (authHost !== undefined) {
    // No public CA issues a certificate for these names.
    const isPrivate = /\.(svc|local|internal)\.?$|^[\d.]+$|^\[/.test(authHost);
    const hasCa = valuesAt(extraContext, ['externalAuth', 'caFile']).some(Boolean);
    const annotation = `${NGINX_PREFIX}auth-url`;
    const message =
      'the certificate of the service is verified; for a private CA, set extraContext.externalAuth.caFile';
    findings.push({ type: isPrivate && !hasCa ? 'difference' : 'note', cause: annotation, annotation, message });
  }
  if (limitsChainsByDefault(ingress)) {
    const annotation = `${NGINX_PREFIX}auth-tls-secret`;
    const message =
      "a client's chain can have any length, and ingress-nginx allows one intermediate CA; set a path length in the CA certificate";
    findings.push({ type: 'difference', cause: annotation, annotation, message });
  }
  return findings;
}

/** Without such a setting, every Ingress of its controller could become public. */
export function settingFindings(settings: readonly Setting[], { extraContext }: RenderConfig): Finding[] {
  const isAccepted = extraContext['unsupportedAccessRules'] === 'warn';
  const fix =
    'if it restricts access, put the rule into extraContext.defaultAnnotations or an extension point; ' +
    'then run again with a --configmap file that lacks the key, or with extraContext.unsupportedAccessRules: warn';
  return droppedAccessRules(settings).map(({ name, message }) => ({
    type: isAccepted ? 'difference' : 'blocker',
    cause: name,
    message: `${name} in the ConfigMap ${message}`,
    fix: isAccepted ? undefined : fix,
  }));
}

function limitsChainsByDefault(ingress: IngressFields): boolean {
  if (ingress.get('auth-tls-secret') === undefined || ingress.get('auth-tls-verify-depth') !== undefined) return false;
  return !['off', 'optional_no_ca'].includes(ingress.get('auth-tls-verify-client') ?? 'on');
}

/** @param field The path of the field at fault. A quarantined object has none, but its reason quotes the path. */
export function blocker(text: string, field: string = text): Finding {
  const annotation = ANNOTATION_FIELD.exec(field)?.[1];
  const cause = annotation ?? SPEC_FIELD.exec(field)?.[0].replaceAll(/\[\d+\]/g, '[]') ?? 'CheckFailed';
  return { type: 'blocker', cause, annotation, message: annotation ? text.replace(ANNOTATION_FIELD, '') : text };
}

/** The report names the Ingress and the annotation itself. */
function withoutSubject({ namespace, name, message, compatibility }: ObjectEvent): string {
  const text = message.replace(`${namespace}/${name}: `, '');
  const key = compatibility?.annotation;
  return key !== undefined && text.startsWith(key) ? text.slice(key.length).replace(/^:? /, '') : text;
}

/** The annotation table is written in Markdown. */
function withoutLinks(text: string): string {
  return text.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1');
}

function judgeIgnored(found: Finding, annotation: string, trial: Trial): Finding {
  if (!annotation.startsWith(NGINX_PREFIX))
    return trial.isNginx ? { ...found, type: 'note', message: 'is ignored, as it is by ingress-nginx' } : found;
  const name = annotation.slice(NGINX_PREFIX.length);
  const { isNoticeable, effect } = ignoredAnnotation(name);
  const type = isNoticeable(trial.ingress.get(name) ?? '') ? 'difference' : 'note';
  return { ...found, type, message: effect === undefined ? found.message : `is ignored: ${effect}` };
}
