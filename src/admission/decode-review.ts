import { IngestError, refuseDeepNesting, textOf } from '../store/canonical.js';
import { isRecord } from '../util/is-record.js';
import { endOfString } from '../util/json-string.js';

/** The fields of an AdmissionReview v1 that rendergate reads. Others are ignored. */
export interface AdmissionRequest {
  readonly uid: string;
  readonly group: string;
  readonly kind: string;
  readonly resource: string;
  readonly subResource: string;
  readonly namespace: string;
  readonly name: string;
  readonly operation: string;
  readonly user: string;
  readonly dryRun: boolean;
  readonly object: Readonly<Record<string, unknown>> | undefined;
  readonly oldObject: Readonly<Record<string, unknown>> | undefined;
}

export type DecodedReview =
  | { readonly kind: 'request'; readonly request: AdmissionRequest }
  /** Answered with an AdmissionReview when there is a uid, else with HTTP 400. */
  | { readonly kind: 'malformed'; readonly uid: string; readonly message: string };

export const API_VERSION = 'admission.k8s.io/v1';

/** Parses a request body. Never throws. */
export function decodeReview(body: string): DecodedReview {
  try {
    refuseDeepNesting(body);
    return decodeDocument(JSON.parse(body) as unknown);
  } catch (error) {
    const uid = uidOfInvalid(body);
    if (error instanceof IngestError)
      return malformed(uid, `the body ${error.message}, so it can't be judged; flatten the object`);
    return malformed(uid, 'the body is not JSON; an AdmissionReview of admission.k8s.io/v1 is expected');
  }
}

/** Finds the uid in a body that is nested too deeply, or is not JSON. */
function uidOfInvalid(body: string): string {
  try {
    return textOf(asRecord(JSON.parse(shallowText(body)))?.['request'], 'uid');
  } catch {
    return uidByPattern(body);
  }
}

/** The nesting depth of the request's fields. */
const UID_LEVEL = 2;

/** Replaces everything below the request's fields with `null`. */
function shallowText(text: string): string {
  let kept = '';
  let from = 0;
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') at = endOfString(text, at) - 1;
    else if (character === '{' || character === '[') {
      if (depth++ === UID_LEVEL) kept += `${text.slice(from, at)}null`;
    } else if ((character === '}' || character === ']') && --depth === UID_LEVEL) from = at + 1;
  }
  return kept + text.slice(from);
}

function uidByPattern(body: string): string {
  return /"uid"\s*:\s*"([\w.:-]{1,128})"/.exec(body.slice(0, 8192))?.[1] ?? '';
}

function malformed(uid: string, message: string): DecodedReview {
  return { kind: 'malformed', uid, message };
}

function decodeDocument(document: unknown): DecodedReview {
  const review = asRecord(document);
  const request = asRecord(review?.['request']);
  const uid = textOf(request, 'uid');
  if (review === undefined || review['kind'] !== 'AdmissionReview') {
    return malformed(uid, 'the body is not an AdmissionReview; kind must be AdmissionReview');
  }
  if (review['apiVersion'] !== API_VERSION) {
    const sent = textOf(review, 'apiVersion')
      .slice(0, 80)
      .replace(/[^\w./-]/g, '?');
    return malformed(
      uid,
      `the AdmissionReview version "${sent}" is not supported; send ${API_VERSION}, the one in admissionReviewVersions`,
    );
  }
  if (request === undefined) return malformed('', 'the AdmissionReview has no request');
  if (uid === '') return malformed('', 'the AdmissionReview has no request.uid, which is required');
  return { kind: 'request', request: decodeRequest(request, uid) };
}

function decodeRequest(request: Readonly<Record<string, unknown>>, uid: string): AdmissionRequest {
  const kind = request['kind'];
  return {
    uid,
    group: textOf(kind, 'group'),
    kind: textOf(kind, 'kind'),
    resource: textOf(request['resource'], 'resource'),
    subResource: textOf(request, 'subResource'),
    namespace: textOf(request, 'namespace'),
    name: textOf(request, 'name'),
    operation: textOf(request, 'operation'),
    user: textOf(request['userInfo'], 'username'),
    dryRun: request['dryRun'] === true,
    object: asRecord(request['object']),
    oldObject: asRecord(request['oldObject']),
  };
}

export function asRecord(value: unknown): Readonly<Record<string, unknown>> | undefined {
  return isRecord(value) ? value : undefined;
}
