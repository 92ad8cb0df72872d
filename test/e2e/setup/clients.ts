// The ways in which real clients write an Ingress of the namespace `shop`.
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ingress, rule } from '../../support/objects.js';
import { requireTool } from './assets.js';

export interface Write {
  readonly kubeconfig: string;
  /** The client's home, and the place of its files. */
  readonly folder: string;
  readonly name: string;
  /** The value of the annotation `timeout-server`. */
  readonly timeout: string;
}

export interface Outcome {
  readonly code: number | null;
  readonly text: string;
}

type Send = (write: Write) => Promise<Outcome>;

export interface Client {
  readonly name: string;
  readonly update: Send;
  /** By default, `update` creates the object too. */
  readonly create?: Send;
  /** The exit code after a rejection. Default: 1. */
  readonly failureCode?: number;
}

export const CLIENTS: readonly Client[] = [
  { name: 'kubectl-apply', update: apply },
  { name: 'kubectl-apply-force', update: (write) => apply(write, '--force') },
  { name: 'kubectl-apply-server-side', update: (write) => apply(write, '--server-side') },
  { name: 'kubectl-edit', create: apply, update: edit },
  { name: 'kubectl-patch', create: apply, update: patch },
  { name: 'kubectl-diff', create: apply, update: (write) => kubectl(write, ['diff', '-f', '-']), failureCode: 2 },
  { name: 'helm', update: helm },
  { name: 'helm-force', update: forcedHelm },
  { name: 'flux', update: (write) => run(write, 'flux-apply', [write.kubeconfig]) },
  { name: 'flux-force', update: (write) => run(write, 'flux-apply', ['-force', write.kubeconfig]) },
];

function apply(write: Write, ...flags: readonly string[]): Promise<Outcome> {
  return kubectl(write, ['apply', '--validate=false', '-f', '-', ...flags]);
}

function edit(write: Write): Promise<Outcome> {
  const editor = `perl -pi -e 's/timeout-server: .*/timeout-server: ${write.timeout}/'`;
  return kubectl(write, ['edit', 'ingress', write.name, '--validate=false'], { KUBE_EDITOR: editor });
}

function patch(write: Write): Promise<Outcome> {
  return kubectl(write, ['patch', 'ingress', write.name, '--type=merge', '--patch', manifestOf(write)]);
}

function kubectl(write: Write, args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Outcome> {
  return run(write, requireTool('kubectl'), [...args, '-n', 'shop'], env);
}

function helm(write: Write, ...flags: readonly string[]): Promise<Outcome> {
  const { folder, name } = write;
  const chart = join(folder, name);
  mkdirSync(join(chart, 'templates'), { recursive: true });
  writeFileSync(join(chart, 'Chart.yaml'), JSON.stringify({ apiVersion: 'v2', name, version: '1.0.0' }));
  writeFileSync(join(chart, 'templates', 'ingress.yaml'), manifestOf(write));
  return run(write, requireTool('helm'), ['upgrade', '--install', name, chart, '-n', 'shop', ...flags]);
}

async function forcedHelm(write: Write): Promise<Outcome> {
  const { text } = await run(write, requireTool('helm'), ['version', '--short']);
  return text.startsWith('v3') ? helm(write, '--force') : helm(write, '--force-replace', '--server-side=false');
}

function manifestOf({ name, timeout }: Write): string {
  const rules = [rule(`${name}.example.org`, ['Prefix', '/', 'web'])];
  return JSON.stringify(ingress('shop', name, { rules }, { 'timeout-server': timeout }));
}

/** The program gets the manifest on its standard input, and need not read it. */
function run(write: Write, program: string, args: readonly string[], more: NodeJS.ProcessEnv = {}): Promise<Outcome> {
  const env = { ...process.env, KUBECONFIG: write.kubeconfig, HOME: write.folder, TMPDIR: write.folder, ...more };
  return new Promise((resolve) => {
    const child = execFile(program, args, { env }, (error, stdout, stderr) =>
      resolve({ code: child.exitCode, text: `${stdout}${stderr}` || (error?.message ?? '') }),
    );
    child.stdin?.on('error', () => undefined).end(manifestOf(write));
  });
}
