import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { makeCa, type Pair, sign } from '../support/client-pairs.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch, type Scratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { ingress } from './shop.js';
import { registerWebhook, webhookOf } from './webhook.js';

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** As the operators' guide of Kubernetes has it: one user for the webhook, by its name or `*`. */
describe('a kube-apiserver that presents a client certificate', () => {
  let plane: ControlPlane;
  let scratch: Scratch;
  let server: ServeProcess;
  let ca: Pair;

  beforeAll(async () => {
    scratch = makeScratch('rg-callers-');
    ca = await makeCa('callers');
    const { cert, key } = await sign(ca);
    put('kubeconfig', {
      apiVersion: 'v1',
      kind: 'Config',
      users: [{ name: '*', user: { 'client-certificate-data': base64(cert), 'client-key-data': base64(key) } }],
    });
    const configuration = {
      apiVersion: 'apiserver.config.k8s.io/v1',
      kind: 'WebhookAdmissionConfiguration',
      kubeConfigFile: join(scratch.path, 'kubeconfig'),
    };
    put('admission', {
      apiVersion: 'apiserver.config.k8s.io/v1',
      kind: 'AdmissionConfiguration',
      plugins: [{ name: 'ValidatingAdmissionWebhook', configuration }],
    });
    const args = ['--admission-control-config-file', join(scratch.path, 'admission')];
    plane = await startControlPlane(requireAssets(), args);
    createShop(plane);
  });

  afterEach(async () => {
    plane.mustKubectl(['delete', 'validatingwebhookconfiguration', 'rendergate', '--ignore-not-found']);
    await server.stop();
  });

  afterAll(async () => {
    await plane.stop();
    scratch.remove();
  });

  function put(name: string, content: object | string): void {
    writeFileSync(join(scratch.path, name), typeof content === 'string' ? content : JSON.stringify(content));
  }

  async function serve(name: string): Promise<void> {
    put('ca.crt', ca.cert);
    const more = ['--client-ca', join(scratch.path, 'ca.crt'), '--client-name', name];
    const output = join(scratch.path, 'out');
    server = await startServe({ config: SHIPPED_CONFIG, output, args: ['--kubeconfig', plane.kubeconfig, ...more] });
    await server.published();
    registerWebhook(plane, webhookOf(server));
  }

  const dryRun = (name: string): { readonly code: number; readonly text: string } =>
    plane.kubectl(['apply', '--dry-run=server', '-f', '-'], JSON.stringify(ingress(name)));

  it('gets its reviews; when the file has another CA, it is told why it gets none; and back', async () => {
    await serve('kube-apiserver');
    expect(dryRun('known')).toMatchObject({ code: 0 });
    // Nobody else gets one.
    expect((await server.post({})).status).toBe(401);

    const seen = server.log.lines.length;
    const reloaded = (from: number): Promise<unknown> =>
      server.log.wait(({ msg }) => msg === 'client CA reloaded', from);
    put('ca.crt', (await makeCa('others')).cert);
    await reloaded(seen);
    // The open connection ends with one more answer.
    dryRun('last');
    const { code, text } = dryRun('unknown');
    expect(code).toBe(1);
    expect(text).toMatch(/failed calling webhook "validate.rendergate.dev".*client certificate.*nothing was reviewed/);

    const before = server.log.lines.length;
    put('ca.crt', ca.cert);
    await reloaded(before);
    expect(dryRun('known')).toMatchObject({ code: 0 });
  });

  it('gets none under a name that is not allowed, and is told so', async () => {
    await serve('somebody-else');
    const { code, text } = dryRun('named');
    expect(code).toBe(1);
    expect(text).toMatch(
      /failed calling webhook .*the common name of the client certificate is not one of --client-name/,
    );
  });
});
