// npm run screenshot: rewrites the picture of the playground. It needs Chromium.
import { join } from 'node:path';
import { PROJECT_ROOT } from './paths.js';
import { launchPlayground, verdictOf } from '../../test/web/browser.js';

const { url, page, close } = await launchPlayground();
try {
  await page.goto(url);
  await verdictOf(page);
  await page.getByRole('button', { name: 'Break the timeout' }).click();
  await verdictOf(page);
  await page.locator('ins', { hasText: 'timeout server' }).click();
  await page.getByText('comes from').waitFor();
  await page.screenshot({ path: join(PROJECT_ROOT, 'docs/images/playground.png') });
} finally {
  await close();
}
