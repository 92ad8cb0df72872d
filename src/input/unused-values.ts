import { basename, relative } from 'node:path';
import { readManifestFile } from '../manifests/manifest-files.js';
import { digestOf } from './build/helm/template.js';
import { parseValues } from './build/helm/values.js';
import type { Input } from './read-input.js';
import type { Unevaluated } from './unevaluated.js';

const ROUTING_KEY = /^ *(ingress|(http)?route|gateway)(es|s)?:/im;

/** The files of a directory that look like the values of a release which an unknown tool installs. */
export function unusedValues(directory: string, { skipped }: Input): readonly Unevaluated[] {
  return skipped.flatMap(({ subject: file, reason }) => {
    if (reason !== 'not a Kubernetes manifest') return [];
    const subject = relative(directory, file);
    const reading = readManifestFile(directory, subject);
    if (!('text' in reading) || !(/values|helmfile/.test(basename(file)) || ROUTING_KEY.test(reading.text))) return [];
    const content = parseValues(reading.text) ?? digestOf(reading.text);
    return [{ subject, reason: 'looks like Helm values, but no known build uses it', content }];
  });
}
