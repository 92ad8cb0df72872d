import { brotliDecompressSync, gunzipSync } from 'node:zlib';
import { systemErrorCode } from '../../util/system-error.js';

const MAX_MIB = 16;
/** The first bytes of gzip data, in base64. */
const GZIP_START = 'H4s';

type Decompressed = { readonly text: string } | { readonly problem: string };

/** Reads the `compressedCode` of one document's modules, which share a limit on their size. */
export class CodeDecompressor {
  readonly #known = new Map<string, Decompressed>();
  #room = MAX_MIB * 2 ** 20;

  read(compressed: string): Decompressed {
    return this.#known.getOrInsertComputed(compressed, () => this.#decompress(compressed));
  }

  #decompress(compressed: string): Decompressed {
    try {
      const decompress = compressed.trimStart().startsWith(GZIP_START) ? gunzipSync : brotliDecompressSync;
      const bytes = decompress(Buffer.from(compressed, 'base64'), { maxOutputLength: Math.max(this.#room, 1) });
      this.#room -= bytes.length;
      return { text: bytes.toString() };
    } catch (error) {
      if (systemErrorCode(error) !== 'ERR_BUFFER_TOO_LARGE')
        return { problem: 'is not gzip data in base64, nor Brotli data; put the source into code instead' };
      this.#room = 0;
      return { problem: `makes the modules larger than ${MAX_MIB} MiB after decompression` };
    }
  }
}
