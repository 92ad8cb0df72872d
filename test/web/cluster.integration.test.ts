import { afterAll, expect, test } from '@jest/globals';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { FakeInstall } from '../tools/live/fake-install.js';
import { accessibilityViolations, launchPlayground } from './browser.js';

const paths = Array.from({ length: 50 }, (_, number) => ['Prefix', `/page-${number}`, 'web']);
const sites = Array.from({ length: 200 }, (_, number) =>
  ingress('shop', `site-${number}`, { rules: [rule(`site-${number}.test`, ...paths)] }),
);
const broken = ingress('shop', 'broken', { rules: [rule('zebra.test', ['Prefix', '/<b>bold</b>', 'gone'])] });

const install = await FakeInstall.start();
await install.publish([[ingressClass, ...service('shop', 'web', 8001), ...sites, broken]]);
const playground = await launchPlayground('--kubeconfig', install.kubeconfig);
const { page } = playground;
const errors = [];
page.on('pageerror', (error) => errors.push(error.message));
await page.goto(playground.url);
afterAll(() => playground.close());

const routes = page.getByRole('region', { name: 'Routes' });
const explained = page.getByRole('region', { name: 'Explain a URL' }).locator('pre');
const counted = (text) => routes.getByRole('status').getByText(text).waitFor();

test('lists 10,000 routes with the problems first', async () => {
  await counted('10,001 of 10,001, 1 with problems');
  expect(await routes.locator('tbody').first().innerText()).toMatch(/^failing\s+zebra.test[^]*is missing. Fix: create/);
  expect(await routes.locator('tbody').count()).toBe(100);
  await page.getByRole('button', { name: 'Show more' }).click();
  await routes.locator('tbody').nth(199).waitFor();
});

test('searches all routes, and explains one', async () => {
  await page.getByRole('searchbox').fill('SITE-199.test/page-49 serving');
  await counted('1 of 10,001, 0 with problems');
  await page.getByRole('button', { name: 'site-199.test' }).click();
  expect(await explained.innerText()).toMatch(/forwarded to Service shop\/web:80\s+endpoints +127.0.0.1:8001/);
});

test('explains a typed URL, and what is wrong with one', async () => {
  for (const [url, answer] of [
    ['ftp://site-1.test/', 'http'],
    ['site-1.test/none', '404'],
  ]) {
    await page.getByRole('textbox', { name: 'URL' }).fill(url);
    await page.keyboard.press('Enter');
    await explained.and(page.locator('.bad')).getByText(answer).waitFor();
  }
  await page.getByRole('searchbox').fill('zebra');
  expect(await accessibilityViolations(page)).toEqual([]);
});

test('reads the cluster again, and says what it could not see', async () => {
  install.objects = [ingressClass, broken];
  install.hasReports = false;
  install.forbids = (path) => path.includes('edge-published');
  await page.getByRole('button', { name: 'Refresh' }).click();
  await counted('1 of 1,');
  expect(await page.locator('.notice').allInnerTexts()).toContainEqual(
    expect.stringContaining('the configuration in use'),
  );
  expect([[...install.methods], errors]).toEqual([['GET'], []]);
});

test('gives no route to a client without the token', async () => {
  expect((await fetch(new URL('/api/routes', playground.url))).status).toBe(401);
});
