// Compiles the bundle for an installation that is read-only when it runs, which is the image. The result holds for this
// version of Node and this path. Runs after bundle.mjs, which deletes it.
import { chmodSync, readdirSync, renameSync, rmSync } from 'node:fs';
import Module from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { shippedCache } from '../dist/src/util/compile-cache.js';

const bundle = process.argv[2] ?? fileURLToPath(new URL('../dist/bin', import.meta.url));
const staged = join(bundle, 'compiling');
const shipped = shippedCache(bundle);
Module.enableCompileCache(staged);

// Node compiles all imports before it runs the first. That one throws, so nothing of the program runs.
const asUrl = (source) => `data:text/javascript,${encodeURIComponent(source)}`;
const chunks = readdirSync(bundle).filter((name) => name.endsWith('.js'));
const urls = [asUrl('throw "compiled"'), ...chunks.map((name) => pathToFileURL(join(bundle, name)).href)];
await import(asUrl(urls.map((url) => `import ${JSON.stringify(url)};`).join(''))).catch((thrown) => {
  if (thrown !== 'compiled') throw thrown;
});
Module.flushCompileCache();

rmSync(shipped, { recursive: true, force: true });
renameSync(Module.getCompileCacheDir(), shipped);
rmSync(staged, { recursive: true });
chmodSync(shipped, 0o755);
for (const name of readdirSync(shipped)) chmodSync(join(shipped, name), 0o644);
