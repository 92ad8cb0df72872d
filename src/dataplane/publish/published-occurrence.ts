import { hash, webcrypto } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import * as z from 'zod';

/** One file of an occurrence; `name` is relative, with `/`. */
export interface OccurrenceFile {
  readonly name: string;
  readonly text: string;
  /** Readable for our own user only. */
  readonly sensitive: boolean;
}

/** What the index Secret says of the occurrence that is in force. */
export interface OccurrenceIndex {
  readonly occurrence: string;
  /** SHA-256 (hex) of each part, in their order. */
  readonly parts: readonly string[];
  /** SHA-256 (hex) of all parts together: the same files have the same. */
  readonly digest: string;
}

/** A Secret's values are 1 MiB at most, all together (Kubernetes' MaxSecretSize): a part that can't be compressed fits, too. */
export const PART_BYTES = { least: 64 * 1024, most: 768 * 1024 } as const;
/**
 * One place in 2^18 is a cut, so a part has 256 KiB or so. The least size is far below that: where it hides a cut, parts
 * behind a change begin at other places than before.
 */
const CUT_BITS = 18;
/** 2^32 divided by the golden ratio: multiples of it lie evenly (Knuth's multiplicative hashing). */
const SPREAD = 0x9e3779b1;

const filesSchema = z.array(z.object({ name: z.string(), text: z.string(), sensitive: z.boolean() }));
const indexSchema = z.object({
  occurrence: z.string().max(200),
  parts: z
    .array(z.string().regex(/^[0-9a-f]{64}$/))
    .min(1)
    .max(1_000),
});

/**
 * The files as one text, cut into parts where its own bytes say so. A change in one place makes one or two new parts; all
 * others come again, and need not be written again: etcd keeps whatever is written for minutes.
 */
export async function cutOccurrence(
  files: readonly OccurrenceFile[],
  occurrence: string,
): Promise<{ readonly index: OccurrenceIndex; readonly parts: ReadonlyMap<string, Buffer> }> {
  const text = Buffer.from(JSON.stringify(files));
  const digests: string[] = [];
  const parts = new Map<string, Buffer>();
  for (let from = 0, end = 0; from < text.length; from = end) {
    end = endOfPart(text, from);
    const part = text.subarray(from, end);
    const digest = await digestOf(part);
    digests.push(digest);
    parts.set(digest, part);
  }
  return { index: indexOf(occurrence, digests), parts };
}

/** What makes a cut are the 32 bytes before it, wherever they stand: behind a change the cuts are those that were there before. */
function endOfPart(text: Buffer, from: number): number {
  const most = Math.min(from + PART_BYTES.most, text.length);
  let recent = 0;
  for (let at = from + PART_BYTES.least; at < most; at++) {
    // 32 bits: what a byte has brought is shifted out after 32 more.
    recent = ((recent << 1) + Math.imul(text[at] as number, SPREAD)) | 0;
    if (recent >>> (32 - CUT_BITS) === 0) return at + 1;
  }
  return most;
}

/** The files of parts that `unpackPart` has returned, in the order of their index. */
export function joinParts(parts: readonly Buffer[]): readonly OccurrenceFile[] {
  return filesSchema.parse(JSON.parse(Buffer.concat(parts).toString('utf8')));
}

/** As a Secret holds it. */
export function packPart(part: Buffer): Promise<Buffer> {
  return promisify(gzip)(part);
}

/** Throws when it is not the part with this digest. */
export async function unpackPart(packed: Buffer, digest: string): Promise<Buffer> {
  const part = await promisify(gunzip)(packed, { maxOutputLength: PART_BYTES.most }).catch(() => undefined);
  if (part === undefined || (await digestOf(part)) !== digest)
    throw new Error(`the part ${digest.slice(0, 16)} does not match its digest in the index`);
  return part;
}

export function indexText({ occurrence, parts }: OccurrenceIndex): string {
  return JSON.stringify({ occurrence, parts });
}

/** Throws when it is no index of ours. */
export function parseIndex(text: string): OccurrenceIndex {
  const { occurrence, parts } = indexSchema.parse(JSON.parse(text));
  return indexOf(occurrence, parts);
}

function indexOf(occurrence: string, parts: readonly string[]): OccurrenceIndex {
  return { occurrence, parts, digest: hash('sha256', parts.join()) };
}

/** Parts are named after what they hold: one that is there is the same one. */
export function partName(secret: string, digest: string): string {
  return `${secret}-${digest}`;
}

/** Not on this thread, which has reviews to answer between two parts. */
async function digestOf(part: Buffer): Promise<string> {
  return Buffer.from(await webcrypto.subtle.digest('SHA-256', part)).toString('hex');
}
