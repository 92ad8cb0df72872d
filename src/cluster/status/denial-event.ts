// The Event that records a denial. Every replica writes its own, and `rendergate status` reads them all.
export const DENIED = 'Denied';

export interface Denial {
  readonly user: string;
  readonly operation: string;
  /** Such as "Ingress shop/web". */
  readonly object: string;
  readonly message: string;
}

const MAX_USER = 200;
const NOTE = /^user "([^"]*)": (\S*) (\S* \S*?): (.*)$/s;

export function denialNote({ user, operation, object, message }: Denial): string {
  return `user "${user.slice(0, MAX_USER).replaceAll('"', "'")}": ${operation} ${object}: ${message}`;
}

export function parseDenialNote(note: string): Denial | undefined {
  const [found, user = '', operation = '', object = '', message = ''] = NOTE.exec(note) ?? [];
  return found === undefined ? undefined : { user, operation, object, message };
}

export type RecordedDenial = Denial & { readonly time: string; readonly count: number };

export interface DenialEvent {
  readonly note?: string | undefined;
  readonly eventTime?: string | undefined;
  readonly series?: { readonly count: number; readonly lastObservedTime: string } | undefined;
  readonly regarding?: { readonly namespace?: string } | undefined;
}

/** The newest first. */
export function deniedIn(events: readonly DenialEvent[]): readonly RecordedDenial[] {
  return events
    .flatMap(({ note = '', eventTime = '', series }) => {
      const denial = parseDenialNote(note);
      return denial ? { time: series?.lastObservedTime ?? eventTime, count: series?.count ?? 1, ...denial } : [];
    })
    .sort((a, b) => b.time.localeCompare(a.time));
}
