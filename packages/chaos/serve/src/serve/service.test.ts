import { appendFileSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { identityOf } from '@qflow/host';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { metricsRoute } from '../http/metrics.ts';
import { eachMinute, fakeHost } from '../testing/fake-host.ts';
import type { Service } from './service.ts';

const setClock = (time: string) => void vi.setSystemTime(`2030-01-07T${time}Z`);
beforeEach(() => setClock('10:00:30'));
afterEach(() => void vi.useRealTimers());

function tickAt(service: Service, ...times: string[]): void {
  for (const time of times) {
    setClock(time);
    service.tick();
  }
}

async function opened(setup?: Parameters<typeof fakeHost>[0]) {
  const fake = fakeHost(setup);
  const service = await fake.open();
  return { ...fake, service, add: () => service.queue.add(['a/one'], 'ada') };
}
const scheduled = () => opened({ schedules: [eachMinute('often')] });

describe('a schedule', () => {
  test('skips the times at which a run is in progress, and does not make them up', async () => {
    const { service, runs, finish } = await scheduled();
    tickAt(service, '10:01:00', '10:02:00', '10:03:00');
    await finish('pass', 0);
    tickAt(service, '10:03:01');
    expect(runs).toHaveLength(1);

    tickAt(service, '10:04:00');
    expect(runs).toHaveLength(2);
  });

  test('starts nothing for the time in which the machine slept', async () => {
    const { service, runs } = await scheduled();
    tickAt(service, '15:30:20', '15:30:21');

    expect(runs).toEqual([]);
    expect(service.store.recent.at(-1)).toMatchObject({ event: 'schedule-skipped', reason: 'its time was missed' });
  });

  test('repeats no time after a restart with a clock that was set back', async () => {
    const { service, runs, finish, open } = await scheduled();
    tickAt(service, '10:01:00');
    await finish('pass', 0);
    setClock('10:00:50');
    tickAt(await open(), '10:01:00');

    expect(runs).toHaveLength(1);
  });

  test('takes turns with another at the same times, and picks among its experiments', async () => {
    const { service, runs, finish } = await opened({ schedules: [eachMinute('x'), eachMinute('y', { pick: 2 })] });
    for (const time of ['10:01:00', '10:02:00', '10:03:00']) {
      tickAt(service, time);
      await finish('pass', 0);
    }

    expect(runs.map(({ by, experiments }) => `${by} ${experiments.length}`)).toEqual([
      'schedule x 3',
      'schedule y 2',
      'schedule x 3',
    ]);
  });

  test.each([
    ['pass', 0, 'pass', false],
    ['inconclusive', 3, 'inconclusive', false],
    ['fail', 1, 'fail', true],
    ['aborted', 4, 'aborted', true],
    ['pass', 5, 'inconclusive', true],
    ['not-runnable', 3, 'not-runnable', true],
    [null, 3, 'inconclusive', true],
    [null, 0, 'inconclusive', true],
  ] as const)(
    'whose run has %s and exit code %i reports %s; paused with one alert: %s',
    async (found, code, verdict, isPaused) => {
      const { service, runs, alerts, finish, open } = await scheduled();
      tickAt(service, '10:01:00');
      await finish(found, code);
      await service.scheduler.sendAlerts();
      tickAt(await open(), '10:02:00');

      expect(service.archive.runs()).toMatchObject([{ verdict }]);
      expect([runs.length, alerts.length]).toEqual(isPaused ? [1, 1] : [2, 0]);
    },
  );

  test('runs although a killed run has left a pid that is now that of another process', async () => {
    const { service, runs, results } = await scheduled();
    mkdirSync(join(results, 'killed'));
    writeFileSync(join(results, 'killed/unfinished.json'), JSON.stringify({ pid: 1, experiments: [] }));
    tickAt(service, '10:01:00');
    expect(runs).toHaveLength(1);
  });

  test('alerts once when it is skipped again and again, and counts its skips', async () => {
    const { service, alerts, host } = await scheduled();
    const metrics = () => metricsRoute(service).handle({} as never);
    await host.killSwitch.halt('forgotten');
    tickAt(service, '10:01:00', '10:02:00', '10:02:01');
    expect(alerts).toEqual([]);

    for (const time of ['10:03:00', '10:04:00', '10:05:00']) {
      tickAt(service, time);
      await service.scheduler.sendAlerts();
    }
    expect(alerts).toMatchObject([{ alert: { schedule: 'often', reason: expect.stringMatching(/skipped.*halted/) } }]);
    expect(await metrics()).toContain('schedule_consecutive_skips{schedule="often"} 5');

    await host.killSwitch.resume();
    tickAt(service, '10:06:00');
    expect(await metrics()).toMatch(/skips_total{schedule="often"} 5\n.*consecutive_skips{schedule="often"} 0/s);
  });

  test('sends no alert for the times that one long run of the server covers', async () => {
    const { service, alerts } = await scheduled();
    tickAt(service, '10:01:00', '10:02:00', '10:03:00', '10:04:00', '10:05:00', '10:05:01');
    expect([alerts, service.scheduler.skipsOf('often').inARow]).toEqual([[], 4]);
  });

  test('is not paused by a halt of the command line, and runs again after it', async () => {
    const { service, runs, finish, host } = await scheduled();
    tickAt(service, '10:01:00');
    await host.killSwitch.halt('incident');
    await finish('aborted', 4);
    tickAt(service, '10:02:00');
    expect(runs).toHaveLength(1);

    await host.killSwitch.resume();
    tickAt(service, '10:03:00');
    expect(runs).toHaveLength(2);
  });
});

describe('the queue', () => {
  test('starts a run only after the one before, and never a cancelled one', async () => {
    const { service, runs, finish, add } = await opened();
    const [first, second, third] = [add(), add(), add()];
    service.queue.abort(second, 'bob');
    expect(runs).toMatchObject([{ id: first.id, isAborted: false }]);

    await finish('pass', 0);
    expect(runs.map(({ id }) => id)).toEqual([first.id, third.id]);
  });

  test('waits for a run of the command line in the same folder', async () => {
    const { service, runs, results, add } = await opened();
    mkdirSync(join(results, 'manual'));
    writeFileSync(
      join(results, 'manual/unfinished.json'),
      JSON.stringify({ pid: process.ppid, writer: identityOf(process.ppid) }),
    );
    add();
    expect(runs).toEqual([]);

    rmSync(join(results, 'manual/unfinished.json'));
    service.tick();
    expect(runs).toHaveLength(1);
  });

  test('starts nothing without its log, but still stops', async () => {
    const { service, runs, results, add } = await opened();
    const run = add();
    rmSync(join(results, 'audit.jsonl'));
    mkdirSync(join(results, 'audit.jsonl'));

    expect(add).toThrow('the audit log cannot be written');
    service.queue.abort(run, 'bob');
    expect(runs).toMatchObject([{ isAborted: true }]);
  });
});

describe('a restart', () => {
  test('finds a failure that the killed server had not seen, alerts, and drops the queue', async () => {
    const { service, runs, alerts, writeResult, open, add } = await scheduled();
    tickAt(service, '10:01:00');
    add();
    writeResult(runs[0]!.id, 'fail', 1);
    const restarted = await open();
    tickAt(restarted, '10:02:00');

    expect(restarted.archive.runs()).toMatchObject([{ verdict: 'aborted' }, { verdict: 'fail' }]);
    expect(alerts).toMatchObject([{ alert: { event: 'failure', schedule: 'often' } }]);
    expect(runs).toHaveLength(1);
  });

  test('loses only the torn line of its log', async () => {
    const { results, warnings, open, add } = await opened();
    appendFileSync(join(results, 'audit.jsonl'), '{"at":"20');
    const { id } = add();

    expect((await open()).archive.runs()).toMatchObject([{ id, startedBy: 'ada' }]);
    expect(warnings).toEqual([expect.stringContaining('audit.jsonl:2 is damaged')]);
  });

  test('keeps a halt although only the results folder survived', async () => {
    const { service, host, open } = await opened();
    await service.queue.halt('incident', 'ada');
    await host.killSwitch.resume();

    expect((await open()).queue.halted()).toMatchObject({ reason: 'incident' });
  });
});

describe('the retention', () => {
  test('deletes old runs of the server, but no other run, foreign file or needed journal', async () => {
    const { service, results, leftovers, writeResult, finish, add } = await opened({ retention: { runs: 1 } });
    writeResult('20200101-000000-abcdef', 'pass', 0);
    const [plain, annotated, unrecovered, newest] = [add().id, add().id, add().id, add().id];
    service.queue.abort(add(), 'ada');
    leftovers.push(unrecovered);
    for (let count = 0; count < 4; count++) await finish('pass', 0);
    writeFileSync(join(results, annotated, 'notes.txt'), '');
    service.tick();

    expect(existsSync(join(results, plain))).toBe(false);
    expect(readdirSync(join(results, annotated))).toEqual(['notes.txt']);
    for (const id of ['20200101-000000-abcdef', unrecovered, newest])
      expect(readdirSync(join(results, id))).toContain('report.html');
  });

  test('deletes a run once it has reached its age', async () => {
    const { service, finish, add } = await opened({ retention: { days: 0.5 } });
    add();
    await finish('pass', 0);
    tickAt(service, '21:00:00');
    expect(service.archive.runs()).toHaveLength(1);

    tickAt(service, '23:00:00');
    expect(service.archive.runs()).toEqual([]);
  });
});
