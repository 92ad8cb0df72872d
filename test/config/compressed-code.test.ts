import { gzipSync } from 'node:zlib';
import { CodeDecompressor, compressCode } from '../../src/config/code/compressed-code.js';

const CODE = 'export const answer = 42;\n';

test.each([
  ['gzip, as release 0.4 wrote it', gzipSync(CODE, { level: 9 }).toString('base64')],
  ['Brotli', compressCode(CODE)],
])('compressedCode can be %s', (_, compressed) => {
  expect(new CodeDecompressor().read(compressed)).toEqual({ text: CODE });
});
