import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { catalogues } from '@qflow/runner';
import { expect, onTestFinished, test } from 'vitest';
import { describeSchedule } from '../schedules/describe.ts';
import { readSetup } from './setup.ts';

function setupOf(schedule: string, head = 'experiments: [nodes/leader-failure, network/split-brain]') {
  const workingDirectory = mkdtempSync(join(tmpdir(), 'setup-'));
  onTestFinished(() => rmSync(workingDirectory, { recursive: true }));
  const text = `${head}\nschedules: [{ name: a, ${schedule} }]`;
  writeFileSync(join(workingDirectory, 'chaos.yaml'), text);
  return readSetup('chaos.yaml', { workingDirectory, environment: {} }, catalogues());
}

test('a suite stands only for the experiments of the file, and a dry run has ten times', async () => {
  const { schedules } = await setupOf(
    'cron: 0 9 * * *, timeZone: Asia/Kolkata, experiments: [nodes], blackout: [2030-01-01]',
  );
  const [, choice, ...times] = describeSchedule(schedules[0]!, Date.parse('2030-01-01')).split('\n  ');

  expect([choice, times.length, times[0]]).toEqual([
    'runs nodes/leader-failure',
    10,
    'Wed 2030-01-02 09:00:00 +05:30  (2030-01-02T03:30:00Z)',
  ]);
});

test('a target without a name is shown as its file, and keeps its name in the API', async () => {
  const setup = await setupOf('cron: 0 9 * * *', "target: { start: 'node web.js {port}', read: GET / }");

  expect(setup).toMatchObject({ title: 'chaos.yaml', target: 'own-system' });
});

test.each([
  ['cron: 61 * * * *', 'cron: must be a cron expression'],
  ['cron: 2030-01-01T10:00:00', 'cron: must be a cron expression'],
  ['cron: 0 0 30 2 *', 'cron: never starts a run'],
  ['cron: 0 9 * * *, timeZone: Berlin', 'timeZone: must be an IANA time zone'],
  ['cron: 0 9 * * *, timezone: UTC', 'did you mean "timeZone"'],
  ['cron: 0 9 * * *, blackout: [2030-02-30]', 'must be a date'],
  ['cron: 0 9 * * *, blackout: [2030-02-02..2030-02-01]', 'must be a date'],
  ['cron: 0 9 * * *, workingHours: { from: 9, to: 17 }', 'must be a time of day'],
  ['cron: 0 9 * * *, experiments: [nodes/single-failure]', 'has no experiment'],
  ['cron: 0 9 * * *, pick: 3', 'pick: must be at most 2'],
  ['cron: 0 9 * * * }, { name: a, cron: 0 8 * * *', 'name: is used twice'],
])('%s is refused with its place', async (schedule, problem) => {
  await expect(setupOf(schedule)).rejects.toThrow(new RegExp(`^chaos.yaml:2:\\d+: .*${problem}`));
});
