import { linkSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser } from 'playwright-core';
import { usageOf } from '../cluster.ts';
import { type Figure, quantile } from '../figure.ts';
import { openSite, type Site, token, until } from './site.ts';

const ROUNDS = 5;
const IDLE_MS = 30_000;

const atMost = (bound: number) => ({ bound, side: 'at most' as const });

const slowest = (what: string, timesMs: readonly number[]): Figure => ({
  what: `${what} (slowest)`,
  measured: quantile(timesMs, 1),
  unit: 'ms',
  reach: atMost(1_000),
  samples: timesMs.length,
  note: `median ${quantile(timesMs, 0.5).toFixed(0)} ms`,
});

/** The stop button, the idle server, and the page over 1,000 runs. CHROMIUM names the browser. */
export async function serve(): Promise<Figure[]> {
  const { chromium } = await import('playwright-core');
  await using browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
    args: ['--disable-gpu'],
  });
  const site = await openSite({ schedules: [{ name: 'leap-day', cron: '0 10 29 2 *', timeZone: 'Europe/Berlin' }] });
  try {
    const first = await site.serve();
    const { id } = await first.finished(await first.post('runs', { experiments: ['notes/short-pause'] }));
    const figures = [
      await stopButton(browser, site, first.url, 'notes/long-pause'),
      await stopButton(browser, site, first.url, 'notes/long-drain'),
      ...(await idle(first.child.pid!, 'after these runs')),
    ];
    first.child.kill();
    await first.exited;

    multiply(join(site.folder, 'results'), id);
    const second = await site.serve();
    return [...figures, await opening(browser, second.url), ...(await idle(second.child.pid!, 'over 1,000 runs'))];
  } finally {
    await site.close();
  }
}

async function stopButton(browser: Browser, site: Site, url: string, name: string): Promise<Figure> {
  await using page = await browser.newPage();
  await page.goto(`${url}/#token=${token}`);
  await page.getByRole('checkbox', { name }).check();
  const timesMs: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    await page.click('#go');
    await until(site.hasFault);
    await sleep(500);
    await page.hover('#stop');
    await page.mouse.down();
    const clickedMs = performance.now();
    await page.mouse.up();
    await until(() => !site.hasFault());
    timesMs.push(performance.now() - clickedMs);
    await page.locator('#state', { hasText: 'Idle' }).waitFor();
  }
  return slowest(`from the stop button until the fault of ${name} is gone`, timesMs);
}

async function idle(pid: number, when: string): Promise<Figure[]> {
  await sleep(IDLE_MS);
  const before = await usageOf(pid);
  await sleep(IDLE_MS);
  const { cpuMs, residentMb } = await usageOf(pid);
  const percent = (100 * (cpuMs - before.cpuMs)) / IDLE_MS;
  return [
    { what: `idle ${when}: resident memory`, measured: residentMb, unit: 'MB', reach: atMost(100), samples: 1 },
    { what: `idle ${when}: processor time`, measured: percent, unit: '% of a core', reach: atMost(1), samples: 1 },
  ];
}

/** Makes 1,000 earlier runs from a real one. Their records hold fifty experiments each. */
function multiply(results: string, original: string): void {
  const record = JSON.parse(readFileSync(join(results, original, 'history', `${original}.json`), 'utf8'));
  const experiments = Array.from({ length: 50 }, (_, at) => ({ ...record.experiments[0], id: `notes/copy-${at}` }));
  for (let age = 1; age <= 1_000; age++) {
    const [id, startedAt] = [`copy-${age}`, new Date(Date.now() - age * 3_600_000)];
    mkdirSync(join(results, id, 'history'), { recursive: true });
    writeFileSync(
      join(results, id, 'history', `${id}.json`),
      JSON.stringify({ ...record, id, startedAt, experiments }),
    );
    for (const file of ['result.json', 'report.html']) linkSync(join(results, original, file), join(results, id, file));
  }
}

/** The first round meets a server that has not drawn the page yet. */
async function opening(browser: Browser, url: string): Promise<Figure> {
  const timesMs: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    await using page = await browser.newPage();
    const startMs = performance.now();
    await page.goto(`${url}/#token=${token}`);
    await until(() => page.evaluate("document.querySelector('#dashboard .tile')?.offsetHeight"));
    timesMs.push(performance.now() - startMs);
  }
  return slowest('opening the page over 1,000 runs', timesMs);
}
