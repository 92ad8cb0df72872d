import { issueCertificate, type IssuedCertificate } from '../../src/cluster/certificates/issue-certificate.js';
import { parseConfig } from '../../src/config/parse-config.js';
import { templateReader } from '../../src/config/source/read-files.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { PROJECT_ROOT } from '../support/project.js';

/** A configuration, a valid cluster to start from, and a source of good and bad changes. */
export interface Workload {
  readonly name: 'shipped' | 'permissive';
  readonly config: RenderConfig;
  readonly initial: readonly ObjectChange[];
  next(): ObjectChange;
}

export type KeyPairs = readonly [IssuedCertificate, IssuedCertificate];

/** Two P-256 pairs, which HAProxy loads quickly. Mixing them gives a key that does not match. */
export function issueKeyPairs(): Promise<KeyPairs> {
  const options = { names: ['example.test'], authority: 'test', lifetimeMs: 86_400_000 };
  return Promise.all([issueCertificate(options), issueCertificate(options)]);
}

export function configOf(spec: object): RenderConfig {
  const document = { apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', metadata: { name: 'test' }, spec };
  return parseConfig(JSON.stringify(document), 'test.yaml', templateReader(PROJECT_ROOT));
}

/** Without an object, the change is a deletion. */
export function changeOf(alias: string, name: string, object?: object): ObjectChange {
  return { alias, namespace: 'test', name, text: object && JSON.stringify(object) };
}
