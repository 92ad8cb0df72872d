import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifests } from '../cli/run-cli.js';
import { closeAtEnd } from '../support/cleanup.js';
import { makeScratch } from '../support/scratch.js';

export const scratch = makeScratch();
closeAtEnd(() => scratch.remove());

const CONFIG = join(scratch.path, 'rendergate.yaml');
const spec = { extends: 'shipped', extraContext: { http3: { enabled: true }, nameservers: ['127.0.0.1:53'] } };
const head = { apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', metadata: { name: 'haproxy' } };
writeFileSync(CONFIG, JSON.stringify({ ...head, spec }));
let folders = 0;

export function folderOf(objects: readonly object[]): string {
  return manifests(scratch.folder(`objects-${folders++}`), objects);
}

/** For an offline command with HTTP/3 on. */
export function commandOptions(objects: readonly object[]): string[] {
  return ['--config', CONFIG, '--resources', folderOf(objects)];
}
