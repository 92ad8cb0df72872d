import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { afterAll, describe, expect, it } from '@jest/globals';

import { INGRESS, SOPS_SECRET, writeTree } from '../../input/repository.js';
import { makeScratch } from '../../support/scratch.js';
import { type CliResult, rendergate } from '../../cli/run-cli.js';

const scratch = makeScratch('rg-gitops-');
afterAll(() => scratch.remove());

const cwd = writeTree(scratch.path, {
  'app/ingress.yaml': INGRESS,
  'app/tls.yaml': SOPS_SECRET,
  'app/values.yaml': 'replicas: 2\n',
  'bad.yaml': INGRESS.replace('ssl-redirect', 'timeout-server').replace('name: web', 'name: bad'),
  'typo.yaml': INGRESS.replace('host:', 'hosts:'),
  'other.yaml': INGRESS.replace('edge', 'nginx').replace('name: web', 'name: other\n  namespace: blog'),
  'classless.yaml': INGRESS.replace('ingressClassName: edge', '').replace('shop.', 'new.'),
  'class.yaml':
    'apiVersion: networking.k8s.io/v1\nkind: IngressClass\nmetadata: { name: edge }\nspec: { controller: rendergate.dev/haproxy }\n',
  'broken.yaml': `${INGRESS}]`,
  'chart/Chart.yaml': 'apiVersion: v2\n',
  'chart/templates/ingress.yaml': `{{ if .x }}\n${INGRESS}`,
});

function run(line: string): Promise<CliResult> {
  const [command = '', ...rest] = line.split(' ');
  return rendergate([command, '--resources', 'app', ...rest], { cwd });
}

describe('offline commands in a GitOps repository', () => {
  it('reviews every -f and ends with a summary', async () => {
    const { code, stderr, summary } = await run(
      'review --ingress-class edge -f bad.yaml -f typo.yaml -f other.yaml -f app',
    );
    expect(code).toBe(1);
    expect(stderr).toContain('app/tls.yaml:1: Secret tls is encrypted with SOPS');
    expect(summary).toContain(`Review: 3 judged (2 denied, 1 allowed), 3 skipped
  1 skipped, encrypted with SOPS: app/tls.yaml
  1 skipped, not a Kubernetes manifest: app/values.yaml
  1 skipped, class "nginx" does not belong to rendergate: Ingress blog/other
`);
  });

  it.each([
    ['review -f app', 2, 'pass --ingress-class NAME'],
    ['render -o none', 2, 'pass --ingress-class NAME'],
    ['explain ingresses/web', 2, '(classes in use: edge)'],
    ['review -f bad.yaml -f class.yaml', 1, 'Ingress bad: denied'],
    ['review -f other.yaml -n shop', 2, 'does not match --namespace shop'],
    ['review --ingress-class edge -f typo.yaml --validate=warn', 0, 'warning: typo.yaml:10: '],
    ['review --ingress-class edge -f app --resources broken.yaml', 2, 'unreadable manifests'],
    ['review --ingress-class edge -f chart', 2, 'helm template'],
    ['render --ingress-class edge -o strict --resources typo.yaml --validate=strict', 1, 'did you mean "host"'],
    ['explain --ingress-class edge -n shop ingresses/web', 0, 'ingresses shop/web\n'],
  ])('%s exits with %d', async (line, expected, message) => {
    const { code, stdout, stderr } = await run(line);
    expect([code, stdout + stderr]).toEqual([expected, expect.stringContaining(message)]);
  });

  it('renders the last --resources with the assumed default class, and prints template warnings', async () => {
    const { code, stderr } = await run('render --ingress-class edge -n shop -o out --resources classless.yaml');
    expect(code).toBe(0);
    expect(stderr).toMatch(/^warning: shop\/web: .*Service/m);
    expect(readFileSync(join(cwd, 'out/hosts.map'), 'utf8')).toMatch(/^new\.example\.org .*\n$/);
  });
});
