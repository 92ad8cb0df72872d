import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import type { Locator, Page } from 'playwright-core';
import { PROJECT_ROOT } from '../support/project.js';
import { accessibilityViolations, DESKTOP, launchPlayground, verdictOf, type Playground } from './browser.js';

let playground: Playground;
let page: Page;
const GREEN = 'rgb(20, 104, 58)';
const AMBER = 'rgb(128, 80, 0)';
const origins = new Set<string>();
const errors: string[] = [];

const button = (name: string | RegExp): Locator => page.getByRole('button', { name });
const editor = (name: string): Locator => page.locator(`[role=textbox][aria-label="${name}"]`);
const line = (name: string, hasText: string): Locator => editor(name).locator('.cm-line', { hasText });
const traced = (name: string): Promise<string[]> => editor(name).locator('.traced').allTextContents();
const verdict = (): Promise<string> => verdictOf(page);

async function press(...keys: string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key);
}

async function tabTo(target: Locator, key = 'Tab'): Promise<void> {
  for (let presses = 0; presses < 30; presses++) {
    await press(key);
    if (await target.and(page.locator(':focus')).count()) return;
  }
  throw new Error(`${key} does not reach ${target}`);
}

async function append(name: string, text: string): Promise<void> {
  await editor(name).press('ControlOrMeta+End');
  await page.keyboard.insertText(text);
}

async function replace(name: string, hasText: string, text: string): Promise<void> {
  await line(name, hasText).click();
  await press('End', 'Shift+Home');
  await page.keyboard.insertText(text);
}

/** The share of an element that the window and the panes around it leave visible. */
function visibleShare(selector: string, text: string): Promise<number> {
  return page.evaluate(`new Promise((done) => {
    const element = [...document.querySelectorAll('${selector}')].find((one) => one.textContent.includes('${text}'));
    new IntersectionObserver(([seen]) => done(seen.intersectionRatio)).observe(element);
  })`);
}

async function openExample(title: string): Promise<void> {
  await button(title).click();
  await button('Reset').click();
  expect(await verdict()).toMatch(/^Allowed/);
}

async function expectAccessible(): Promise<void> {
  expect(await accessibilityViolations(page)).toEqual([]);
}

beforeAll(async () => {
  playground = await launchPlayground();
  page = playground.page;
  page.on('request', (request) => origins.add(new URL(request.url()).origin));
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
  await page.goto(playground.url);
});

afterEach(() => {
  expect([...origins]).toEqual([new URL(playground.url).origin]);
  expect(errors.splice(0)).toEqual([]);
});

afterAll(() => playground?.close());

describe('the first example', () => {
  test('opens on an allowed change with its diff, reload and executed instances', async () => {
    expect(await verdict()).toMatch(/^Allowed[^]*checkout created[^]*Reload/);
    expect(await page.getByLabel('Traffic impact').innerText()).toMatch(/^\+\s+checkout[^]*Ingress shop\/checkout/);
    expect(await page.locator('ins').allTextContents()).toContain('+  timeout server 90s');
    expect(await page.getByLabel('What ran again').innerText()).toMatch(
      /[1-9]\d* executed\s+[1-9]\d* reused[^]*Ingress shop\/checkout/,
    );
    await expectAccessible();
  });

  test('is denied, repaired and traced by keyboard', async () => {
    await tabTo(editor('change.yaml'));
    await press(...Array<string>(6).fill('ArrowDown'), 'End', 'Backspace', 'x');
    expect(await verdict()).toMatch(/^Denied[^]*90x/);
    await tabTo(button('change.yaml:7'));
    await press('Enter', 'End', 'Backspace', 'm');
    expect(await verdict()).toMatch(/^Allowed/);

    await tabTo(page.getByRole('tab', { name: 'Diff' }));
    await press('ArrowRight');
    await tabTo(editor('haproxy.cfg'));
    await press('ArrowDown');
    await page.getByText('Line 2 comes from').waitFor();
    expect(await traced('proxy/haproxy.cfg.eta')).toHaveLength(1);
  });

  test('groups the templates by folder', async () => {
    const select = page.getByLabel('Template file');
    expect(await select.locator('> option').allTextContents()).toEqual(['rendergate.yaml']);
    expect(await select.locator('optgroup[label="proxy/"] option').allTextContents()).toContain('proxy/backends.eta');
  });

  test('does not call an Ingress of another class allowed', async () => {
    await append('change.yaml', '  ingressClassName: other');
    expect(await verdict()).toMatch(/^Not judged[^]*does not serve this Ingress/);
    await button('Reset').click();
    expect(await verdict()).toMatch(/^Allowed/);
  });

  test('is denied and repaired by mouse', async () => {
    await button('Break the timeout').click();
    expect(await verdict()).toMatch(/^Denied[^]*denied the request[^]*5 parsecs/);
    const underlined = editor('change.yaml').locator('.cm-lintRange-error');
    expect((await underlined.allTextContents()).join('')).toContain('5 parsecs');
    await expectAccessible();
    await button('Repair it').click();
    expect(await verdict()).toMatch(/^Allowed/);
    expect(await underlined.count()).toBe(0);
  });

  test('scrolls the source map to a line of the diff', async () => {
    await page.getByRole('tab', { name: 'Diff' }).click();
    await page.locator('ins', { hasText: 'backend shop_checkout' }).click();
    await button('Ingress shop/checkout').waitFor();
    const pane = await page.getByRole('tabpanel', { name: 'Source map' }).boundingBox();
    const selected = await editor('haproxy.cfg').locator('.traced').boundingBox();
    const offset = Number(selected?.y) - Number(pane?.y);
    expect(offset).toBeGreaterThan(0);
    expect(offset).toBeLessThan(Number(pane?.height));
  });

  test('completes an annotation', async () => {
    await line('change.yaml', 'timeout-server').click();
    await press('End', 'Enter');
    await page.keyboard.type('timeout-c');
    await page.getByRole('option', { name: 'rendergate.dev/timeout-connect' }).click();
    expect(await line('change.yaml', 'timeout-c').textContent()).toBe('    rendergate.dev/timeout-connect: ');
  });

  test.each([
    ['5 parsecs', /fix: +use a whole number with one of the units us, ms, s, m, h or d, such as 90s/],
    ['99999d', /maximum value is 2147483647 ms or ~24\.8 days[^]*fix: +use at most 2147483647ms, such as 24d/],
    ['24d', /^Allowed\n/],
  ])('says what to write in place of the timeout %s', async (value, expected) => {
    await button('Reset').click();
    await replace('change.yaml', 'timeout-server', `rendergate.dev/timeout-server: ${value}`);
    expect(await verdict()).toMatch(expected);
  });

  test('shows the refused line of the diff in a window of 1280 by 800', async () => {
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByRole('tab', { name: 'Diff' }).click();
    await button('Break the timeout').click();
    await verdict();
    const share = await visibleShare('ins', '5 parsecs');
    const height = await page.evaluate('document.documentElement.scrollHeight');
    await page.setViewportSize(DESKTOP);
    expect([share, height]).toEqual([1, 800]);
  });

  test('fits a narrow window', async () => {
    await openExample('Add an Ingress');
    await page.setViewportSize({ width: 360, height: 740 });
    const width = await page.evaluate('document.documentElement.scrollWidth');
    await page.setViewportSize(DESKTOP);
    expect(width).toBe(360);
  });
});

describe('the other examples', () => {
  const rows = (): Promise<string[]> => page.getByLabel('Traffic impact').getByRole('row').allInnerTexts();

  test('do not count requests that get a narrower rule as removed', async () => {
    await openExample('Change an HTTPRoute');
    await replace(
      'change.yaml',
      '/posts',
      '- { path: { value: /articles }, headers: [{ name: X-Edition, value: one }] }',
    );
    await replace('change.yaml', 'name: web', '- { name: admin, port: 80 }');
    expect(await verdict()).toContain('2 routes change (1 added, 1 removed, 1 backend)');
    expect(await rows()).toEqual([
      '-\tnews.example.com/articles\tnow 404\tHTTPRoute blog/news',
      '+\tnews.example.com/articles with x-edition\tblog/admin:80 instead of blog/web:80\tHTTPRoute blog/news',
    ]);
  });

  test('show warnings in another color than a plain success', async () => {
    const color = (): Promise<string> => page.evaluate('getComputedStyle(document.querySelector(".verdict h2")).color');
    await openExample('Add an Ingress');
    expect(await color()).toBe(GREEN);
    await openExample('Delete a Service');
    expect(await verdict()).toMatch(/^Allowed with 4 warnings/);
    expect(await color()).toBe(AMBER);
    await expectAccessible();
  });

  test('have the TLS Secret that their Ingress names', async () => {
    await openExample('Add an Ingress');
    await page.getByRole('tab', { name: 'Source map' }).click();
    await page.getByLabel('Output file').selectOption('crt-list.txt');
    expect(await editor('crt-list.txt').innerText()).toMatch(/shop-tls.* shop\.example\.com/);
  });

  test('lead from a server line to its EndpointSlice', async () => {
    await openExample('Add an Ingress');
    await page.getByRole('tab', { name: 'Diff' }).click();
    await page.locator('ins', { hasText: 'server 192.0.2.11' }).click();
    await button('EndpointSlice shop/front-6xk2p').click();
    expect(await traced('objects.yaml')).toContain('  name: front-6xk2p');
    expect(await page.getByRole('status').getByRole('button').allTextContents()).toEqual([
      expect.stringMatching(/^proxy\/servers\.eta:\d+$/),
      'Ingress shop/checkout',
      'EndpointSlice shop/front-6xk2p',
    ]);
  });

  test('keep their edits over a reload, and so does a reset', async () => {
    const titles = ['Add an Ingress', 'Change an HTTPRoute', 'Claim a used route', 'Scale without a reload'];
    const lastLine = async (name: string): Promise<string | null> => {
      await editor(name).press('ControlOrMeta+End');
      return editor(name).locator('.cm-line').last().textContent();
    };
    for (const title of titles) {
      await button(title).click();
      await button('Reset').click();
      await append('change.yaml', `# ${title}`);
    }
    await append('proxy/servers.eta', '<% /* kept */ %>');
    await page.reload();
    expect(await lastLine('proxy/servers.eta')).toBe('<% /* kept */ %>');
    for (const title of titles) {
      await button(title).click();
      expect(await lastLine('change.yaml')).toBe(`# ${title}`);
    }
    await button('Reset').click();
    await page.reload();
    expect([await lastLine('proxy/servers.eta'), await lastLine('change.yaml')]).toEqual(['', '']);
    await button('Add an Ingress').click();
    expect(await lastLine('change.yaml')).toBe('# Add an Ingress');
  });

  test('say so if the browser has no room for an edit', async () => {
    await page.evaluate(`for (let size = 1 << 23; size > 0; size >>= 1)
      try { sessionStorage.setItem('filler' + size, 'x'.repeat(size)); } catch {}`);
    await append('change.yaml', 'x'.repeat(100));
    expect(await page.getByRole('alert').innerText()).toContain('a reload would lose them');
    await page.evaluate('sessionStorage.clear()');
    await button('Reset').click();
    await page.getByRole('alert').waitFor({ state: 'detached' });
  });
});

describe('writing a template', () => {
  beforeEach(() => openExample('Write a template'));

  test('maps an output line to its template and object, and back', async () => {
    await page.locator('ins', { hasText: 'bind :6379' }).click();
    await button('ConfigMap shop/redis').waitFor();
    expect(await traced('proxy.eta')).toEqual(['  bind :<%= item.data.port %>']);
    expect(await traced('change.yaml')).toContain('  port: "6379"');

    await line('proxy.eta', 'listen').click();
    expect(await traced('haproxy.cfg')).toEqual(['listen shop_postgres', 'listen shop_redis']);

    await page.getByRole('tab', { name: 'Objects' }).click();
    await line('objects.yaml', 'kind').click();
    expect(await traced('haproxy.cfg')).toEqual([
      'listen shop_postgres',
      '  bind :5432',
      '  server main 192.0.2.31:5432',
    ]);
    await page.getByRole('tab', { name: 'Templates' }).click();
    await page.getByRole('tab', { name: 'Diff' }).click();
  });

  test('shows what an edit of a template changes, apart from the proposed change', async () => {
    await page.getByLabel('Template file').selectOption('haproxy.cfg.eta');
    await replace('haproxy.cfg.eta', 'timeout connect', 'timeout connect 7s');
    await verdict();
    const changedBy = (cause: string): Promise<string[]> =>
      page.locator('.diff section', { hasText: cause }).locator('ins, del').allTextContents();
    expect(await changedBy('your template edits')).toEqual(['-  timeout connect 5s', '+  timeout connect 7s']);
    expect(await changedBy('the proposed change')).toEqual([
      '+listen shop_redis',
      '+  bind :6379',
      '+  server main 192.0.2.32:6379',
    ]);
    await page.getByLabel('Template file').selectOption('proxy.eta');
  });

  test('completes the template environment', async () => {
    await append('proxy.eta', '<%= ');
    await page.keyboard.type('resources.co');
    await page.getByRole('option', { name: 'resources.configmaps.list' }).click();
    expect(await editor('proxy.eta').locator('.cm-line').last().textContent()).toBe('<%= resources.configmaps.list');
  });

  test('shows markup as text', async () => {
    const markup = '<img src=x onerror=alert(1)>';
    await append('proxy.eta', `# ${markup}\n`);
    await verdict();
    expect(await page.locator('ins').allTextContents()).toContain(`+# ${markup}`);
    await append('proxy.eta', `<% throw new Error('${markup}') %>`);
    expect(await verdict()).toContain(markup);
    await press('F8');
    expect(await page.locator('.cm-diagnostic').first().textContent()).toContain(markup);
    expect(await page.locator('img[src=x]').count()).toBe(0);
  });

  test('reports an endless template, and evaluates the next edit', async () => {
    await append('proxy.eta', '<% for (;;) {} %>');
    // The render's own limit, which starts further attempts on a busy machine, has another message.
    expect(await verdict()).toMatch(
      /^Not reviewed[^]*proxy of configmaps shop\/postgres did not finish within 3 s[^]*proxy\.eta:1/,
    );
    await press('Shift+Home', 'Backspace');
    expect(await verdict()).toMatch(/^Allowed/);
  });

  test('downloads the current state as a test', async () => {
    await button('Use an invalid port').click();
    await button('Export as test').click();
    const [download] = await Promise.all([page.waitForEvent('download'), button('Download').click()]);
    expect(download.suggestedFilename()).toMatch(/\.test\.yaml$/);
    expect(readFileSync(await download.path(), 'utf8')).toContain('70000');
    await expectAccessible();
    await press('Escape');
  });

  test('recovers from a lost connection, and keeps edits over a reload', async () => {
    await page.route('**/api/evaluate', (route) => route.abort('aborted'), { times: 1 });
    await button('Use an invalid port').click();
    expect(await verdict()).toContain('The server does not answer');
    await button('Try again').click();
    expect(await verdict()).toMatch(/^Denied/);
    await page.reload();
    expect(await verdict()).toMatch(/^Denied[^]*70000/);
  });
});

test('a wrong token gets an explanation', async () => {
  await page.goto(`${playground.url}0`);
  expect(await page.getByRole('alert').innerText()).toContain('open the URL');
  expect(errors.splice(0)).toEqual([expect.stringContaining('401')]);
});

test('the page is at most 700 kB compressed', () => {
  const directory = join(PROJECT_ROOT, 'dist/bin/playground');
  const sizes = readdirSync(directory).map((name) => gzipSync(readFileSync(join(directory, name))).length);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(700_000);
});
