import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import type { Locator, Page } from 'playwright-core';
import { rendergate } from '../cli/run-cli.js';
import { makeScratch } from '../support/scratch.js';
import { launchPlayground, type Playground, verdictOf } from './browser.js';

const BACKEND = '{ service: { name: web, port: { number: 80 } } }';
const RESOURCES = `
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web, namespace: shop }
spec:
  ingressClassName: nginx
  tls: [{ secretName: tls, hosts: [shop.example.com] }]
  defaultBackend: ${BACKEND}
  rules: [{ host: shop.example.com, http: { paths: [{ path: /, pathType: Prefix, backend: ${BACKEND} }] } }]
---
{ apiVersion: v1, kind: Service, metadata: { name: web, namespace: shop }, spec: { ports: [{ port: 80 }] } }
---
apiVersion: v1
kind: Secret
metadata: { name: tls, namespace: shop }
type: kubernetes.io/tls
data: { tls.crt: "", tls.key: "" }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: other, namespace: shop }
spec: { parentRefs: [{ name: elsewhere }] }
`;

const scratch = makeScratch();
let playground: Playground;
let page: Page;

const button = (name: string): Locator => page.getByRole('button', { name });

async function type(name: string, key: string, text: string): Promise<void> {
  await page.locator(`[role=textbox][aria-label="${name}"]`).press(key);
  await page.keyboard.insertText(text);
}

/** Downloads the test into a new directory, and runs the command that the page shows there. */
async function exportAndValidate(): Promise<{ cwd: string; text: string }> {
  await button('Export as test').click();
  const [download] = await Promise.all([page.waitForEvent('download'), button('Download').click()]);
  const command = await page.getByRole('dialog').locator('code').last().innerText();
  await page.keyboard.press('Escape');
  const cwd = makeScratch().path;
  const file = join(cwd, download.suggestedFilename());
  await download.saveAs(file);
  expect(await rendergate(command.split(' ').slice(1), { cwd })).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^PASS playground\.test\.yaml \(1\/1\)\n+Tests: 1 passed/),
  });
  return { cwd, text: readFileSync(file, 'utf8') };
}

beforeAll(async () => {
  const resources = join(scratch.path, 'resources.yaml');
  writeFileSync(resources, RESOURCES);
  playground = await launchPlayground('--resources', resources);
  page = playground.page;
  await page.goto(playground.url);
});

beforeEach(() => button('Reset').click());

afterAll(() => playground?.close());

test('serves the Ingresses of the class nginx, and says so', async () => {
  expect(await verdictOf(page)).toMatch(/^Allowed[^]*web configured/);
  expect(await page.locator('.notice').first().innerText()).toContain('it serves the class nginx here');
});

test('lists the route of a deleted Ingress once', async () => {
  await page.getByLabel('Operation').selectOption('delete');
  expect(await verdictOf(page)).toContain('1 route changes (1 removed)');
  expect(await page.getByLabel('Traffic impact').locator('td:nth-child(2)').allTextContents()).toEqual([
    'shop.example.com/',
  ]);
});

test('exports a test that validate runs without a configuration, also if the file is not named', async () => {
  const { cwd, text } = await exportAndValidate();
  writeFileSync(join(cwd, 'playground.test.yaml'), text.replace('verdict: allowed', 'verdict: denied'));
  expect(await rendergate(['validate'], { cwd })).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^Tests: 1 failed/m),
  });
});

test('shows what an edited setting changes, and exports it with a change of a kind that is not watched', async () => {
  await type('change.yaml', 'ControlOrMeta+a', '{ apiVersion: apps/v1, kind: Deployment, metadata: { name: web } }');
  const document =
    '{ apiVersion: rendergate.dev/v1alpha1, kind: RenderConfig, spec: { extends: shipped, extraContext: { defaults: { timeout server: 77s } } } }';
  await type('rendergate.yaml', 'ControlOrMeta+a', document);
  expect(await verdictOf(page)).toMatch(/^Not judged/);
  expect(await page.locator('ins').allTextContents()).toContain('+  timeout server 77s');
  const { text } = await exportAndValidate();
  expect(text).toContain('# The change is left out, because the configuration ignores Deployment');
  expect(text).toMatch(/equals: [^]*timeout server 77s/);
});

test('exports a test with edited templates', async () => {
  await button('Write a template').click();
  await type('proxy.eta', 'ControlOrMeta+End', '  retries <%= name.length %>\n');
  expect((await exportAndValidate()).text).toContain('- retries 5');
});
