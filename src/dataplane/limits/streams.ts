import { namespaceOfBackend } from '../../config/shipped-contract.js';

export type Direction = 'uploads' | 'downloads';

/** A request, tunnel or TCP connection whose receiver takes data more slowly than it arrives. */
export interface BlockedStream {
  readonly id: string;
  /** Empty for a connection of the proxy to itself. */
  readonly namespace: string;
  readonly direction: Direction;
  /** The address and port of its connection. */
  readonly client: string;
}

export interface Streams {
  readonly count: number;
  readonly blocked: readonly BlockedStream[];
}

const STREAM = /^(0x[\da-f]+): proto=\S+ src=(\S+) fe=\S+ be=(\S+) .*/gm;

/** A write timeout runs only while data waits. HAProxy 2.6 lists it for the channel, and later versions for the receiver. */
const WAITS_FOR_SERVER = / rq\[[^\]]*wx=\d| scb=\[[^\]]*wex=\d/;
const WAITS_FOR_CLIENT = / rp\[[^\]]*wx=\d| scf=\[[^\]]*wex=\d/;
/** The request has data, and no connection to a server yet, as in a queue. */
const WAITS_FOR_CONNECTION = / rq\[f=\w+,i=[1-9].* scb=\[[0-7],/;

/** Reads the answer to `show sess`. */
export function parseStreams(answer: string): Streams {
  const blocked: BlockedStream[] = [];
  let count = 0;
  for (const [line, id = '', client = '', backend = ''] of answer.matchAll(STREAM)) {
    count++;
    const isUpload = WAITS_FOR_SERVER.test(line) || WAITS_FOR_CONNECTION.test(line);
    if (!isUpload && !WAITS_FOR_CLIENT.test(line)) continue;
    const namespace = backend.includes('_') ? namespaceOfBackend(backend) : '';
    blocked.push({ id, namespace, client, direction: isUpload ? 'uploads' : 'downloads' });
  }
  return { count, blocked };
}
