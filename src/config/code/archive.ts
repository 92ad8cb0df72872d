// Many files in one value: a JSON object of texts by path, compressed with Brotli. Templates repeat each other's words,
// so this is much smaller than compressing each.
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import * as z from 'zod';
import { systemErrorCode } from '../../util/system-error.js';

/** Beside a document, it stands for all other files. */
export const ARCHIVE_FILE = 'templates.json.br';

const MAX_MIB = 16;
/** The higher ones take seconds for the shipped templates. */
const BROTLI_QUALITY = 9;
const TEXTS = z.record(z.string(), z.string());

export type Unpacked = { readonly texts: ReadonlyMap<string, string> } | { readonly problem: string };

export function packArchive(texts: Iterable<readonly [path: string, text: string]>): Buffer {
  const json = JSON.stringify(Object.fromEntries(texts));
  return brotliCompressSync(json, { params: { [constants.BROTLI_PARAM_QUALITY]: BROTLI_QUALITY } });
}

export function unpackArchive(bytes: Buffer): Unpacked {
  try {
    const json = brotliDecompressSync(bytes, { maxOutputLength: MAX_MIB * 2 ** 20 }).toString();
    return { texts: new Map(Object.entries(TEXTS.parse(JSON.parse(json)))) };
  } catch (error) {
    const isTooLarge = systemErrorCode(error) === 'ERR_BUFFER_TOO_LARGE';
    return { problem: isTooLarge ? `is larger than ${MAX_MIB} MiB after decompression` : 'is damaged' };
  }
}
