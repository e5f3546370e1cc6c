import { expect, test } from 'vitest';
import type { Step } from '../cases/steps.ts';
import type { Call } from '../instruments/trace/call.ts';
import { type Suite, simulate } from '../testing/simulate.ts';
import type { Handler } from '../testing/simulated-application.ts';
import { diagnose } from './diagnosis.ts';
import { fixOfSeparateWrites } from './fixes.ts';
import type { Occurrence } from './occurrence.ts';

async function findingOf(suite: Suite, spend: Handler) {
  const { findings } = await simulate(suite, { spend, card: ({ db }) => db.insert('cards', { cents: 100 }) });
  return findings.find(({ consequence }) => consequence === 'data');
}

test('a plain race names its stale read and its write, and guesses no constraint', async () => {
  const found = await findingOf('races', async ({ db, id }) => {
    if (!(await db.list('bonuses')).some(({ card }) => card === id)) await db.insert('bonuses', { card: id });
  });

  expect(found).toMatchObject({
    title: 'spend inserts a duplicate into bonuses in a race',
    cure: 'The write of bonuses relies on the read of bonuses, which goes stale in this race. Make the two one atomic step.',
  });
});

test.each([
  [true, 'The commit releases the lock of cards.'],
  [false, 'The lock of cards ends with its statement, since no transaction is open.'],
])('a lock that ends before its write is named (in a transaction: %s)', async (hasTransaction, cause) => {
  const found = await findingOf('races', async ({ db, id }) => {
    if (hasTransaction) await db.begin();
    const { cents } = (await db.select('cards', id, 'for update'))!;
    if (hasTransaction) await db.insert('notes').then(() => db.commit());
    await db.update('cards', id, () => ({ cents: cents - 10 }));
  });

  expect(found?.cure).toBe(`${cause} Keep that lock and the write of cards in one transaction.`);
});

test.each([
  [200, 'take effect'],
  [403, 'succeed'],
])('a code that works twice is no duplicate in the table of sessions (refused with %i)', async (status, verb) => {
  const found = await findingOf('races', async ({ db, id }) => {
    if ((await db.select('cards', id))!.isUsed) return status;
    await db.update('cards', id, () => ({ isUsed: true }));
    await db.list('devices');
    await db.insert('devices', { card: id });
    return 200;
  });

  expect(found).toMatchObject({
    title: `two concurrent requests of spend ${verb}, although only one may pass the check of cards`,
    cure: expect.stringContaining('relies on the read of cards'),
  });
});

test('a write that counts twice is no lost update', async () => {
  const found = await findingOf('races', async ({ db, id }) => {
    if ((await db.select('cards', id))!.isUsed) return;
    await db.update('cards', id, ({ cents }) => ({ isUsed: true, cents: cents + 10 }));
  });

  expect(found?.title).toBe('a write of cards.cents counts twice in a race of two requests of spend');
});

test('a request without a database gets no advice about a commit', async () => {
  const { findings } = await simulate('calls', {
    spend: ({ db, value }) => db.post('/charges', value).catch(() => undefined),
  });

  expect(new Set(findings.map(({ cure }) => cure))).toEqual(new Set([expect.stringContaining('respond with 5xx')]));
});

// The simulated store has one connection for each request, and refuses no row. So these traces are written by hand.

function sent(lane: 0 | 1, shape: string, more: Partial<Call> = {}): Step {
  const [verb, ...touches] = shape.split(' ');
  const kind = verb === 'select' ? 'read' : verb === 'begin' ? 'begin' : 'write';
  const writes = kind === 'write' ? touches : [];
  const usual = { protocol: 'postgres', dependency: 'db', to: 'db', connection: lane, outcome: 'ok' };
  const call = { ...usual, shape, kind, touches, writes, isDurable: kind === 'write', ...more } as Call;
  return { lane, kind: 'call', text: shape, call };
}

const held: Step = { lane: 0, kind: 'fault', text: 'held' };
const refused = { outcome: 'error', error: 'duplicate', isDurable: false } as const;
const raceOf = (violation: object, steps: readonly Step[]) =>
  ({ violation, steps, requests: [0, 1].map(() => ({ name: 'spend', calls: [] })) }) as unknown as Occurrence;
const placesOf = (lines: Record<string, number>, source = '') =>
  Object.entries(lines).map(([call, line]) => ({ call, file: 'src/app.js', line, source }));

const fact = { kind: 'added', subject: 'credits', store: { service: 'db', protocol: 'postgres' }, fields: new Map() };
const extraCredit = { rule: 'no-serial-order', mismatch: { missing: [], extra: [{ fact, fields: new Map() }] } };

test.each([
  [7, 'The write of credits at app.js:17 uses another connection than the open transaction'],
  [0, 'A unique constraint refuses the write of returns at app.js:20, but the earlier write of credits at app.js:17'],
])('a write that outlives the refusal of its request is named (connection %i)', (connection, cause) => {
  const isInTransaction = connection !== 0;
  const race = raceOf(extraCredit, [
    ...(isInTransaction ? [sent(0, 'begin', { isInTransaction })] : []),
    held,
    sent(1, 'insert returns'),
    sent(0, 'insert credits', { connection }),
    sent(0, 'insert returns', refused),
  ]);

  expect(diagnose(race, undefined, placesOf({ 'insert credits': 17, 'insert returns': 20 })).cure).toContain(cause);
});

test.each([
  ['db.letter.upsert(change)', 'The upsert at app.js:15 is a read and an insert'],
  ['db.letter.findOrCreate(change)', 'A unique constraint exists, and refuses the write of letters at app.js:15.'],
])('the refused insert of %s is explained', (source, cause) => {
  const race = raceOf({ rule: 'error-in-race', sender: 'A', status: 500 }, [
    sent(0, 'select letters', { isEmpty: true }),
    held,
    sent(1, 'insert letters'),
    sent(0, 'insert letters', refused),
  ]);

  expect(diagnose(race, undefined, placesOf({ 'select letters': 15, 'insert letters': 15 }, source)).cure).toContain(
    cause,
  );
});

test.each([
  ['Make these writes in one transaction.', ['postgres', 'postgres']],
  ['with MULTI or a script', ['redis', 'redis']],
  ['No transaction spans these steps.', ['http', 'http']],
  ['keep the calls to other services outside it', ['postgres', 'http', 'postgres']],
] as const)('the advice "%s" needs the writes %j', (cure, protocols) => {
  const calls = protocols.map((protocol) => sent(0, 'insert lines', { protocol, dependency: protocol }).call);

  expect(fixOfSeparateWrites({ steps: [], requests: [{ calls }] } as unknown as Occurrence).cure).toContain(cure);
});

test('writes that share a transaction already are not sent into one', () => {
  const commit = sent(0, 'commit lines', { kind: 'commit' });
  const failed = { steps: [held, commit], requests: [{ calls: [commit.call] }] } as unknown as Occurrence;

  expect(fixOfSeparateWrites(failed).cure).toContain('Roll its transaction back');
});

test('a server error that a deletion causes names the table', () => {
  const steps = [sent(0, 'select cards'), held, sent(1, 'delete cards')];
  const requests = [0, 2].map((place) => ({ name: 'spend', calls: [steps[place]!.call] }));
  const race = { violation: { rule: 'error-in-race', sender: 'A', status: 500 }, steps, requests };

  expect(diagnose(race as unknown as Occurrence).cure).toContain('The other request deletes from cards');
});

test('a lock is not blamed for a read that was stale before it', () => {
  const staleRead = sent(0, 'select plans');
  const race = raceOf(extraCredit, [
    staleRead,
    sent(0, 'select cards for update'),
    held,
    sent(1, 'update cards'),
    sent(0, 'insert credits'),
  ]);

  expect(diagnose(race).cure).toContain('The lock of cards ends');
  expect(diagnose({ ...race, staleRead } as Occurrence).cure).toContain('relies on the read of plans');
});
