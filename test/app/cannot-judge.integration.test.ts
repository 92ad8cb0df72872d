import { afterEach, describe, expect, it } from '@jest/globals';
import pino from 'pino';
import { Webhook } from '../../src/admission/webhook.js';
import { parseCheckedObject } from '../../src/app/load.js';
import { readyChecks } from '../../src/app/ready-checks.js';
import { createRuntime, type Runtime } from '../../src/app/runtime.js';
import { OfflineCluster } from '../../src/manifests/offline-cluster.js';
import { component, type ConfigParts, output, renderConfig, site, siteObject } from '../support/render-config.js';
import { byLine, Held, ScriptedChecker, unavailable } from '../support/scripted-checker.js';
import { until } from '../support/until.js';

interface Response {
  readonly allowed: boolean;
  readonly warnings?: readonly string[];
  readonly status?: { readonly code: number; readonly message: string };
  readonly auditAnnotations: { readonly verdict: string };
}

let runtime: Runtime | undefined;
let logged: string[];

afterEach(async () => {
  await runtime?.close();
  runtime = undefined;
});

function start(checker: ScriptedChecker, parts: ConfigParts = {}): Runtime {
  logged = [];
  const log = pino({}, { write: (line: string) => void logged.push(line) });
  runtime = createRuntime({
    config: renderConfig(parts),
    cluster: new OfflineCluster(),
    output: undefined,
    checker,
    log,
  });
  runtime.coordinator.start();
  return runtime;
}

/** The Site named `ignored` stands for a request under `failurePolicy: Ignore`. */
async function review(name: string, operation = 'CREATE', timeout = '30s', line = name): Promise<Response> {
  const { admission } = runtime ?? {};
  const webhook = new Webhook({
    parse: parseCheckedObject,
    followed: undefined,
    admissionInUse: () => admission,
    whyNone: () => 'it is invalid',
    failsOpen: (request) => request.name === 'ignored',
    onReview: () => undefined,
  });
  const kind = { group: 'example.org', version: 'v1', kind: 'Site' };
  const objects = { [operation === 'DELETE' ? 'oldObject' : 'object']: siteObject(name, { line }) };
  const request = { uid: 'u', kind, namespace: 'shop', name, operation, ...objects };
  const body = JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request });
  const { signal } = new AbortController();
  const reply = await webhook.handle({ body, timeout, receivedAt: performance.now(), signal });
  return (JSON.parse(reply.body) as { response: Response }).response;
}

/** Returns the message of the denial. */
async function expectOnlyFailDenied(reason: string): Promise<string> {
  const admitted = {
    allowed: true,
    warnings: expect.arrayContaining([expect.stringMatching(/^admitted without a check: /)]),
    auditAnnotations: { verdict: `unchecked-${reason}` },
  };
  expect(await review('web', 'DELETE')).toMatchObject(admitted);
  expect(await review('ignored')).toMatchObject(admitted);
  const denial = await review('web', 'CREATE', '2s');
  expect(denial).toMatchObject({ allowed: false, status: { code: 503 }, auditAnnotations: { verdict: reason } });
  return denial.status?.message ?? '';
}

describe('a replica that cannot judge denies only what is under failurePolicy: Fail', () => {
  it('without a configuration', async () => {
    expect(await expectOnlyFailDenied('no-config')).toContain('it is invalid');
  });

  it('while its first render runs', async () => {
    start(new ScriptedChecker(new Held().verdict));
    expect(await expectOnlyFailDenied('cold')).toContain('not judged: the first full render');
  });

  it('while it cannot list its objects, which is named as the cause', async () => {
    const cluster = { objects: () => [], absent: [], problems: ['secrets not listed yet: 403 Forbidden'] };
    const options = { config: renderConfig(), output: undefined, log: pino({ enabled: false }) };
    runtime = createRuntime({ ...options, cluster, checker: new ScriptedChecker() });
    const message = await expectOnlyFailDenied('cold');
    expect(message).toContain('waits for its objects: secrets not listed yet: 403 Forbidden');
    expect(message).not.toContain('memory');
  });

  it('when its configuration is refused, which is named as the cause', async () => {
    const { coordinator } = start(new ScriptedChecker(), { outputs: [output('out.txt', 'refused setting')] });
    await coordinator.settled();
    const message = await expectOnlyFailDenied('cold');
    expect(message).toContain("unknown keyword 'refused setting'");
    expect(message).not.toContain('memory');
  });

  it('when its queue is full', async () => {
    const checker = new ScriptedChecker();
    await start(checker, { admission: { queueLength: 1 } }).coordinator.settled();
    const held = new Held();
    checker.verdict = held.verdict;
    const first = review('first');
    await held.started;
    await expectOnlyFailDenied('queue-full');
    held.end();
    expect(await first).toMatchObject({ allowed: true });
  });

  it('without a checker, and judges such requests again when it is back', async () => {
    const checker = new ScriptedChecker();
    const { coordinator } = start(checker);
    coordinator.change([site('web', { line: 'stored' })]);
    await coordinator.settled();
    checker.verdict = () => unavailable('missing');
    expect(await review('ignored')).toMatchObject({ auditAnnotations: { verdict: 'unchecked-checker-missing' } });
    expect(await review('other')).toMatchObject({ allowed: false });
    checker.verdict = byLine;
    expect(await review('ignored', 'CREATE', '30s', 'refused')).toMatchObject({ status: { code: 400 } });
  });

  it('during the cold render after a journal gap, which the log and the readiness entry report', async () => {
    const components = [component('site', "<% while (item.spec.line === 'endless'); %>")];
    const { host, coordinator } = start(new ScriptedChecker(), { components, render: { timeoutMs: 500 } });
    await until(() => host.rooted);
    await coordinator.settled();
    const changes = Array.from({ length: 40_000 }, (_, at) => site(`site-${at}`, { line: at }));
    coordinator.change([site('busy', { line: 'endless' }), ...changes]);
    await until(() => logged.some((line) => line.includes('a full render takes longer than render.timeout')), 60_000);
    const siblings = { ask: () => Promise.resolve({ kind: 'graph', reason: 'it can validate' } as const) };
    const checks = readyChecks(() => ({ host, coordinator, cluster: { problems: [] }, siblings }));
    expect(await checks.find(({ name }) => name === 'render-graph')?.check()).toEqual({
      ok: false,
      reason: expect.stringMatching(/^full render not complete \(instances/),
    });
    expect(await expectOnlyFailDenied('cold')).toContain('a full render is running');
  });
});
