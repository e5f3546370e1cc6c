import { type CaseRun, caseEvents, endpointsIn, type LeftOut, valuesOfEvents, wasInjected } from '@qflow/core';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Subject } from '../cases/subject.ts';
import { alone, type Entry, type Origin, type State } from '../instruments/harness/entry.ts';
import { type Instruments, observing, openStores } from '../instruments/harness/instruments.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import { budgets } from '../kinds/attempts/budget.ts';
import { series } from '../kinds/series.ts';
import { charge, simulate } from '../testing/simulate.ts';
import type { Session } from '../testing/simulated-session.ts';
import { Coverage } from './coverage.ts';
import { Deadline } from './deadline.ts';
import { runSource } from './engine.ts';
import * as profiles from './profile.ts';
import type { Source } from './source.ts';

type Task = (db: Session, id: number, pool: { free: number }) => Promise<unknown>;
type Card = State & { readonly id: number };

const IN_PROCESS = 'the tests run in its process';
const abilities = {
  concurrency: true,
  background: true,
  kills: IN_PROCESS,
  connections: IN_PROCESS,
  deployments: IN_PROCESS,
} as const;

/** A source that the product lacks. Its entries are functions with an exit code, and each works only during its turn. */
async function runTasks(
  tasks: Record<string, Task>,
  more: Partial<Source> = {},
  { forMs, ...given }: Partial<CaseRun> & { forMs?: number } = {},
) {
  let connect: () => Session;
  const pool = { free: 0 };
  function* subjectsOf({ requester }: Instruments): Iterable<Subject> {
    const origin: Origin = {
      async restore(): Promise<Card> {
        const card = await requester.send(async () => (await connect().insert('cards', { cents: 100 }))!);
        return { id: card.id, words: requester.newWords(), removedFiles: async () => [] };
      },
    };
    for (const [name, task] of Object.entries(tasks)) {
      let isOver = false;
      const entry: Entry = {
        name,
        origin,
        effect: 'write',
        async invoke({ id }: Card) {
          if (isOver) throw new Error(`${name} was invoked after its turn`);
          const code = await task(connect(), id, pool).then(
            () => 0,
            () => 1,
          );
          const end =
            code === 0
              ? ({ outcome: 'accepted', meaning: 'ok' } as const)
              : ({ outcome: 'unknown', meaning: 'error' } as const);
          return { entry, code, body: null, request: name, response: `exit code ${code}`, ...end };
        },
      };
      yield {
        name,
        scenario: alone(entry),
        async *pairs() {
          yield { names: [name, 'itself'], origin, entries: [entry, entry], held: [0] };
        },
      };
      isOver = more.entriesLastFor !== 'restart';
    }
  }
  async function work(instruments: Instruments): Promise<void> {
    const coverage = new Coverage(instruments.log);
    for (const name of Object.keys(tasks)) coverage.plan(name, { endpoint: { name, requests: 1 } }, 'cut-short');
    const source: Source = {
      abilities,
      budget: budgets.brief,
      entriesLastFor: 'turn',
      coverage,
      subjects: () => subjectsOf(instruments),
      ...(forMs && {
        deadline: new Deadline(instruments.recorder, coverage, {
          budgetMs: () => forMs - instruments.recorder.nowMs,
          isStrict: true,
        }),
      }),
      ...more,
    };
    await openStores(instruments);
    await runSource(instruments, source, ['races', 'calls']);
  }
  const end = await simulate(
    (instruments) => observing(instruments, () => work(instruments)),
    {
      spend: async () => 500,
      boot: async (process) => ([connect, pool.free] = [process.connect, 10]),
    },
    given,
  );
  const outcomes = Object.fromEntries(
    endpointsIn(end.history).map(({ name, outcome, cause }) => [name, cause ?? outcome]),
  );
  return { ...end, outcomes, leftOut: valuesOfEvents<LeftOut>(end.history, caseEvents.leftOut) };
}

const sound: Task = (db, id) => charge({ db, id });
const racy: Task = (db, id) =>
  db.select('cards', id).then((card) => db.update('cards', id, () => ({ cents: card!.cents - 10 })));
const torn: Task = (db, id) => charge({ db, id }).then(() => db.insert('lines'));

/** Each error keeps one connection of the pool. */
const leak: Task = async (db, id, pool) => {
  if (pool.free === 0) throw new Error('the pool is empty');
  pool.free -= 1;
  await charge({ db, id });
  pool.free += 1;
};

describe('a source without HTTP, whose entries last for their turn', () => {
  test('gets a verdict for each entry', async () => {
    const { outcomes, rules, cases } = await runTasks({ racy, sound, torn });

    expect(outcomes).toEqual({ racy: 'failed', sound: 'passed', torn: 'failed' });
    expect(rules).toEqual(['half-done', 'no-serial-order']);
    expect(cases.filter((one) => !wasInjected(one))).toEqual([]);
  });

  test('gets no case that it is unable to run, and the result lists each such kind', async () => {
    const { leftOut, cases } = await runTasks({ torn });

    expect(cases.map(({ fault }) => fault)).not.toContain('killed');
    expect(leftOut.map(({ kind, lacks }) => `${kind}: ${lacks}`)).toEqual([
      'kills: kills',
      'job-kills: kills',
      'timer-faults: kills',
      'series: connections',
      'idle-connections: connections',
      'refused-logins: connections',
      'burst: connections',
      'first-use-races: deployments',
      'first-use-faults: kills',
    ]);
    expect(leftOut[0]!.why).toBe(`each case needs a process that may be killed, and ${IN_PROCESS}`);
  });

  test('is partial for each entry whose requests wait for a lock in memory', async () => {
    let turn: Promise<unknown> = Promise.resolve();
    const locked: Task = (...given) => (turn = turn.catch(() => undefined).then(() => racy(...given)));

    const { outcomes, leftOut } = await runTasks({ locked, sound, again: locked });

    expect(outcomes).toEqual({ locked: 'partial', sound: 'passed', again: 'partial' });
    expect(leftOut.filter(({ entries }) => entries)).toMatchObject([
      { what: 'races of locked in two processes', entries: ['locked'] },
      { what: 'races of again in two processes', entries: ['again'] },
    ]);
  });

  test('goes on after an entry that cannot be tested', async () => {
    const { outcomes } = await runTasks({ broken: () => Promise.reject(), sound });

    expect(outcomes).toEqual({ broken: 'status-differs', sound: 'passed' });
  });
});

describe('a kind that runs after the last recorded entry', () => {
  const asUsual = { abilities: { ...abilities, connections: true } } as const;
  const asRecorded = { ...asUsual, entriesLastFor: 'restart' } as const;

  test('fails as it does for any source', async () => {
    const [usual, recorded] = [await runTasks({ leak }, asUsual), await runTasks({ leak }, asRecorded)];

    expect([usual.outcomes.leak, recorded.outcomes.leak]).toEqual(['failed', 'failed']);
    expect(recorded.findings.at(-1)).toMatchObject({ check: 'serves-again', id: usual.findings.at(-1)!.id });
  });

  test('leaves its entry partial where it misses its call', async () => {
    const missing = vi.spyOn(series, 'caseOf').mockReturnValue({ attempt: async () => null });
    onTestFinished(() => missing.mockRestore());
    const [usual, recorded] = [await runTasks({ sound }, asUsual), await runTasks({ sound }, asRecorded)];

    expect([usual.outcomes.sound, recorded.outcomes.sound]).toEqual(['not-reached', 'partial']);
    expect(recorded.leftOut).toContainEqual(
      expect.objectContaining({ what: expect.stringContaining('21 errors'), entries: ['sound'] }),
    );
  });

  test('leaves its entry partial under --quick, which skips it', async () => {
    const { outcomes, leftOut } = await runTasks({ sound }, asRecorded, { selection: 'quick' });

    expect(outcomes.sound).toBe('partial');
    expect(leftOut).toContainEqual({ what: series.noun, why: '--quick has no time for them', entries: ['sound'] });
  });

  test('keeps a defect of the tool in the replay before its cases', async () => {
    let isBroken = false;
    const planned = vi.spyOn(series, 'plan').mockImplementation(() => {
      isBroken = true;
      return [{ call: 'any', fault: 'any', rank: 0 }] as never;
    });
    const { verifyReplay } = profiles;
    const replayed = vi
      .spyOn(profiles, 'verifyReplay')
      .mockImplementation((context) => (isBroken ? Promise.reject(new TypeError('slip')) : verifyReplay(context)));
    onTestFinished(() => void [planned.mockRestore(), replayed.mockRestore()]);

    expect((await runTasks({ sound }, asRecorded)).outcomes.sound).toBe('internal-error');
  });

  test('gives no pass after a defect of the tool', async () => {
    const broken = vi.spyOn(series, 'caseOf').mockReturnValue({ attempt: () => Promise.reject(new TypeError('slip')) });
    onTestFinished(() => broken.mockRestore());

    expect((await runTasks({ sound }, asRecorded)).outcomes.sound).toBe('internal-error');
  });
});

test('the result sums the waits by name, and counts no moment twice', async () => {
  const { history, tookMs } = await simulate('calls', {
    spend: async ({ db, id }) => void (await torn(db, id, { free: 0 })),
  });
  const [sumsMs = {}] = valuesOfEvents<Record<string, number>>(history, caseEvents.waits);

  expect(Object.keys(sumsMs)[0]).toBe('repair');
  expect(sumsMs.idle).toBeGreaterThanOrEqual(WAITS.idle.ms);
  expect(Object.values(sumsMs).reduce((sum, ms) => sum + ms) / tookMs).toSatisfy((share) => share > 0.9 && share <= 1);
});

describe('under a baseline file', () => {
  const under = (status: 'new' | 'accepted', isUpdated = false) =>
    runTasks({ torn }, { budget: budgets.thorough }, { baseline: { untested: [], isUpdated }, statusOf: () => status });
  const repairMsOf = ({ history }: Awaited<ReturnType<typeof under>>): number =>
    valuesOfEvents<{ repair: number }>(history, caseEvents.waits)[0]!.repair;

  test('only a covered finding is spared the wait for its repair, and it stays the same finding', async () => {
    const [covered, fresh, written] = [await under('accepted'), await under('new'), await under('accepted', true)];

    expect([covered, fresh, written].map((one) => repairMsOf(one) >= 10_000)).toEqual([false, true, true]);
    expect(covered.findings.at(-1)).toMatchObject({
      id: fresh.findings.at(-1)!.id,
      damage: fresh.findings.at(-1)!.damage,
    });
  });
});

test('a deadline ends an entry between its cases, and that entry gets no verdict', async () => {
  const { outcomes, leftOut } = await runTasks({ sound, torn }, {}, { forMs: 1 });

  expect(outcomes).toEqual({ sound: 'partial', torn: 'no-time' });
  expect(leftOut).toContainEqual({
    what: expect.stringMatching(/cases .* of torn$/),
    why: 'the time was over',
    entries: ['torn'],
  });
});
