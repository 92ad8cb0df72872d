import { hash } from 'node:crypto';

/** What an Event is about. */
export interface Regarding {
  readonly apiVersion: string;
  readonly kind: string;
  /** '' for a cluster-scoped object. */
  readonly namespace: string;
  readonly name: string;
  readonly uid?: string;
}

export interface ClusterEvent {
  readonly regarding: Regarding;
  readonly type: 'Normal' | 'Warning';
  /** One word, such as `Quarantined`. */
  readonly reason: string;
  /** It may contain a tenant's text, so it is sanitized and truncated before it is written. */
  readonly note: string;
}

/** The API server's limits, in bytes of UTF-8. */
const MAX_NOTE = 1_024;
const MAX_REASON = 128;
/** Leaves room for the digest in a name of at most 253 characters. */
const MAX_PREFIX = 200;

/** Control, bidirectional and invisible characters, which could disguise the text in a terminal. */
const HIDDEN = /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]+/g;

/** Makes one printable line within the API server's limit. */
export function cleanNote(note: string): string {
  // The first cut bounds the work. The second enforces the limit in bytes.
  const text = note
    .slice(0, 4 * MAX_NOTE)
    .replace(HIDDEN, ' ')
    .toWellFormed()
    .trim();
  return cutBytes(text, MAX_NOTE) || '(no message)';
}

export function cleanReason(reason: string): string {
  return reason.replace(/[^A-Za-z0-9]/g, '').slice(0, MAX_REASON) || 'Unnamed';
}

function cutBytes(text: string, most: number): string {
  const bytes = Buffer.from(text);
  if (bytes.length <= most) return text;
  let end = most - ELLIPSIS.length;
  // Do not split a character: UTF-8 continuation bytes start with the bits 10.
  while (end > 0 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end--;
  return bytes.toString('utf8', 0, end) + ELLIPSIS;
}

const ELLIPSIS = '...';

/**
 * The name is a digest of the content, so that another replica or a restarted one finds the existing Event and counts
 * it up. The note is included: two missing Secrets give two Events.
 */
export function eventName({ regarding, type, reason, note }: ClusterEvent): string {
  const { apiVersion, kind, namespace, name, uid = '' } = regarding;
  const parts = [apiVersion, kind, namespace, name, uid, type, cleanReason(reason), cleanNote(note)];
  const digest = hash('sha256', parts.join('\0')).slice(0, 20);
  const prefix = name.slice(0, MAX_PREFIX).replace(/[.-]+$/, '');
  return `${/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(prefix) && !prefix.includes('..') ? prefix : 'object'}.${digest}`;
}

/** The API server requires Events about cluster-scoped objects to be in `default`. */
export function eventNamespace({ namespace }: Regarding): string {
  return namespace === '' ? 'default' : namespace;
}
