import { dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const SOURCE = fileURLToPath(new URL('../src', import.meta.url));
const SHIPPED = fileURLToPath(new URL('../src/controller', import.meta.url));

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
  ['graph', 'store', 'haproxy', 'x509'],
  ['util'],
];

/** The same for src/controller (src/controller/README.md). */
const SHIPPED_LAYERS = [
  // What is written for both front ends.
  ['proxy'],
  ['logs', 'quarantine', 'host-claims', 'shared-ports', 'tcp'],
  // The front ends.
  ['streams'],
  ['routes'],
  ['backend-tls'],
  ['gateway', 'ingress'],
  // The readers of the table of features.
  ['policy'],
  ['annotations'],
  ['features'],
  // What features are made of.
  ['sockets'],
  ['settings'],
  ['values', 'tls', 'foreign-policies'],
  ['backend'],
  ['common'],
];
const GATEWAY_API = ['streams', 'routes', 'backend-tls'];

function upwardImport(root, table, from, to) {
  const layerOf = (folder) => table.findIndex((row) => row.includes(folder));
  if (layerOf(from) < 0) return `Add ${root}/${from} to its layer in scripts/eslint-layers.mjs.`;
  if (from === to || layerOf(from) < layerOf(to)) return undefined;
  return `${root}/${from} may not import ${root}/${to}: it is not a lower layer.`;
}

/** Like `violation`, for paths relative to src/controller. */
export function shippedViolation(importer, imported) {
  const [from] = importer.split(sep);
  const [to] = imported.split(sep);
  if (to === 'ingress' && GATEWAY_API.includes(from)) return 'The two front ends may not import each other.';
  return upwardImport('src/controller', SHIPPED_LAYERS, from, to);
}

/** Why one file may not import another; both are paths relative to src. Undefined if it may. */
export function violation(importer, imported) {
  const [from, fromPart] = importer.split(sep);
  const [to, toPart] = imported.split(sep);
  const upward = upwardImport('src', LAYERS, from, to);
  if (upward !== undefined) return upward;
  if (to !== 'render' || toPart === 'protocol') return undefined;
  if (from === 'render' && fromPart === 'protocol')
    return 'render/protocol is shared by both threads and imports from neither.';
  const onMainThread = from !== 'render' || fromPart === 'host';
  // Commands trace requests in the declarations of route reports, without a render thread.
  if (onMainThread === (toPart === 'host') || (from === 'tools' && toPart === 'traffic')) return undefined;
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
      const [root, check] = context.filename.startsWith(SHIPPED) ? [SHIPPED, shippedViolation] : [SOURCE, violation];
      const message = check(relative(root, context.filename), relative(root, imported));
      if (message !== undefined) context.report({ node: source, message });
    },
  }),
};
