import { dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const SOURCE = fileURLToPath(new URL('../src', import.meta.url));

/** The folders of src from top to bottom. A folder imports only from later rows (docs/internals/architecture.md). */
const LAYERS = [
  ['cli'],
  ['tools'],
  ['app'],
  ['server', 'input'],
  ['admission', 'reconcile', 'install'],
  ['dataplane', 'manifests'],
  ['check', 'cluster', 'http'],
  ['render'],
  ['template'],
  ['config'],
  ['graph', 'store', 'haproxy'],
  ['util'],
];

const layerOf = (folder) => LAYERS.findIndex((row) => row.includes(folder));

/** Why one file may not import another; both are paths relative to src. Undefined if it may. */
export function violation(importer, imported) {
  const [from, fromPart] = importer.split(sep);
  const [to, toPart] = imported.split(sep);
  if (layerOf(from) < 0) return `Add src/${from} to LAYERS in scripts/eslint-layers.mjs.`;
  if (from !== to && layerOf(from) >= layerOf(to))
    return `src/${from} may not import src/${to}: it is not a lower layer.`;
  if (to !== 'render' || toPart === 'protocol') return undefined;
  if (from === 'render' && fromPart === 'protocol')
    return 'render/protocol is shared by both threads and imports from neither.';
  const onMainThread = from !== 'render' || fromPart === 'host';
  if (onMainThread === (toPart === 'host')) return undefined;
  return onMainThread
    ? 'Main-thread code imports only render/host and render/protocol.'
    : 'Render-thread code may not import render/host.';
}

/** Enforces the layers and the thread boundary, for type imports and dynamic imports too. */
export const layers = {
  create: (context) => ({
    'ImportDeclaration, ImportExpression, ExportNamedDeclaration, ExportAllDeclaration'({ source }) {
      if (!source?.value?.startsWith('.')) return;
      const imported = resolve(dirname(context.filename), source.value);
      const message = violation(relative(SOURCE, context.filename), relative(SOURCE, imported));
      if (message !== undefined) context.report({ node: source, message });
    },
  }),
};
