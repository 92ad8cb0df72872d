import { once } from 'node:events';
import { connect } from 'node:tls';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { reviewScope } from '../../src/app/review-scope.js';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import type { CertificatePair } from '../../src/cluster/certificates/certificate-pair.js';
import { keepDefaultCertificate } from '../../src/cluster/certificates/default-certificate.js';
import { issueCertificate } from '../../src/cluster/certificates/issue-certificate.js';
import { certificatesIn } from '../../src/cluster/certificates/tls-secret.js';
import {
  WebhookCertificate,
  type WebhookCertificateOptions,
} from '../../src/cluster/certificates/webhook-certificate.js';
import { readRegisteredBundle } from '../../src/cluster/webhook/webhook-configuration.js';
import { WebhookRegistration } from '../../src/cluster/webhook/webhook-registration.js';
import type { ReviewCall, ReviewReply } from '../../src/server/contract.js';
import { ingressClass } from '../support/objects.js';
import { openSite } from '../deploy/site.js';
import { watching } from '../install/installed.js';
import { recordingLog, startTestServer, type TestServer } from '../server/running-server.js';
import { makeScratch } from '../support/scratch.js';
import { until } from './defined-answer.js';
import { findAssets, HOW_TO_GET } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';

const assets = findAssets();
if (assets === undefined)
  process.stderr.write(`test/e2e/certificates.test.ts is left out: it needs a control plane; ${HOW_TO_GET}\n`);

const NAMESPACE = 'rendergate';
const SERVER_NAME = 'rendergate.rendergate.svc';
const RULES = [
  {
    apiGroups: [''],
    apiVersions: ['v1'],
    operations: ['CREATE', 'UPDATE', 'DELETE'],
    resources: ['configmaps'],
    scope: 'Namespaced',
  },
] as const;
const REGISTRATION = {
  namespace: NAMESPACE,
  scope: reviewScope(watching({ resource: 'configmaps', review: true })),
  canReview: () => true,
};

type Timing = Pick<WebhookCertificateOptions, 'lifetimeMs' | 'clock'>;
type Lines = Record<string, unknown>[];

(assets === undefined ? describe.skip : describe)('certificates and registration on a real kube-apiserver', () => {
  const scratch = makeScratch('rg-certificates-');
  const open: { close(): unknown }[] = [];
  let plane: ControlPlane;
  /** With the rights of the install manifests, and no more. */
  let kubeconfig: string;
  let log: Lines = [];

  beforeAll(async () => {
    if (assets !== undefined) plane = await startControlPlane(assets);
    plane.mustKubectl(['create', 'namespace', NAMESPACE]);
    plane.mustKubectl(['apply', '-f', '-'], JSON.stringify(rights()));
    kubeconfig = kubeconfigFor('rendergate');
  }, 120_000);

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

  function kubeconfigFor(account: string): string {
    const token = plane.mustKubectl(['create', 'token', account, '-n', NAMESPACE]).trim();
    const config = JSON.parse(readFileSync(plane.kubeconfig, 'utf8')) as { users: object[] };
    config.users = [{ name: 'admin', user: { token } }];
    const path = join(scratch.path, account);
    writeFileSync(path, JSON.stringify(config));
    return path;
  }

  function newClient(config = kubeconfig): ApiClient {
    const client = new ApiClient({ kubeconfig: config });
    open.push(client);
    return client;
  }

  function newCertificate(changes: Partial<WebhookCertificateOptions> = {}): WebhookCertificate {
    const certificate = new WebhookCertificate({
      ...{ client: newClient(), namespace: NAMESPACE, service: 'rendergate', secret: 'rendergate-tls' },
      ...{ log: recordingLog(log), propagationMs: 300, ...changes },
    });
    open.push(certificate);
    certificate.start();
    return certificate;
  }

  /** A term that ends with the test. */
  function newTerm(): AbortController {
    const term = new AbortController();
    open.push({ close: () => term.abort() });
    return term;
  }

  const apply = (...items: readonly object[]): string =>
    plane.mustKubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const secret = (): SecretObject =>
    JSON.parse(plane.mustKubectl(['get', 'secret', 'rendergate-tls', '-n', NAMESPACE, '-o', 'json'])) as SecretObject;
  const configuration = (): ConfigurationObject =>
    JSON.parse(
      plane.mustKubectl([
        ...['get', 'validatingwebhookconfiguration', 'rendergate', '-o', 'json', '--show-managed-fields'],
      ]),
    ) as ConfigurationObject;
  const said = (message: string): Lines => log.filter(({ msg }) => msg === message);

  describe('the default certificate', () => {
    const generated = (count: number) => until(() => said('default certificate generated').length === count);
    function lead(): { stop(): Promise<void> } {
      const term = newTerm();
      const options = { client: newClient(), namespace: NAMESPACE, secret: 'rendergate-tls', log: recordingLog(log) };
      const ended = keepDefaultCertificate(options, term.signal);
      return { stop: () => (term.abort(), ended) };
    }

    it('is generated once by competing leaders, and again after its deletion', async () => {
      const leaders = [lead(), lead()];
      await generated(1);
      const first = secret().data['tls.key'];
      await leaders[0]?.stop();
      lead();
      plane.mustKubectl(['delete', 'secret', 'rendergate-tls', '-n', NAMESPACE]);
      await generated(2);
      expect(secret().data['tls.key']).not.toBe(first);
      expect(JSON.stringify(log)).not.toMatch(/PRIVATE KEY|LS0tLS1CRUdJT|cannot store/);
    });

    it('fills the empty Secret of the cleanup hook, and HAProxy serves it for any host', async () => {
      const metadata = {
        name: 'rendergate-tls',
        namespace: NAMESPACE,
        labels: { 'rendergate.dev/certificate': 'issued' },
      };
      apply({
        apiVersion: 'v1',
        kind: 'Secret',
        type: 'kubernetes.io/tls',
        metadata,
        data: { 'tls.crt': '', 'tls.key': '' },
      });
      lead();
      await generated(1);
      const site = await openSite(
        [ingressClass, secret()],
        [],
        {},
        { defaultCertificate: `${NAMESPACE}/rendergate-tls` },
      );
      open.push(site);
      const socket = connect({
        host: '127.0.0.1',
        port: site.https,
        servername: 'any.test',
        rejectUnauthorized: false,
      });
      await once(socket, 'secureConnect');
      expect(socket.getPeerCertificate().subjectaltname).toBe('DNS:ingress.invalid');
      socket.destroy();
    });
  });

  describe('WebhookCertificate', () => {
    it('is made once by whoever leads, and reaches every replica', async () => {
      const replicas = [newCertificate(), newCertificate(), newCertificate()];
      await until(() => said('waiting for the TLS Secret').length === 3);
      // Two that believe to lead, as for a moment after a lost Lease.
      for (const replica of replicas.slice(0, 2)) void replica.lead(newTerm().signal);
      const pairs = await Promise.all(replicas.map(({ ready }) => ready));
      expect(new Set(pairs.map(({ cert }) => cert)).size).toBe(1);
      // The watch may tell of it before the answer to the write does.
      await until(() => said('TLS Secret written').length > 0);
      expect(said('TLS Secret written')).toHaveLength(1);
      const { type, metadata, data } = secret();
      expect([type, metadata.labels]).toEqual(['kubernetes.io/tls', { 'rendergate.dev/certificate': 'issued' }]);
      expect(Object.keys(data).sort()).toEqual(['ca.crt', 'tls.crt', 'tls.key']);
      expect(decoded(data['ca.crt'])).toBe(replicas[2]?.caBundle);
      expect(decoded(data['ca.crt'])).not.toContain('PRIVATE');
      expect(JSON.stringify(log)).not.toContain('PRIVATE');
    });

    it('is kept while the Secret is damaged, which the leader mends', async () => {
      const seen: string[] = [];
      const certificate = newCertificate({ onPair: ({ cert }) => void seen.push(cert) });
      const term = newTerm();
      const leading = certificate.lead(term.signal);
      const first = await certificate.ready;
      await until(() => said('TLS Secret written').length === 1);
      term.abort();
      await leading;
      plane.mustKubectl([
        ...['patch', 'secret', 'rendergate-tls', '-n', NAMESPACE, '-p', '{"stringData":{"tls.key":"half a k"}}'],
      ]);
      await until(() => said('the TLS Secret is not used').length > 0);
      expect(said('the TLS Secret is not used')).toEqual([
        expect.objectContaining({ problem: 'tls.key: it contains no PRIVATE KEY PEM block', level: 40 }),
      ]);
      expect([certificate.pair, seen]).toEqual([first, [first.cert]]);
      void certificate.lead(newTerm().signal);
      await until(() => certificate.pair?.cert !== first.cert);
      await until(() => said('TLS Secret written').length === 4);
      expect(certificatesIn(decoded(secret().data['ca.crt']))).toHaveLength(1);
      expect(said('TLS Secret written').map(({ step }) => step)).toEqual([
        ...['issued', 'announced', 'swapped', 'old CA retired'],
      ]);
    });

    it.each([
      ['cert-manager', { annotations: { 'cert-manager.io/certificate-name': 'gate' } }],
      ['another client (the rendergate label is missing)', {}],
      [
        'cert-manager',
        {
          labels: { 'rendergate.dev/certificate': 'issued' },
          annotations: { 'cert-manager.io/certificate-name': 'gate' },
        },
      ],
    ])('is served and never written when it belongs to %s', async (by, metadata) => {
      // A tenth of the usual lifetime: ours would be renewed.
      const made = await issueCertificate({ names: [SERVER_NAME], authority: 'theirs', lifetimeMs: 36 * 86_400_000 });
      apply(secretOf(made, metadata));
      const { resourceVersion } = secret().metadata;
      const certificate = newCertificate();
      void certificate.lead(newTerm().signal);
      expect(await certificate.ready).toEqual({ cert: made.cert, key: made.key });
      expect(certificate.caBundle).toBe(made.ca);
      await until(
        () => said('the TLS Secret is managed externally: rendergate serves it but does not renew it').length > 0,
      );
      expect(said('the TLS Secret is managed externally: rendergate serves it but does not renew it')).toEqual([
        expect.objectContaining({ by }),
      ]);
      const renewed = await issueCertificate({ names: ['other.svc'], authority: 'theirs', lifetimeMs: 86_400_000 });
      apply(secretOf({ ...renewed, ca: made.ca }, metadata));
      await until(() => certificate.pair?.cert === renewed.cert);
      expect(said('the API server will not accept the TLS certificate')).toEqual([
        expect.objectContaining({
          warnings: [`it is not valid for ${SERVER_NAME}`, 'ca.crt does not contain the CA that signed it'],
        }),
      ]);
      expect(said('TLS Secret written')).toEqual([]);
      expect(secret().metadata.resourceVersion).not.toBe(resourceVersion);
    });

    it('tells which rights are missing, once', async () => {
      plane.mustKubectl(['create', 'serviceaccount', 'stranger', '-n', NAMESPACE]);
      plane.mustKubectl([
        ...['create', 'role', 'looks', '-n', NAMESPACE, '--verb=get,list,watch', '--resource=secrets'],
      ]);
      plane.mustKubectl([
        ...['create', 'rolebinding', 'looks', '-n', NAMESPACE, '--role=looks'],
        `--serviceaccount=${NAMESPACE}:stranger`,
      ]);
      const certificate = newCertificate({ client: newClient(kubeconfigFor('stranger')) });
      void certificate.lead(newTerm().signal);
      await until(() => said('cannot update the TLS Secret').length > 0);
      expect(said('cannot update the TLS Secret')).toEqual([
        expect.objectContaining({
          problem: expect.stringContaining('403'),
          effect: 'there is no TLS certificate',
          fix: expect.stringContaining('create on Secrets'),
        }),
      ]);
    });
  });

  describe('WebhookRegistration', () => {
    const CA = (): Promise<string> =>
      issueCertificate({ names: ['a'], authority: 'test', lifetimeMs: 86_400_000 }).then(({ ca }) => ca);
    const bundle = (): string => decoded(configuration().webhooks[0]?.clientConfig.caBundle);

    function newRegistration(): WebhookRegistration {
      const registration = new WebhookRegistration({ client: newClient(), ...REGISTRATION, log: recordingLog(log) });
      void registration.lead(newTerm().signal);
      return registration;
    }

    it('creates nothing, says once how to install, and fills in what is installed', async () => {
      const [ca, next] = [await CA(), await CA()];
      const registration = newRegistration();
      registration.trust(ca);
      await until(() => said('the webhook is not registered').length > 0);
      registration.trust(ca);
      expect(plane.kubectl(['get', 'validatingwebhookconfiguration', 'rendergate']).code).toBe(1);
      apply(configurationOf({ service: { namespace: NAMESPACE, name: 'rendergate', path: '/validate' } }));
      await until(() => bundle() === ca);
      expect(said('the webhook is not registered')).toEqual([
        expect.objectContaining({
          problem: 'there is no ValidatingWebhookConfiguration rendergate',
          fix: 'rendergate manifests | kubectl apply -f -',
        }),
      ]);
      registration.trust(next);
      await until(() => bundle() === next);
    });

    it('owns its two fields and no other', async () => {
      apply(configurationOf({ url: 'https://127.0.0.1:1/validate' }));
      newRegistration().trust(await CA());
      await until(() => configuration().metadata.managedFields.some(({ manager }) => manager === 'rendergate'));
      plane.mustKubectl([
        ...['patch', 'validatingwebhookconfiguration', 'rendergate', '--type=json'],
        ...['-p', '[{"op":"replace","path":"/webhooks/0/timeoutSeconds","value":3}]'],
      ]);
      const { metadata, webhooks } = configuration();
      const own = metadata.managedFields.find(({ manager }) => manager === 'rendergate');
      expect(own).toMatchObject({ operation: 'Apply' });
      expect(own?.fieldsV1['f:webhooks']).toEqual({
        'k:{"name":"validate.rendergate.dev"}': {
          '.': {},
          'f:name': {},
          'f:clientConfig': { 'f:caBundle': {} },
          'f:rules': {},
        },
      });
      expect(webhooks[0]).toMatchObject({ timeoutSeconds: 3, rules: RULES });
      expect(said('the webhook configuration was changed by another client')).toEqual([]);
    });

    it('puts back what another makes of its fields, and reports who it was', async () => {
      const ca = await CA();
      apply(configurationOf({ url: 'https://127.0.0.1:1/validate' }));
      newRegistration().trust(ca);
      await until(() => bundle() === ca);
      const other = Buffer.from(await CA()).toString('base64');
      plane.mustKubectl([
        ...['patch', 'validatingwebhookconfiguration', 'rendergate', '--field-manager=meddler', '--type=json'],
        ...['-p', `[{"op":"replace","path":"/webhooks/0/clientConfig/caBundle","value":"${other}"}]`],
      ]);
      await until(() => bundle() === ca);
      expect(said('the webhook configuration was changed by another client')).toEqual([
        expect.objectContaining({
          problem: expect.stringMatching(/conflict with "meddler".*clientConfig\.caBundle/),
          effect: 'its caBundle and rules are restored',
        }),
      ]);
    });

    it('takes no webhook of another name for its own', async () => {
      const entry = configurationOf({ url: 'https://127.0.0.1:1/validate' });
      apply({ ...entry, webhooks: [{ ...entry.webhooks[0], name: 'other.example.com' }] });
      newRegistration().trust(await CA());
      await until(() => said('the webhook is not registered').length > 0);
      expect(said('the webhook is not registered')[0]).toMatchObject({
        problem: 'the ValidatingWebhookConfiguration rendergate has no webhook validate.rendergate.dev',
      });
      expect(configuration().webhooks).toHaveLength(1);
    });
  });

  describe('a rotation', () => {
    interface Replica {
      readonly server: TestServer;
      readonly certificate: WebhookCertificate;
      readonly registration: WebhookRegistration;
    }

    const authorities = new Set<string>();
    const leaves = new Set<string>();

    async function newReplica(timing: Timing, firstTerm?: AbortController): Promise<Replica> {
      const live: { server?: TestServer } = {};
      const registration = new WebhookRegistration({ client: newClient(), ...REGISTRATION, log: recordingLog(log) });
      const certificate = newCertificate({
        ...timing,
        onPair: (pair, caBundle) => {
          live.server?.server.setTls(pair);
          registration.trust(caBundle);
          leaves.add(pair.cert);
          for (const ca of certificatesIn(caBundle)) authorities.add(ca);
        },
      });
      if (firstTerm !== undefined) void certificate.lead(firstTerm.signal);
      const tls = await certificate.ready;
      const server = await startTestServer({ tls: asDevelopment(tls), review: allow });
      live.server = server;
      open.push({ close: () => server.server.close() });
      return { server, certificate, registration };
    }

    /** Hands the lead to another replica whenever the Secret was written, as if the writer were killed then. */
    function leadInTurns(replicas: readonly Replica[]): void {
      let leader = 0;
      const lead = (): AbortController => {
        const term = newTerm();
        const replica = replicas[leader++ % replicas.length];
        void replica?.certificate.lead(term.signal);
        void replica?.registration.lead(term.signal);
        return term;
      };
      let term = lead();
      let writes = said('TLS Secret written').length;
      const watching = setInterval(() => {
        if (said('TLS Secret written').length === writes) return;
        writes = said('TLS Secret written').length;
        term.abort();
        term = lead();
      }, 1);
      open.push({ close: () => clearInterval(watching) });
    }

    /** New connections, one after the other, that trust what stands in the webhook configuration and nothing else. */
    function shakeHands(replicas: readonly Replica[]): { readonly done: number; readonly failures: readonly string[] } {
      const client = newClient(plane.kubeconfig);
      const tally = { done: 0, failures: [] as string[] };
      const stop = new AbortController();
      const loop = async (): Promise<void> => {
        while (!stop.signal.aborted) {
          const ca = await readRegisteredBundle(client, 'rendergate', stop.signal);
          for (const { server } of replicas) {
            const failure = await handshake(server.server.port, ca ?? '');
            if (failure === undefined) tally.done++;
            else tally.failures.push(failure);
          }
        }
      };
      const running = loop().catch((error: unknown) => {
        if (!stop.signal.aborted) tally.failures.push(String(error));
      });
      open.push({ close: () => (stop.abort(), running) });
      return tally;
    }

    /** Real calls by the API server: each of these is refused if it can't reach the webhook. */
    function createConfigMaps(): { readonly done: number; readonly failures: readonly string[] } {
      const client = newClient(plane.kubeconfig);
      const tally = { done: 0, failures: [] as string[] };
      const stop = new AbortController();
      const loop = async (): Promise<void> => {
        while (!stop.signal.aborted) {
          const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `never-${tally.done}` } };
          const path = `/api/v1/namespaces/${NAMESPACE}/configmaps`;
          try {
            await client.json({ method: 'POST', path, query: { dryRun: 'All' }, body, signal: stop.signal });
            tally.done++;
          } catch (error) {
            if (!stop.signal.aborted) tally.failures.push(String(error));
          }
        }
      };
      const running = loop();
      open.push({ close: () => (stop.abort(), running) });
      return tally;
    }

    async function start(timing: Timing) {
      authorities.clear();
      leaves.clear();
      const first = newTerm();
      const replicas = [await newReplica(timing, first), await newReplica(timing)];
      await until(() => said('TLS Secret written').length > 0);
      first.abort();
      apply(configurationOf({ url: `https://127.0.0.1:${replicas[0]?.server.server.port}/validate` }));
      leadInTurns(replicas);
      await until(() => configuration().webhooks[0]?.clientConfig.caBundle !== undefined);
      return { hands: shakeHands(replicas), calls: createConfigMaps(), replicas };
    }

    it('fails no handshake, several times over, whoever is killed after each write', async () => {
      // The clock jumps to the next renewal after each rotation, so a slow machine cannot let a certificate expire.
      // Three jumps stay within the five minutes by which certificates are backdated.
      const startedAt = Date.now();
      const retired = (): number => said('TLS Secret written').filter(({ step }) => step === 'old CA retired').length;
      const clock = (): number => startedAt + 91_000 * (leaves.size === 0 ? 0 : Math.min(3, retired() + 1));
      const { hands, calls, replicas } = await start({ lifetimeMs: 135_000, clock });
      const atStart = hands.done;
      // A replica can see a new certificate before its writer has logged the swap.
      const swaps = (): number => said('TLS Secret written').filter(({ step }) => step === 'swapped').length;
      const hasRotated = (): boolean => swaps() >= 3 && leaves.size >= 4 && authorities.size >= 4;
      const hadTraffic = (): boolean => hands.done - atStart > 50 && calls.done > 50;
      await until(() => (hasRotated() && hadTraffic()) || hands.failures.length > 0 || calls.failures.length > 0);
      expect([hands.failures, calls.failures]).toEqual([[], []]);
      expect(replicas[0]?.server.calls.length).toBeGreaterThanOrEqual(calls.done);
      expect(new Set(said('TLS Secret written').map(({ step }) => step))).toEqual(
        new Set(['issued', 'announced', 'swapped', 'old CA retired']),
      );
    });

    it('fails no handshake when the Secret is deleted: it is renewed at once, and the old CA goes', async () => {
      const { hands, calls } = await start({ lifetimeMs: 30 * 86_400_000 });
      const [old = ''] = authorities;
      plane.mustKubectl(['delete', 'secret', 'rendergate-tls', '-n', NAMESPACE]);
      await until(() => said('TLS Secret written').some(({ step }) => step === 'old CA retired'));
      await until(() => !decoded(configuration().webhooks[0]?.clientConfig.caBundle).includes(old));
      const { done } = hands;
      await until(() => hands.done > done + 20 || hands.failures.length > 0);
      expect([hands.failures, calls.failures, leaves.size]).toEqual([[], [], 2]);
    });
  });
});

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

function decoded(base64: string | undefined): string {
  return Buffer.from(base64 ?? '', 'base64').toString('utf8');
}

function secretOf(pem: { cert: string; key: string; ca: string }, metadata: object): object {
  return {
    ...{ apiVersion: 'v1', kind: 'Secret', type: 'kubernetes.io/tls' },
    metadata: { name: 'rendergate-tls', namespace: NAMESPACE, ...metadata },
    stringData: { 'tls.crt': pem.cert, 'tls.key': pem.key, 'ca.crt': pem.ca },
  };
}

function configurationOf(clientConfig: object): { readonly webhooks: readonly object[] } & object {
  const webhook = {
    ...{ name: 'validate.rendergate.dev', admissionReviewVersions: ['v1'], sideEffects: 'None', timeoutSeconds: 10 },
    ...{ failurePolicy: 'Fail', clientConfig, rules: RULES },
  };
  return {
    ...{ apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' },
    ...{ metadata: { name: 'rendergate' }, webhooks: [webhook] },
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
    ...{ apiGroups: ['admissionregistration.k8s.io'], resources: ['validatingwebhookconfigurations'] },
    ...{ resourceNames: ['rendergate'], verbs: follow },
  };
  return {
    apiVersion: 'v1',
    kind: 'List',
    items: [
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { ...name, namespace: NAMESPACE } },
      {
        ...{ ...rbac, kind: 'Role', metadata: { ...name, namespace: NAMESPACE } },
        rules: [
          { apiGroups: [''], resources: ['secrets'], verbs: ['create'] },
          { apiGroups: [''], resources: ['secrets'], resourceNames: ['rendergate-tls'], verbs: follow },
        ],
      },
      {
        ...{ ...rbac, kind: 'RoleBinding', metadata: { ...name, namespace: NAMESPACE } },
        ...{ roleRef: { apiGroup, kind: 'Role', ...name }, subjects: [account] },
      },
      { ...rbac, kind: 'ClusterRole', metadata: name, rules: [registration] },
      {
        ...{ ...rbac, kind: 'ClusterRoleBinding', metadata: name },
        ...{ roleRef: { apiGroup, kind: 'ClusterRole', ...name }, subjects: [account] },
      },
    ],
  };
}

/** What went wrong; undefined: the server's certificate was accepted. */
function handshake(port: number, ca: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, ca, servername: SERVER_NAME }, () => {
      socket.destroy();
      resolve(undefined);
    });
    socket.once('error', (error) => resolve(String(error)));
  });
}

function asDevelopment({ cert, key }: CertificatePair): TestServer['tls'] {
  return { cert, key, ca: '' };
}

function allow({ body }: ReviewCall): Promise<ReviewReply> {
  const { request } = JSON.parse(body) as { request: { uid: string } };
  const response = { uid: request.uid, allowed: true };
  const answer = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response };
  return Promise.resolve({ status: 200, body: JSON.stringify(answer) });
}
