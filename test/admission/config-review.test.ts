import { describe, expect, it } from '@jest/globals';
import { load } from 'js-yaml';
import type { ReviewRecord } from '../../src/admission/review-record.js';
import { Webhook, type WebhookOptions } from '../../src/admission/webhook.js';
import { parseCheckedObject } from '../../src/app/load.js';
import { inlineDocument } from '../../src/config/inline-config.js';
import { loadRenderConfig } from '../../src/tools/config-loader.js';
import { SHIPPED_CONFIG } from '../support/project.js';

type Fields = Readonly<Record<string, unknown>>;

const OBJECT = {
  apiVersion: 'rendergate.dev/v1alpha1',
  kind: 'RenderConfig',
  metadata: { name: 'main', namespace: 'gate' },
  spec: {
    watchedResources: { sites: { apiVersion: 'example.org/v1', kind: 'Site', resource: 'sites' } },
    components: { site: { source: 'sites', group: 'lines', kind: 'text', template: '<%= item.metadata.name %>\n' } },
    outputs: { 'out.txt': { kind: 'text', template: "<%~ group('lines') %>\n" } },
    check: { command: ['true'] },
  },
};

interface Answered {
  readonly allowed: boolean;
  readonly warnings?: readonly string[];
  readonly status?: { readonly code: number; readonly message: string; readonly details?: Fields };
}

function openWebhook(options: Partial<WebhookOptions> = {}) {
  const records: ReviewRecord[] = [];
  const webhook = new Webhook({
    parse: parseCheckedObject,
    followed: { namespace: 'gate', name: 'main' },
    admissionInUse: () => undefined,
    whyNone: () => 'it is being listed',
    onReview: (record) => records.push(record),
    ...options,
  });
  const post = async (body: unknown) => {
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    const signal = new AbortController().signal;
    const reply = await webhook.handle({ body: text, timeout: undefined, receivedAt: performance.now(), signal });
    return { status: reply.status, ...(JSON.parse(reply.body) as { response: Answered }) };
  };
  const review = async (object: Fields, request: Fields = {}): Promise<Answered> => {
    const { name } = (object['metadata'] ?? {}) as { name?: string };
    const about = { group: 'rendergate.dev', version: 'v1alpha1', kind: 'RenderConfig' };
    const sent = { uid: 'u1', kind: about, namespace: 'gate', name, operation: 'UPDATE', object, ...request };
    return (await post({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request: sent })).response;
  };
  return { records, post, review };
}

const changed = (spec: Fields): Fields => ({ ...OBJECT, spec: { ...OBJECT.spec, ...spec } });

describe('the review of a RenderConfig', () => {
  it('allows a good one without a render, and a word where nobody uses it', async () => {
    const { review, records } = openWebhook();
    expect(await review(OBJECT)).toMatchObject({ allowed: true });
    expect(records).toMatchObject([
      { object: 'renderconfigs gate/main', verdict: 'allowed', reason: 'config', executed: 0 },
    ]);
    const other = await review({ ...OBJECT, metadata: { name: 'other' } });
    expect(other).toMatchObject({
      allowed: true,
      warnings: ['this RenderConfig is not used: rendergate watches gate/main'],
    });
  });

  it('denies a broken one with all mistakes, effect and fix', async () => {
    const { review } = openWebhook();
    const broken = changed({
      components: { site: { source: 'site', group: 'lines', kind: 'text', template: 'a\n<% if ( %>\n' } },
      outputs: { 'out.txt': { kind: 'text', tempalte: 'x' } },
    });
    const { allowed, status } = await review(broken, { operation: 'CREATE' });
    expect([allowed, status?.code]).toEqual([false, 400]);
    const lines = status?.message.split('\n') ?? [];
    expect(lines[0]).toBe('renderconfigs gate/main has 3 mistakes');
    expect(lines[1]).toBe('spec.outputs["out.txt"].tempalte: there is no such field; did you mean "template"?');
    expect(lines[2]).toBe(
      'spec.components.site.source: "site" is not an alias in spec.watchedResources; did you mean "sites"?',
    );
    expect(lines[3]).toMatch(/^spec\.components\.site\.template, line 2, column \d+: the template does not compile: /);
    expect(lines.slice(-2)).toEqual([
      'effect: the change was not admitted; the running configuration is unchanged',
      'fix:    correct these fields and apply it again',
    ]);
  });

  it('says the place of a word that a template for HAProxy has put between quotes', async () => {
    const site = { source: 'sites', group: 'lines', template: 'a\n  b "<%= item.c %>"\n' };
    const { allowed, status } = await openWebhook().review(changed({ components: { site } }));
    expect(allowed).toBe(false);
    expect(status?.message).toMatch(/site\.template, line 2, .*<%= item\.c %> is inside quotes/);
  });

  it('never holds up a deletion, and warns of that of the one in use', async () => {
    const { review } = openWebhook();
    const request = { operation: 'DELETE', object: null, oldObject: OBJECT };
    const { allowed, warnings } = await review(OBJECT, request);
    expect([allowed, warnings]).toEqual([
      true,
      [expect.stringContaining('servers keep using the last accepted version')],
    ]);
    expect(await review({ ...OBJECT, metadata: { name: 'other' } }, request)).not.toHaveProperty('warnings');
    const dying = {
      ...changed({ components: {} }),
      metadata: { name: 'main', deletionTimestamp: '2026-01-01T00:00:00Z' },
    };
    expect(await review(dying)).toMatchObject({ allowed: true });
  });

  it('compiles a full copy of the shipped configuration', async () => {
    const { review, records } = openWebhook();
    await review(load(inlineDocument(loadRenderConfig(SHIPPED_CONFIG))) as Fields);
    expect(records).toMatchObject([{ verdict: 'allowed', reason: 'config' }]);
  });

  it('never takes the main thread for itself, however many are sent and however large', async () => {
    const { review } = openWebhook();
    const site = { source: 'sites', group: 'lines', kind: 'text', template: '<%= a %>'.repeat(30_000) };
    const large = await review(changed({ components: { site: { ...site, template: 'x'.repeat(1_600_000) } } }));
    expect(large).toMatchObject({ allowed: true, warnings: [expect.stringContaining('check its status for errors')] });
    const codes: (number | undefined)[] = [];
    while (codes.at(-1) !== 503) codes.push((await review(changed({ components: { site } }))).status?.code);
    expect(codes.length).toBeGreaterThan(1);
  });

  it('leaves its status, and RenderConfigs of another group, to others', async () => {
    const { review, records } = openWebhook();
    await review(OBJECT, { subResource: 'status' });
    await review(OBJECT, { kind: { group: 'example.org', version: 'v1', kind: 'RenderConfig' } });
    await review(OBJECT);
    expect(records.map(({ reason }) => reason)).toEqual(['no-config', 'no-config', 'config']);
  });
});

describe('a review without a configuration', () => {
  it('is not judged, and says why and when to come again', async () => {
    const { review, records } = openWebhook();
    const { allowed, status } = await review(
      { metadata: { name: 'web' } },
      { kind: { group: 'example.org', kind: 'Site' } },
    );
    expect([allowed, status?.code, status?.details]).toEqual([false, 503, { retryAfterSeconds: 5 }]);
    expect(status?.message).toContain('not judged: there is no RenderConfig in use: it is being listed');
    expect(records).toMatchObject([{ verdict: 'unjudged', reason: 'no-config' }]);
  });

  it('has a defined answer where it is malformed', async () => {
    const { post } = openWebhook();
    expect(await post('{')).toMatchObject({ status: 400, response: { allowed: false } });
  });
});

it("names this install's registration as the emergency bypass", async () => {
  const { review } = openWebhook({ registration: 'rendergate-second' });
  const { status } = await review(
    { metadata: { name: 'web' } },
    { kind: { group: '', version: 'v1', kind: 'Service' } },
  );
  expect(status?.message).toMatch(/kubectl delete validatingwebhookconfiguration rendergate-second$/);
});
