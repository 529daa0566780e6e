// The page as Debian's Chromium shows and prints it.
import { existsSync } from 'node:fs';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { htmlReport } from '../../../src/cli/report/html.ts';
import type { RunReport } from '../../../src/cli/report/report.ts';
import { extendedWithKill, reportFrom, reportFullOf } from './runs.ts';

const CHROMIUM = '/usr/bin/chromium';
const missing = !existsSync(CHROMIUM);
if (missing && process.env.CI === 'true') throw new Error('Chromium is missing: apt-get install chromium');

/** The width of an A4 page within its margins, in CSS pixels. */
const PRINTED_WIDTH = 673;

describe.skipIf(missing)('in Chromium', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await chromium.launch({ executablePath: CHROMIUM, args: ['--host-resolver-rules=MAP * ~NOTFOUND'] });
  });
  afterAll(() => browser.close());

  async function open(report: RunReport, width: number): Promise<{ page: Page; requests: readonly string[] }> {
    const page = await browser.newPage({ viewport: { width, height: 800 } });
    const requests: string[] = [];
    page.on('request', request => requests.push(request.url()));
    await page.setContent(await htmlReport(report));
    return { page, requests };
  }

  const widthOf = (page: Page): Promise<unknown> => page.evaluate('document.documentElement.scrollWidth');

  test('the report loads nothing, and prints within the page', async () => {
    const { page, requests } = await open(reportFrom((await extendedWithKill()).all), PRINTED_WIDTH);
    await page.emulateMedia({ media: 'print' });
    expect(await page.locator('h2').allInnerTexts()).toEqual([
      'Membership',
      'Overrides and refusals',
      'Timeline',
      'What BCM did after each commit',
      'Changes',
      'Snapshots',
    ]);
    expect(await widthOf(page)).toBe(PRINTED_WIDTH);
    expect((await page.pdf({ format: 'A4' })).toString('latin1', 0, 5)).toBe('%PDF-');
    expect(requests).toEqual([]);
  });

  test('the report does not interpret text from hosts and playbooks as HTML', async () => {
    const text = `"'></title></style></pre><marquee onstart="document.title = 1">&amp;<img src="http://127.0.0.1:9/">`;
    const { page, requests } = await open(await reportFullOf(text), 1000);
    expect(await page.locator('marquee, img, script').count()).toBe(0);
    expect(await page.locator('dd').first().innerText()).toBe(text);
    expect(await page.title()).toBe(`${text}: done`);
    expect(requests).toEqual([]);
  });

  test('long words do not widen the page', async () => {
    const { page } = await open(await reportFullOf('w'.repeat(300)), 1000);
    expect(await widthOf(page)).toBe(1000);
  });
});
