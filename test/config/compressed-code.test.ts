import { brotliCompressSync, gzipSync } from 'node:zlib';
import { CodeDecompressor } from '../../src/config/code/compressed-code.js';

const CODE = 'export const answer = 42;\n';

test.each([
  ['gzip, as release 0.4 wrote it', gzipSync(CODE, { level: 9 }).toString('base64')],
  ['Brotli, as release 0.5 wrote it', brotliCompressSync(CODE).toString('base64')],
])('compressedCode can be %s', (_, compressed) => {
  expect(new CodeDecompressor().read(compressed)).toEqual({ text: CODE });
});
