import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pino from 'pino';
import { Agent } from 'undici';
import type { ReviewRecord } from '../../admission/review-record.js';
import { ensureHaproxy } from '../../check/program/haproxy-download.js';
import { absentFromLocalHaproxy } from '../../check/program/local-build.js';
import type { ComponentSpec, RenderConfig } from '../../config/render-config.js';
import { developmentCertificate } from '../../server/certificates.js';
import { type DemoAnswer, type DemoChange, postReview, readChange } from './demo-client.js';
import { printDemoReview } from './demo-print.js';
import { loadCheckedConfig } from '../../app/load.js';
import { orClose } from '../../util/or-close.js';
import { packageRoot, SHIPPED_CONFIG } from '../../util/package-root.js';
import { type Service, startService } from '../../app/serve.js';

const DEMO = join(packageRoot(), 'deploy', 'demo');

/** Changes posted once the first render is through, each stored when it was allowed, as the API server would. */
const CHANGES = [
  { file: '1-good-create.yaml', operation: 'CREATE', says: 'a good Ingress' },
  { file: '2-refused-by-haproxy.yaml', operation: 'CREATE', says: 'an annotation that HAProxy refuses' },
  {
    file: '3-newline-and-section.yaml',
    operation: 'CREATE',
    says: 'an annotation with a line break and a global section in it',
  },
  { file: '4-delete-needed-service.yaml', operation: 'DELETE', says: 'deleting a Service that Ingresses still use' },
  { file: '5-label-only.yaml', operation: 'UPDATE', says: 'only a label changes' },
  { file: '7-good-route.yaml', operation: 'CREATE', says: 'a route that matches a path and a header' },
  { file: '8-route-without-grant.yaml', operation: 'CREATE', says: "a route to another namespace's Service" },
  { file: '9-route-with-line-break.yaml', operation: 'CREATE', says: 'a header filter with a line break' },
  { file: '10-allow-list-removed.yaml', operation: 'UPDATE', says: 'an update that opens an admin page to everyone' },
] as const;
const EARLY = {
  file: '6-during-first-render.yaml',
  operation: 'CREATE',
  says: 'sent before the others, during the first render, with half a second to wait',
} as const;
/** The early review has to be sent first, but is shown after this many ordinary ones. */
const SHOWN_BEFORE_EARLY = 5;

export interface DemoOptions {
  readonly keepServing: boolean;
}

/**
 * The main job as a user would see it: a real webhook on the demo cluster, real reviews over HTTPS, real verdicts. Works in
 * a temporary folder; leaves nothing behind.
 */
export async function demo(options: DemoOptions): Promise<void> {
  if (!ensureHaproxy(console.error)) {
    process.exitCode = 2;
    return;
  }
  const folder = mkdtempSync(join(tmpdir(), 'rendergate-demo-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  const manifests = await prepareCluster(folder);
  const records = new Map<string, ReviewRecord>();
  const config = withSlowStart(forLocalHaproxy(loadCheckedConfig(SHIPPED_CONFIG)));
  const log = pino({ level: 'error', base: null }, pino.destination(2));
  const service = await startService(config, serveOptions(folder, manifests), log, {
    onReview: (record) => records.set(record.uid, record),
  });
  process.stdout.write(
    `rendergate serves https://localhost:${service.server.port}/validate for the manifests of deploy/demo/manifests\n\n`,
  );
  await orClose(service, () => runReviews(service, records, manifests));
  if (options.keepServing) printCurl(folder, service);
  else await service.close();
}

function serveOptions(folder: string, resources: string): Parameters<typeof startService>[1] {
  return {
    config: '',
    resources,
    output: join(folder, 'output'),
    host: '127.0.0.1',
    port: 0,
    healthPort: 0,
    certs: join(folder, 'certs'),
    propagation: 0,
    logLevel: 'error',
  };
}

/** Copies the manifests and adds a TLS Secret with a fresh certificate: a private key is never committed. */
async function prepareCluster(folder: string): Promise<string> {
  const manifests = join(folder, 'manifests');
  cpSync(join(DEMO, 'manifests'), manifests, { recursive: true });
  mkdirSync(join(folder, 'shop-tls'));
  const pair = await developmentCertificate(join(folder, 'shop-tls'), ['shop.example.com']);
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'shop-tls', namespace: 'shop' },
    type: 'kubernetes.io/tls',
    data: { 'tls.crt': btoa(pair.cert), 'tls.key': btoa(pair.key) },
  };
  writeFileSync(join(manifests, 'shop-tls.json'), JSON.stringify(secret));
  return manifests;
}

/** The demo is a real server, which leaves out the objects that its HAProxy cannot load. */
function forLocalHaproxy(config: RenderConfig): RenderConfig {
  if (!absentFromLocalHaproxy().some(({ name }) => name === 'Lua')) return config;
  process.stdout.write('This HAProxy is built without Lua, so the demo sets extraContext.lua to false.\n');
  return { ...config, extraContext: { ...config.extraContext, lua: false } };
}

/** The manifests render in a blink: one component that burns a second makes the cold render long enough to be seen. */
function withSlowStart(config: RenderConfig): RenderConfig {
  const template = {
    name: 'demo-slow-start',
    file: 'src/tools/demo/demo.ts',
    firstLine: 1,
    text: '<% for (let i = 0, x = 1; i < 2.5e8; i++) x = (x * 31 + i) | 0; %>',
  };
  const slow: ComponentSpec = {
    name: 'demo-slow-start',
    sources: ['ingressclasses'],
    group: 'demo',
    kind: 'text',
    template,
    requires: [],
    consumes: [],
    optionalConsumes: [],
    effects: [],
    whenAnyPathExists: undefined,
  };
  return { ...config, components: [...config.components, slow] };
}

async function runReviews(
  service: Service,
  records: ReadonlyMap<string, ReviewRecord>,
  manifests: string,
): Promise<void> {
  const agent = new Agent({ allowH2: false, connect: { ca: readFileSync(service.ca ?? '', 'utf8') } });
  let shown = 0;
  const show = (change: DemoChange, answer: DemoAnswer): void => {
    shown++;
    printDemoReview(shown, change, answer, records.get(answer.uid));
  };
  try {
    const early = readChange(join(DEMO, 'changes'), EARLY, manifests);
    const earlyAnswer = await postReview(agent, service.server.port, early, '1s');
    await service.runtime.host.waitForRoot(120_000, new AbortController().signal);
    for (const entry of CHANGES) {
      if (shown === SHOWN_BEFORE_EARLY) show(early, earlyAnswer);
      const change = readChange(join(DEMO, 'changes'), entry, manifests);
      const answer = await postReview(agent, service.server.port, change, '10s');
      show(change, answer);
      if (answer.allowed) await store(service, change);
    }
  } finally {
    await agent.close();
  }
}

/** What the API server and the watch would do: the object is stored, and the reconcile loop takes it in. */
async function store(service: Service, change: DemoChange): Promise<void> {
  const alias = `${change.kind.toLowerCase()}${change.kind === 'Ingress' ? 'es' : 's'}`;
  const text = change.operation === 'DELETE' ? undefined : change.text;
  const stored = [{ alias, namespace: change.namespace, name: change.name, text }];
  const { admission, coordinator } = service.runtime;
  admission.ledger.shown(stored, coordinator.change(stored));
  await coordinator.settled();
}

function printCurl(folder: string, service: Service): void {
  const body = join(folder, 'review.json');
  writeFileSync(body, readChange(join(DEMO, 'changes'), CHANGES[1], join(folder, 'manifests')).body);
  process.stdout.write(
    [
      'Still serving; Ctrl-C ends it. In another terminal:',
      `  curl -s --cacert ${service.ca} -H 'Content-Type: application/json' --data @${body} 'https://localhost:${service.server.port}/validate?timeout=10s'`,
      `  curl -s 'http://localhost:${service.server.healthPort}/readyz?verbose'`,
      `The manifests are in ${join(folder, 'manifests')}: change one and look at ${join(folder, 'output', 'current')}`,
      '',
    ].join('\n'),
  );
  process.once('SIGINT', () => void service.close().then(() => process.exit(0)));
}
