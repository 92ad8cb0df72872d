import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach } from '@jest/globals';
import { reviewScope } from '../../../src/app/review-scope.js';
import { ApiClient } from '../../../src/cluster/client/api-client.js';
import {
  WebhookCertificate,
  type WebhookCertificateOptions,
} from '../../../src/cluster/certificates/webhook-certificate.js';
import { watching } from '../../install/installed.js';
import { recordingLog } from '../../server/running-server.js';
import { makeScratch } from '../../support/scratch.js';
import { requireAssets } from './assets.js';
import { type ControlPlane, startControlPlane } from './control-plane.js';

export const NAMESPACE = 'rendergate';
export const SERVER_NAME = 'rendergate.rendergate.svc';
export const RULES = [
  {
    apiGroups: [''],
    apiVersions: ['v1'],
    operations: ['CREATE', 'UPDATE'],
    resources: ['configmaps'],
    scope: 'Namespaced',
  },
] as const;
export const REGISTRATION = {
  namespace: NAMESPACE,
  scope: reviewScope(watching({ resource: 'configmaps', review: true })),
  canReview: () => true,
};

type Lines = Record<string, unknown>[];

const scratch = makeScratch('rg-certificates-');
/** What is closed after each test. */
export const open: { close(): unknown }[] = [];
export let plane: ControlPlane;
/** With the rights of the install manifests, and no more. */
let kubeconfig: string;
/** What the current test has logged. */
export let log: Lines = [];

/** Gives the calling file a control plane, and each of its tests no TLS Secret and no webhook configuration. */
export function useCertificateWorld(): void {
  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    plane.mustKubectl(['create', 'namespace', NAMESPACE]);
    plane.mustKubectl(['apply', '-f', '-'], JSON.stringify(rights()));
    kubeconfig = kubeconfigFor('rendergate');
  });

  afterAll(async () => {
    await plane.stop();
    scratch.remove();
  });

  beforeEach(() => {
    log = [];
  });

  afterEach(async () => {
    for (const each of open.splice(0).reverse()) await each.close();
    plane.mustKubectl(['delete', 'validatingwebhookconfiguration', 'rendergate', '--ignore-not-found']);
    plane.mustKubectl(['delete', 'secret', 'rendergate-tls', '-n', NAMESPACE, '--ignore-not-found']);
  });
}

export function kubeconfigFor(account: string): string {
  const token = plane.mustKubectl(['create', 'token', account, '-n', NAMESPACE]).trim();
  const config = JSON.parse(readFileSync(plane.kubeconfig, 'utf8')) as { users: object[] };
  config.users = [{ name: 'admin', user: { token } }];
  const path = join(scratch.path, account);
  writeFileSync(path, JSON.stringify(config));
  return path;
}

export function newClient(config = kubeconfig): ApiClient {
  const client = new ApiClient({ kubeconfig: config });
  open.push(client);
  return client;
}

export function newCertificate(changes: Partial<WebhookCertificateOptions> = {}): WebhookCertificate {
  const certificate = new WebhookCertificate({
    client: newClient(),
    namespace: NAMESPACE,
    service: 'rendergate',
    secret: 'rendergate-tls',
    log: recordingLog(log),
    propagationMs: 300,
    ...changes,
  });
  open.push(certificate);
  certificate.start();
  return certificate;
}

/** A term that ends with the test. */
export function newTerm(): AbortController {
  const term = new AbortController();
  open.push({ close: () => term.abort() });
  return term;
}

export const apply = (...items: readonly object[]): string =>
  plane.mustKubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
export const secret = (): SecretObject =>
  JSON.parse(plane.mustKubectl(['get', 'secret', 'rendergate-tls', '-n', NAMESPACE, '-o', 'json'])) as SecretObject;
export const configuration = (): ConfigurationObject =>
  JSON.parse(
    plane.mustKubectl([
      ...['get', 'validatingwebhookconfiguration', 'rendergate', '-o', 'json', '--show-managed-fields'],
    ]),
  ) as ConfigurationObject;
export const said = (message: string): Lines => log.filter(({ msg }) => msg === message);

interface SecretObject {
  readonly type: string;
  readonly metadata: { readonly labels?: Readonly<Record<string, string>>; readonly resourceVersion: string };
  readonly data: Readonly<Record<string, string>>;
}

interface ConfigurationObject {
  readonly metadata: {
    readonly managedFields: readonly {
      readonly manager: string;
      readonly operation: string;
      readonly fieldsV1: Readonly<Record<string, unknown>>;
    }[];
  };
  readonly webhooks: readonly { readonly clientConfig: { readonly caBundle?: string } }[];
}

export function decoded(base64: string | undefined): string {
  return Buffer.from(base64 ?? '', 'base64').toString('utf8');
}

export function configurationOf(clientConfig: object): { readonly webhooks: readonly object[] } & object {
  const webhook = {
    name: 'validate.rendergate.dev',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    timeoutSeconds: 10,
    failurePolicy: 'Fail',
    clientConfig,
    rules: RULES,
  };
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'rendergate' },
    webhooks: [webhook],
  };
}

/** What the install manifests have to grant for this part. */
function rights(): object {
  const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1' };
  const account = { kind: 'ServiceAccount', name: 'rendergate', namespace: NAMESPACE };
  const name = { name: 'rendergate' };
  const follow = ['get', 'list', 'watch', 'patch'];
  const apiGroup = 'rbac.authorization.k8s.io';
  const registration = {
    apiGroups: ['admissionregistration.k8s.io'],
    resources: ['validatingwebhookconfigurations'],
    resourceNames: ['rendergate'],
    verbs: follow,
  };
  return {
    apiVersion: 'v1',
    kind: 'List',
    items: [
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { ...name, namespace: NAMESPACE } },
      {
        ...rbac,
        kind: 'Role',
        metadata: { ...name, namespace: NAMESPACE },
        rules: [
          { apiGroups: [''], resources: ['secrets'], verbs: ['create'] },
          { apiGroups: [''], resources: ['secrets'], resourceNames: ['rendergate-tls'], verbs: follow },
        ],
      },
      {
        ...rbac,
        kind: 'RoleBinding',
        metadata: { ...name, namespace: NAMESPACE },
        roleRef: { apiGroup, kind: 'Role', ...name },
        subjects: [account],
      },
      { ...rbac, kind: 'ClusterRole', metadata: name, rules: [registration] },
      {
        ...rbac,
        kind: 'ClusterRoleBinding',
        metadata: name,
        roleRef: { apiGroup, kind: 'ClusterRole', ...name },
        subjects: [account],
      },
    ],
  };
}
