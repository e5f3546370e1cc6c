import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { resultSchema } from '@qflow/core';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { launchBrowser, whyNoBrowser } from '../../../../../tests/support/browser.ts';
import { unless } from '../../../../../tests/support/needs.ts';
import { html } from '../formats/html.ts';

/** `REPORT_PICTURES=FOLDER` keeps the pictures that the tests take, to be looked at. */
const kept = process.env.REPORT_PICTURES;
const folder = mkdtempSync(join(tmpdir(), 'report-'));
let browser: Browser;
beforeAll(async () => {
  if (whyNoBrowser === null) browser = await launchBrowser();
});
afterAll(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true });
});

/** Opens the page of a result as people do: from disk. */
async function opened(fixture: string, width: number, height = 844): Promise<{ page: Page; complaints: string[] }> {
  const result = resultSchema.parse(
    JSON.parse(readFileSync(new URL(`../../fixtures/${fixture}.json`, import.meta.url), 'utf8')),
  );
  const file = join(folder, `${fixture}.html`);
  writeFileSync(file, html.render(result)[0]!.content);
  const page = await browser.newPage({ viewport: { width, height } });
  const complaints: string[] = [];
  page.on('console', (message) => complaints.push(message.text()));
  await page.goto(pathToFileURL(file).href);
  return { page, complaints };
}

describe('in a browser', unless(whyNoBrowser), () => {
  test.each([390, 800, 1280])(
    'the first screen of a failing run answers at %d px what was done, what broke and how badly',
    async (width) => {
      const { page, complaints } = await opened('stale-read', width);

      for (const answer of [
        'The experiment failed',
        'Network cut 3 times.',
        'n6 answered "v194" for r1 23.4 ms after n7 had confirmed "v198" (1.98 s after the network was cut).',
        'Wrong data',
        'Tested',
      ]) {
        const box = await page.locator('header').getByText(answer).first().boundingBox();
        expect(box, answer).not.toBeNull();
        expect(box!.y + box!.height, answer).toBeLessThanOrEqual(844);
      }
      expect(await page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth')).toBe(
        0,
      );
      expect(complaints).toEqual([]);

      const picture = await page.screenshot();
      if (kept !== undefined) {
        mkdirSync(kept, { recursive: true });
        writeFileSync(join(kept, `stale-read-${width}.png`), picture);
      }
      await page.close();
    },
  );

  test('experiments are left out by verdict and suite, with the keyboard alone', async () => {
    const { page } = await opened('result', 800);
    const visible = () => page.locator('article:visible h2').allTextContents();
    expect(await visible()).toHaveLength(5);

    await page.getByLabel('all 5').first().focus();
    await page.keyboard.press('ArrowRight');
    expect(await visible()).toEqual(['nodes/multiple-failures']);

    await page.getByLabel('network 2').check();
    expect(await visible()).toEqual([]);
    await page.getByLabel('all 5').first().check();
    expect(await visible()).toEqual(['network/split-brain', 'network/packet-loss']);
    await page.close();
  });

  test('raw lines are one click away, and a pass opens on demand', async () => {
    const { page } = await opened('stale-read', 390);
    const raw = page.getByText('"time":4067941249');
    expect(await raw.isVisible()).toBe(false);

    await page.getByText('raw lines (4)').first().click();
    expect(await raw.isVisible()).toBe(true);
    await page.close();
  });

  test('on paper there is no filter, and the failure is there', async () => {
    const { page } = await opened('result', 800);
    await page.emulateMedia({ media: 'print' });

    expect(await page.locator('.filter').isVisible()).toBe(false);
    expect(await page.locator('.story').first().isVisible()).toBe(true);
    await page.close();
  });
});
