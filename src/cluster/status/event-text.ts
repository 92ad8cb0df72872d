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
  /** Why, in one word: `Quarantined`. */
  readonly reason: string;
  /** For people; it may come from a tenant, and is cut and cleaned before it is written. */
  readonly note: string;
}

/** The API server's limits, in bytes of UTF-8. */
const MAX_NOTE = 1_024;
const MAX_REASON = 128;
/** Leaves room for the digest in a name of at most 253 characters. */
const MAX_PREFIX = 200;

/** Control characters, and those that turn the direction of a line or hide in it: a terminal shows what stands there. */
const HIDDEN = /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]+/g;

/** One line that may be shown anywhere, within the API server's limit. */
export function cleanNote(note: string): string {
  // Cut before, since it may be long, and after: a character has up to four bytes.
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
  // Not within a character: its other bytes begin with 10.
  while (end > 0 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end--;
  return bytes.toString('utf8', 0, end) + ELLIPSIS;
}

const ELLIPSIS = '...';

/**
 * The same for the same story: a second writer, or the same after a restart, meets its own Event there and counts it on
 * instead of making another. The note belongs to the story: two Secrets that are missing are two Events.
 */
export function eventName({ regarding, type, reason, note }: ClusterEvent): string {
  const { apiVersion, kind, namespace, name, uid = '' } = regarding;
  const parts = [apiVersion, kind, namespace, name, uid, type, cleanReason(reason), cleanNote(note)];
  const digest = hash('sha256', parts.join('\0')).slice(0, 20);
  const prefix = name.slice(0, MAX_PREFIX).replace(/[.-]+$/, '');
  return `${/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(prefix) && !prefix.includes('..') ? prefix : 'object'}.${digest}`;
}

/** Events about cluster-scoped objects stand in `default`, as the API server demands. */
export function eventNamespace({ namespace }: Regarding): string {
  return namespace === '' ? 'default' : namespace;
}
