import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { packageRoot } from '../../../src/util/package-root.js';
import type { Manifest } from '../../../src/install/manifest.js';
import { rendergate } from '../../cli/run-cli.js';
import { type ServeProcess, startServe } from '../../support/server.js';
import type { ControlPlane } from './control-plane.js';

const ACCESS = /^(Namespace|ServiceAccount)$|Role$|RoleBinding$/;

/** The registration, RBAC and server of one install. Its Service is an ExternalName for `port` on loopback. */
export class WebhookInstall {
  readonly name: string;
  readonly folder: string;
  #server: ServeProcess | undefined;

  constructor(
    private readonly plane: ControlPlane,
    scratch: string,
    readonly namespace: string,
    private readonly port: number,
  ) {
    this.name = namespace === 'rendergate' ? namespace : `rendergate-${namespace}`;
    this.folder = join(scratch, namespace);
    mkdirSync(this.folder);
  }

  /** Creates what the server needs, and returns the printed registration without applying it. */
  async prepare(values: object = {}): Promise<string> {
    const { plane, namespace } = this;
    const { stdout } = await rendergate([
      'manifests',
      '--namespace',
      namespace,
      '--values',
      this.#write('values.yaml', values),
    ]);
    const objects = loadAll(this.onLoopback(stdout)) as Manifest[];
    const service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'rendergate', namespace },
      spec: { type: 'ExternalName', externalName: '127.0.0.1' },
    };
    const items = [...objects.filter(({ kind }) => ACCESS.test(kind)), service];
    plane.mustKubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    const token = plane.mustKubectl(['create', 'token', 'rendergate', '-n', namespace]).trim();
    const admin = JSON.parse(readFileSync(plane.kubeconfig, 'utf8')) as object;
    this.#write('kubeconfig', { ...admin, users: [{ name: 'admin', user: { token } }] });
    return JSON.stringify(objects.find(({ kind }) => kind === 'ValidatingWebhookConfiguration'));
  }

  onLoopback(yaml: string): string {
    return yaml.replaceAll('port: 443', `port: ${this.port}`);
  }

  /** Installs or upgrades the chart, reduced to its registration. */
  helmUpgrade(helm: string, ...args: string[]): void {
    const chart = join(this.folder, 'chart');
    const filter = (path: string): boolean => !/templates\/(?!_|webhook\.yaml)|\/crds$/.test(path);
    cpSync(join(packageRoot(), 'deploy', 'chart'), chart, { recursive: true, dereference: true, filter });
    const template = join(chart, 'templates', 'webhook.yaml');
    writeFileSync(template, this.onLoopback(readFileSync(template, 'utf8')));
    const env = { ...process.env, KUBECONFIG: this.plane.kubeconfig, HOME: this.folder };
    execFileSync(helm, ['upgrade', '--install', 'gate', chart, '-n', this.namespace, ...args], { env, stdio: 'pipe' });
  }

  /** Writes the configuration that the server follows. */
  configure(spec: object = {}): void {
    this.#write('rendergate.yaml', {
      apiVersion: 'rendergate.dev/v1alpha1',
      kind: 'RenderConfig',
      metadata: { name: 'haproxy' },
      spec: { extends: 'shipped', ...spec },
    });
  }

  async start(tls: readonly string[] = ['--tls-secret', 'rendergate-tls']): Promise<ServeProcess> {
    this.#server = await startServe({
      config: join(this.folder, 'rendergate.yaml'),
      output: join(this.folder, 'output'),
      args: [
        ...['--kubeconfig', join(this.folder, 'kubeconfig'), '--namespace', this.namespace, '--service', 'rendergate'],
        ...['--host', '127.0.0.1', '--port', String(this.port), '--webhook-configuration', this.name, ...tls],
      ],
    });
    await this.#server.published();
    return this.#server;
  }

  async stop(): Promise<void> {
    await this.#server?.stop();
    this.#server = undefined;
  }

  #write(name: string, content: object): string {
    const path = join(this.folder, name);
    writeFileSync(`${path}.new`, JSON.stringify(content));
    renameSync(`${path}.new`, path);
    return path;
  }
}
