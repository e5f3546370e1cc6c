import { type CaseRun, caseEvents, type LeftOut, valuesOfEvents, wasInjected } from '@qflow/core';
import { describe, expect, test } from 'vitest';
import { writesSeen } from './instruments/visibility/unseen.ts';
import { charge, simulate } from './testing/simulate.ts';
import type { Program, Request } from './testing/simulated-application.ts';

// All times here are virtual, and the same in every run.

const sound: Program = { spend: async (request) => void (await charge(request)) };

describe('the second suite of a run', () => {
  async function secondOf(program: Program) {
    const shared = {};
    await simulate('first-races', program, { shared });
    return { after: await simulate('first-calls', program, { shared }), alone: await simulate('first-calls', program) };
  }
  const namesOf = ({ cases }: Awaited<ReturnType<typeof simulate>>) =>
    cases.map(({ name, outcome }) => `${outcome} ${name}`);

  test('has the same cases without the waits', async () => {
    const { after, alone } = await secondOf(sound);

    expect(namesOf(after)).toEqual(namesOf(alone));
    expect(alone.tookMs - after.tookMs).toBeGreaterThan(2_000);
  });

  test.each<[string, Program]>([
    ['a job', { spend: (request) => charge(request).then(() => void request.later(200, (db) => db.insert('points'))) }],
    [
      'a stored function',
      { spend: async ({ db, id }) => void (await db.procedure('cards', id, () => ({ cents: 0 }))) },
    ],
    [
      'a timer',
      {
        ...sound,
        async boot({ connect, sleep }) {
          for (;;)
            await sleep(500).then(() =>
              connect()
                .find('tasks', () => false)
                .catch(() => undefined),
            );
        },
      },
    ],
  ])('still finds %s', async (_, program) => {
    const { after, alone } = await secondOf(program);

    expect(namesOf(after)).toEqual(namesOf(alone));
  });

  test('has no verdict either where a write comes late, although its kills end the first ones', async () => {
    const { after } = await secondOf({
      async spend(request) {
        await charge(request);
        request.later(5_000, (db) => db.insert('points'));
        return 200;
      },
    });

    expect(writesSeen.check(after.history).verdict).toBe('inconclusive');
  });
});

describe('with little time', () => {
  const slow: Program = { spend: async (request) => void (await request.sleep(300).then(() => charge(request))) };
  async function outcomeOf(suite: 'races' | 'calls', given: Partial<CaseRun>) {
    const { history, cases, tookMs } = await simulate(suite, slow, given);
    const leftOut = valuesOfEvents<LeftOut>(history, caseEvents.leftOut).map(({ what, why }) => `${what}: ${why}`);
    const isPartial = valuesOfEvents(history, caseEvents.partial).length > 0;
    return { tookMs, leftOut, isPartial, planned: cases.length, ran: cases.filter(wasInjected).length };
  }

  test('the last cases are left out and named', async () => {
    const { tookMs, leftOut, planned, ran } = await outcomeOf('calls', { withinMs: 10_000 });

    expect(tookMs).toBeLessThan(12_000);
    expect(leftOut).toEqual([
      expect.stringMatching(`^${planned - ran} of ${planned} cases .*21 cuts: 2.*the time was over`),
    ]);
  });

  test('pairs that were never planned make the result partial', async () => {
    expect(await outcomeOf('races', { withinMs: 10_000 })).toMatchObject({
      isPartial: true,
      leftOut: expect.arrayContaining(['spend against its read: the time was over']),
    });
  });

  test('no pass is without cases', async () => {
    expect(await outcomeOf('calls', { withinMs: -1 })).toMatchObject({ ran: 3 });
  });

  test('--quick names the rest', async () => {
    expect(await outcomeOf('calls', { selection: 'quick' })).toMatchObject({
      ran: 12,
      leftOut: [expect.stringContaining('--quick runs')],
    });
  });

  test('--case finds a case of the last pair', async () => {
    const { cases } = await simulate('races', slow);
    const only = cases.find(({ fault }) => fault.includes('another card'))!.id;

    expect(await outcomeOf('races', { withinMs: 1, selection: { only } })).toMatchObject({ ran: 1, leftOut: [] });
  });
});

describe('after one leftover has stayed', () => {
  /** The cart is harmless. A failed receipt leaves a charge, which `repair` may complete. */
  const program = (repair: (request: Request) => void): Program => ({
    async spend(request) {
      const { db, id } = request;
      await db.update('carts', id, () => ({ isOpen: true }));
      await charge(request);
      await db.insert('receipts').catch((error) => {
        repair(request);
        throw error;
      });
      return 200;
    },
  });
  const outcomeOf = async (one: Program) =>
    (await simulate('calls', one)).cases.find(({ name }) => name === 'error: server → db: insert receipts')!.outcome;

  test('another one fails', async () => {
    expect(await outcomeOf(program(() => undefined))).toBe('failed');
  });

  test('another one still gets all the time for its repair', async () => {
    expect(await outcomeOf(program(({ later }) => later(3_000, (db) => db.insert('receipts'))))).toBe('held');
  });
});
