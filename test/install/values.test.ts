import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { type ManifestsOptions, resolveInstall } from '../../src/tools/manifests.js';
import { ingressClass } from '../../src/install/ingress-class.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';

const scratch = makeScratch('rg-values-');
afterAll(() => scratch.remove());

function file(name: string, content: string | Buffer): string {
  const path = join(scratch.path, name);
  writeFileSync(path, content);
  return path;
}

function resolve(content: string | Buffer, flags: Partial<ManifestsOptions> = {}): ReturnType<typeof resolveInstall> {
  return resolveInstall({ namespace: 'rendergate', values: [file('values.yaml', content)], ...flags });
}

describe('manifests --values', () => {
  const text = 'server:\n  replicas: 7\n';

  it.each<[string, string | Buffer]>([
    ['a byte order mark and CRLF', `\ufeff${text.replaceAll('\n', '\r\n')}`],
    ['CR', text.replaceAll('\n', '\r')],
    ['UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['a repeated key', `server: { replicas: 1 }\n${text}`],
    ['a comment in Windows-1252', Buffer.from(`# f\xfcr alle\n${text}`, 'latin1')],
    ['several documents', `server: { replicas: 1 }\n---\n${text}---\n`],
  ])('reads %s', (_name, content) => {
    expect(resolve(content).options.replicas).toBe(7);
  });

  it('keeps no-break spaces and fences inside of texts', () => {
    const { podAnnotations } = resolve(
      'server:\n  podAnnotations:\n    a: 5\u00a0kB\n    b: |\n      ```\n      \u00a0\n',
    ).options.values.server;
    expect(podAnnotations).toMatchObject({ a: '5\u00a0kB', b: '```\n\u00a0\n' });
  });

  it('lets flags override values, and runs HAProxy from the same image', () => {
    const { options } = resolve(`${text}image: { repository: one }`, { replicas: 4, image: 'two:2' });
    expect(options).toMatchObject({ replicas: 4, image: 'two:2', haproxyImage: 'two:2' });
  });

  it.each([
    ['server:\n  replica: 3', /values.yaml:2:3.*did you mean "replicas"/],
    ['image: { tag: 1.10 }', /image.tag.*put it in quotes/],
    ['service: { annotations: { internal: true } }', /internal.*put it in quotes/],
    ['service: { type: nodeport }', /did you mean "NodePort"/],
    ['extraContext: &a { b: *a }', /invalid YAML/],
    ['- a', /must be a mapping/],
    ['server:\n\u00a0\u00a0replicas: 3', /values.yaml:2:1.*no-break space/],
    ['server:\n  replicas:\u00a03', /values.yaml:2:12.*no-break space/],
    ['server:\n  podLabels:\n    a: b\n   \u00a0c: d', /values.yaml:4:4.*no-break space/],
    ['service:\n  type: NodePort\u00a0\n', /values.yaml:2:17.*no-break space/],
    ['```yaml\nserver: { replicas: 3 }\n```', /values.yaml:1:1.*Markdown code fence/],
    ['server: { replicas: 3 }\n```', /values.yaml:2:1.*Markdown code fence/],
    ['server:\n  replicas:', /values.yaml:2:3.*server.replicas: is empty/],
    ['service:', /values.yaml:1:1.*service: is empty/],
    ['service:\n  annotations:\n    a:', /values.yaml:3:5.*is empty/],
    ['extraContext: { trustedProxy: [] }', /did you mean "trustedProxies"/],
    ['config: { snippets: { extra-global: { template: "<% if ( %>" } } }', /does not compile/],
  ])('rejects %j', (content, message) => {
    expect(() => resolve(content)).toThrow(message);
  });

  it.each([
    [{}, 'rendergate', 'rendergate.dev/haproxy'],
    [{ namespace: 'edge' }, 'rendergate-edge', 'rendergate.dev/rendergate-edge'],
    [{ namespace: 'edge', fullname: 'rendergate' }, 'rendergate', 'rendergate.dev/haproxy'],
  ])('with %j installs the class %s for the controller %s', (flags, name, controller) => {
    const { config, options } = resolve('', flags);
    expect(ingressClass(config, options)).toMatchObject([{ metadata: { name }, spec: { controller } }]);
    expect(config.extraContext).toMatchObject({ controller, publishService: 'rendergate-haproxy' });
  });

  it('installs a standalone --config unchanged unless values change it', () => {
    const config = join(SHIPPED_CONFIG, 'rendergate.yaml');
    expect(resolve(text, { config }).options.files[0]?.text).toBe(readFileSync(config, 'utf8'));
    expect(resolve('haproxy: { nbthread: 2 }', { config }).config.extraContext['nbthread']).toBe(2);
  });

  it('applies to an extending --config only the values that were set', () => {
    const spec = { extends: 'shipped', admission: { mode: 'warn' }, extraContext: { controller: 'example.com/own' } };
    const config = file(
      'own.yaml',
      JSON.stringify({ apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', spec }),
    );
    expect(resolve('', { config }).config).toMatchObject({
      admission: { mode: 'warn' },
      extraContext: { controller: 'example.com/own', publishService: 'rendergate-haproxy' },
    });
    expect(resolve('admission: { mode: enforce }', { config }).config.admission.mode).toBe('enforce');
  });
});
