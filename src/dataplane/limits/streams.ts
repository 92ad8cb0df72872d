// Estimates who holds a worker's memory. The estimate never decides whether the proxy acts.
import { CONNECTION_FRONTEND, INTERNAL_BACKEND, namespaceOfBackend } from '../../config/shipped-contract.js';

/** A write timeout runs only while data waits. HAProxy 2.6 lists timeouts for the channels, and later versions for the ends. */
const STATES = {
  uploading: / rq\[[^\]]*wx=(\d\w+)| scb=\[[^\]]*wex=(\d\w+)/,
  downloading: / rp\[[^\]]*wx=(\d\w+)| scf=\[[^\]]*wex=(\d\w+)/,
  // It has no connection to a server yet.
  queued: / scb=\[[0-7],/,
  // The response's analyser 0x400000 waits for its head.
  waiting: / rp\[[^\]]*an=[\da-f]*[4-7c-f][\da-f]{5}h(?:,rx=(\d\w+)|.* scb=\[[^\]]*rex=(\d\w+))?/,
  open: /./,
};

export type State = keyof typeof STATES;
export type Kind = 'uploads' | 'downloads' | 'requests' | 'connections';

export interface Stream {
  readonly id: string;
  /** HAProxy reuses an ID at once, so this also has the client and the backend. */
  readonly identity: string;
  readonly namespace: string;
  readonly state: State;
  /** It is a whole connection, and not an HTTP request. */
  readonly isConnection: boolean;
  /** HAProxy ends a stream on its server's side. A TCP connection then remains until its client has read the rest. */
  readonly canBeEnded: boolean;
  /** Its client may have sent more of the request than HAProxy has forwarded. */
  readonly canSendAhead: boolean;
  /** Until the timeout of its state. Any progress restarts that timeout. */
  readonly secondsLeft: number | undefined;
  readonly ageSeconds: number;
}

const HOUR_SECONDS = 3_600;
/** The client's read timeout runs only until the request's body has ended. */
const OPEN_BODY = / scf=\[[^\]]*rex=\d/;
const CLOSED_SERVER = / scb=\[(?:9|10),/;
const STREAM = /^((0x[\da-f]+): proto=\S+ src=\S+ fe=(\S+) be=(\S*_\S*)) .*/gm;

/** Reads the answer to `show sess`. The proxy's own streams are left out. */
export function parseStreams(answer: string): Stream[] {
  return [...answer.matchAll(STREAM)].flatMap(([line, identity = '', id = '', frontend = '', backend = '']) => {
    if (INTERNAL_BACKEND.test(backend)) return [];
    const isConnection = CONNECTION_FRONTEND.test(frontend);
    const state = (Object.keys(STATES) as State[]).find((name) => STATES[name].test(line)) ?? 'open';
    const secondsLeft = secondsOf(STATES[state].exec(line)?.slice(1).join('') ?? '');
    const ageSeconds = secondsOf(/ age=(\S+)/.exec(line)?.[1] ?? '') ?? HOUR_SECONDS;
    const isSending = state === 'uploading' || state === 'queued' || (state === 'waiting' && OPEN_BODY.test(line));
    return {
      id,
      identity: `${identity} ${state}`,
      namespace: namespaceOfBackend(backend),
      state,
      isConnection,
      canBeEnded: !CLOSED_SERVER.test(line),
      canSendAhead: isSending && !isConnection,
      secondsLeft,
      ageSeconds,
    };
  });
}

/** From an hour on, HAProxy leaves out the seconds, and no progress can be told. */
function secondsOf(time: string): number | undefined {
  const [matched, minutes = 0, seconds = 0] = /^(?:(\d+)m)?(?:(\d+)s)?$/.exec(time) ?? [];
  return matched ? 60 * Number(minutes) + Number(seconds) : undefined;
}

const BUFFER_BYTES = 48 * 1024;
/** What a stream takes of the pools at least. */
const POOL_BYTES = {
  uploading: 3 * BUFFER_BYTES,
  downloading: 3 * BUFFER_BYTES,
  queued: 8192,
  waiting: 8192,
  open: 4096,
};
/** The kernel's buffers of two full sockets. */
const SOCKET_BYTES = 300 * 1024;
const FULL_WINDOW_BUFFERS = 100;

export function isBlocked({ state }: Stream): boolean {
  return state === 'uploading' || state === 'downloading';
}

/** Names the part of its namespace's traffic that a stream's memory counts toward. */
export function kindOf({ state, isConnection }: Stream, bytesInWindow: number): Kind {
  if (isConnection) return 'connections';
  if (state === 'downloading') return 'downloads';
  // A new upload fills its window within milliseconds, so it can be listed before it is blocked.
  const isNewUpload = state === 'waiting' && bytesInWindow > 0;
  return state === 'uploading' || isNewUpload ? 'uploads' : 'requests';
}

/** The mean of what the streams in the answers to `show sess ID` have in HTTP/2 or HTTP/3 windows. */
export function windowBytes(answers: string, sample: readonly Stream[]): number {
  // HAProxy does not show how full an HTTP/3 window is. It counts as full unless the server takes the data.
  const isMoving = sample.every(({ state }) => state === 'waiting');
  const http3Streams = answers.match(/ co0=.* mux=QUIC/g)?.length ?? 0;
  let buffers = isMoving ? 0 : FULL_WINDOW_BUFFERS * http3Streams;
  for (const [, held] of answers.matchAll(/ \.rxbuf\.c=(\d+)/g)) buffers += Number(held);
  return (buffers * BUFFER_BYTES) / sample.length;
}

/** The bytes of each stream. What is left of the pools belongs to the requests that keep a large copy for a retry. */
export function heldBytes(
  streams: readonly Stream[],
  poolBytes: number,
  windowOf: (stream: Stream) => number,
): number[] {
  const least = (stream: Stream): number => POOL_BYTES[stream.state] + windowOf(stream);
  const hasCopy = ({ state }: Stream): boolean => state === 'queued' || state === 'waiting';
  const rest = Math.max(0, poolBytes - streams.reduce((sum, stream) => sum + least(stream), 0));
  const copyBytes = Math.min(rest / streams.filter(hasCopy).length, 2 * BUFFER_BYTES);
  return streams.map(
    (stream) => least(stream) + (hasCopy(stream) ? copyBytes : 0) + (isBlocked(stream) ? SOCKET_BYTES : 0),
  );
}
