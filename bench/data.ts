import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { dump } from 'js-yaml';
import {
  application,
  ingress,
  ingressClass,
  type Manifest,
  type Place,
  placeOf,
} from '../src/tools/bench/generate/objects.js';

export * from '../src/tools/bench/generate/objects.js';

/** An Ingress that HAProxy itself refuses. */
export function refusedIngress(place: Place): Manifest {
  const good = ingress(place, 1) as { readonly metadata: Manifest } & Manifest;
  const annotations = { 'rendergate.dev/timeout-server': '5 parsecs' };
  return { ...good, metadata: { ...good.metadata, annotations } };
}

/** Makes a Service headless, because allocating thousands of cluster IPs would dominate a set-up. Other kinds are unchanged. */
export function withoutClusterIp(object: Manifest): Manifest {
  if (object['kind'] !== 'Service') return object;
  return { ...object, spec: { ...(object['spec'] as Manifest), clusterIP: 'None' } };
}

/** File of one application below the resources directory. */
export function fileOf(number: number): string {
  return join(placeOf(number).namespace, `${placeOf(number).name}.yaml`);
}

/** Writes a cluster as a team would keep it: a directory for each team, a file for each application. */
export function writeCluster(directory: string, ingresses: number): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'ingress-class.yaml'), dump(ingressClass()));
  for (let number = 0; number < ingresses; number++) writeApplication(directory, number, 0);
}

/** Writes or replaces the file of one application, by a rename as editors and version control do. */
export function writeApplication(directory: string, number: number, version: number): void {
  const path = join(directory, fileOf(number));
  mkdirSync(join(directory, placeOf(number).namespace), { recursive: true });
  const draft = join(directory, placeOf(number).namespace, `.${placeOf(number).name}.new`);
  const documents = application(number, version).map((manifest) => dump(manifest));
  writeFileSync(draft, documents.join('---\n'));
  renameSync(draft, path);
}
