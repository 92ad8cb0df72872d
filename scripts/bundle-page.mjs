// Builds the playground's page from web/ into dist/bin/playground/, unless it is up to date.
import { build } from 'esbuild';
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { licensesOf } from './licenses.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const outdir = `${root}dist/bin/playground`;
// Written last, so its time is that of the last complete build.
const licenses = `${outdir}/THIRD-PARTY-LICENSES.txt`;

const modified = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
const sources = readdirSync(`${root}web`, { recursive: true }).map((path) => `web/${path}`);
const inputs = [...sources, 'src/tools/playground/api.ts', 'package-lock.json', 'scripts/bundle-page.mjs'];
if (inputs.every((path) => modified(root + path) < modified(licenses))) process.exit(0);

rmSync(outdir, { recursive: true, force: true });
const { metafile } = await build({
  entryPoints: ['index.html', 'icon.svg', 'main.tsx', 'style.css'].map((name) => `${root}web/${name}`),
  loader: { '.html': 'copy', '.svg': 'copy' },
  outdir,
  bundle: true,
  format: 'esm',
  target: 'es2025',
  minify: true,
  metafile: true,
  logLevel: 'warning',
});
writeFileSync(licenses, licensesOf(Object.keys(metafile.inputs)));
