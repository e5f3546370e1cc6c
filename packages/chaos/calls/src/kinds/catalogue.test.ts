import { expect, onTestFinished, test, vi } from 'vitest';
import { analysis, blind, receiver, reminders, twoLooks } from '../testing/actors.ts';
import { charge, simulate } from '../testing/simulate.ts';
import type { Program } from '../testing/simulated-application.ts';
import { kinds, kindsOfStart } from './catalogue.ts';

/** Gives most kinds something to do. */
const program = (): Program => ({
  ...reminders(true),
  operation: { write: 'POST /cards/{card.id}/spend/1 {"note": {value}}' },
  async spend({ db, id, value }) {
    if ((await db.list('plans')).length === 0) await db.insert('plans');
    await charge({ db, id });
    await db.insert('lines', { value });
    return 200;
  },
  migrate: (db) => db.insert('settings', { id: 1 }),
  invariant: () => true,
});

async function outcomesOfAll() {
  const all = [];
  for (const [suite, tested] of [
    ...(['first-races', 'first-calls', 'start', 'together'] as const).map((one) => [one, program()] as const),
    ['calls', receiver(true, ['spend'])],
    ['calls', analysis('stays-running')],
    ['races', blind('nothing')],
    ['races', twoLooks(true, (first, second) => ({ first, second }))],
  ] as const) {
    const { cases, findings } = await simulate(suite, tested);
    all.push(
      ...cases.map(({ id, outcome }) => `${id} ${outcome}`),
      ...findings.map(({ id, summary }) => `${id} ${summary}`),
    );
  }
  return all;
}

test('every kind plans cases that run alike from their JSON', async () => {
  const usual = await outcomesOfAll();
  const idle = new Set([...kinds, ...kindsOfStart]);
  for (const kind of idle) {
    const { plan } = kind;
    const spy = vi.spyOn(kind, 'plan').mockImplementation((outline) => {
      const specs = JSON.parse(JSON.stringify(plan(outline)));
      if (specs.length > 0) idle.delete(kind);
      return specs;
    });
    onTestFinished(() => spy.mockRestore());
  }

  expect(await outcomesOfAll()).toEqual(usual);
  // No simulated store is rewound. That kind has the specs of `pair-races`.
  // `unsorted-locks` needs a foreign key, which no simulated store has. The tests of pairs run that kind on PostgreSQL.
  // These need a paused test, recorded requests or a real PostgreSQL, so the long tests of the adapters run them.
  const ofData = ['limit-races', 'missing-row-races', 'flag-races', 'late-events'];
  const ofLocks = ['reversed-upserts', 'ordered-locks', 'unsorted-statements', 'savepoint-faults', 'full-pool'];
  const ofTiming = ['cached-reads', 'replica-lag', 'early-jobs'];
  const others = [...idle]
    .map(({ name }) => name)
    .filter((name) => ![...ofData, ...ofLocks, ...ofTiming].includes(name));
  expect(others).toEqual(['unsorted-locks', 'job-races']);
});
