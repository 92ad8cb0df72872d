// Turns the Events of a trial render into findings.
import type { RenderConfig } from '../../config/render-config.js';
import type { ObjectEvent } from '../../render/protocol/messages.js';
import { valuesAt } from '../../store/json-path.js';
import { ignoredAnnotation, NOT_BUFFERED } from './ignored.js';
import { type IngressFields, NGINX_PREFIX } from './ingress.js';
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

const ANNOTATION_FIELD = /metadata\.annotations\["([^"]+)"\]:? ?/;
const ANNOTATION_KEY = /^([\w-]+\.[\w.-]+\/[\w.-]+):? /;
export const SPEC_FIELD = /\bspec(?:\.\w+|\[\d+\])+/;

/** The row of the annotation says the same. */
const REPEATED = ['VerifyDepthIgnored'];
const NAMES_HEADERS = ['auth-response-headers', 'configuration-snippet', 'server-snippet', 'custom-headers'];

export function findingsOf(events: readonly ObjectEvent[], trial: Trial): Finding[] {
  const lacksSecret = events.some(({ reason }) => reason === 'SecretMissing' || reason === 'NoTlsSecret');
  return events.flatMap((event) => {
    const { namespace, name, type, reason, denial, compatibility } = event;
    if (denial !== undefined) return [{ ...blocker(`${denial.field}: ${denial.reason}`), fix: denial.fix }];
    if (type !== 'Warning' || REPEATED.includes(reason)) return [];
    const { differs = true, lostTo = '' } = compatibility ?? {};
    const isSame = !differs || trial.members.has(lostTo) || (reason === 'ClientAuthWithoutTls' && lacksSecret);
    const found = finding(isSame ? 'note' : 'difference', event.message.replace(`${namespace}/${name}: `, ''), reason);
    if (reason === 'ForeignAnnotation') return [judgeIgnored(found, trial)];
    if (reason === 'AnnotationDiffers') {
      // The note on a default annotation would be repeated for every Ingress.
      const isRelevant = differs || trial.ingress.annotations.has(found.annotation ?? '');
      return isRelevant ? [{ ...found, message: withoutLinks(found.message) }] : [];
    }
    // The trial lacks the certificate that a compatible install generates.
    if (reason === 'NoTlsSecret')
      return [{ ...found, type: 'note', message: 'spec.tls has no secretName, so the default certificate is used' }];
    return [found];
  });
}

/** Differences that no Event reports, for an Ingress whose annotations suggest that they matter. */
export function generalFindings({ ingress, extraContext }: Trial): Finding[] {
  const findings: Finding[] = [];
  const uploads = ['proxy-body-size', 'client-body-buffer-size'].some((name) =>
    ingress.annotations.has(NGINX_PREFIX + name),
  );
  if (uploads && !ingress.has('proxy-request-buffering'))
    findings.push({ type: 'note', cause: 'BodyNotBuffered', message: NOT_BUFFERED });
  if (ingress.has(...NAMES_HEADERS))
    findings.push({ type: 'note', cause: 'HeaderCase', message: 'header names are sent in lower case' });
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
  return findings;
}

/** @param text Names the field, if one is at fault. */
export function blocker(text: string): Finding {
  return finding('blocker', text, SPEC_FIELD.exec(text)?.[0].replaceAll(/\[\d+\]/g, '[]') ?? 'CheckFailed');
}

function finding(type: Finding['type'], text: string, cause: string): Finding {
  const [match = '', annotation] = ANNOTATION_FIELD.exec(text) ?? ANNOTATION_KEY.exec(text) ?? [];
  return { type, cause: annotation ?? cause, annotation, message: text.replace(match, '') };
}

/** The annotation table is written in Markdown. */
function withoutLinks(text: string): string {
  return text.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1');
}

function judgeIgnored(found: Finding, trial: Trial): Finding {
  const { annotation = '' } = found;
  if (!annotation.startsWith(NGINX_PREFIX))
    return trial.isNginx ? { ...found, type: 'note', message: 'is ignored, as it is by ingress-nginx' } : found;
  const name = annotation.slice(NGINX_PREFIX.length);
  const { isNoticeable, effect } = ignoredAnnotation(name);
  const type = isNoticeable(trial.ingress.get(name) ?? '') ? 'difference' : 'note';
  return { ...found, type, message: effect === undefined ? found.message : `is ignored: ${effect}` };
}
