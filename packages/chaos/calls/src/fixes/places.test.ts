import { expect, test } from 'vitest';
import type { Site } from '../findings/locator.ts';
import type { Line } from '../instruments/code/sources.ts';
import type { Call } from '../instruments/trace/call.ts';
import { sqlCalls } from '../testing/sql-calls.ts';
import { type Change, carriedOver } from './candidate.ts';
import { mayReverseLockOrder, outsideCallIn } from './hazards.ts';
import { commonDepthsOf, Places } from './places.ts';

const SOURCE = `def load_card(id):
    return db.execute("select")
def spend():
    card = load_card(1)
    store_card(card)
def store_card(card):
    db.execute("update")
    db.execute("insert")
def middleware(request):
    db.execute("insert")
    return get_response(request)
def route():
    spend()`;

/** The stack of these lines of `SOURCE`, the innermost first. */
function linesAt(...numbers: readonly number[]): readonly Line[] {
  const all = SOURCE.split('\n');
  return numbers.map((line) => {
    const [, name] = /def (\w+)/.exec(all.slice(0, line).findLast((text) => text.startsWith('def '))!)!;
    const frame = { file: 'app.py', line, function: name };
    return { frame, source: all[line - 1]!, runsHandler: line === 11, isAsync: false };
  });
}

const [visit, read, update, note] = [
  'insert into visits',
  'select * from cards',
  'update cards set n',
  'insert into notes',
];
const stacks = { [visit]: [10], [read]: [2, 4, 13, 11], [update]: [7, 5, 13, 11], [note]: [8, 5, 13, 11] };

interface Project {
  readonly calls?: readonly Call[];
  /** A further file. */
  readonly other?: string;
  readonly senders?: readonly string[];
  readonly commitAt?: readonly number[];
  readonly mayShrink?: true;
}

/** @param changes the kind of each, with the shapes of its first and its last call */
async function placed(
  changes: readonly (readonly [Change['kind'], string, string])[],
  { calls = sqlCalls(visit, read, update, note), other = '', senders = [], commitAt = [], mayShrink }: Project = {},
) {
  const request = { name: 'POST /spend', calls };
  const texts = [SOURCE, other].map((text, at) => ({ path: at ? '/other.py' : '/app.py', text, isTest: false }));
  const siteOf = async (_: unknown, { shape }: Call): Promise<Site> => {
    return {
      lines: linesAt(...(stacks[shape] ?? commitAt)),
      hasStack: true,
      isDirect: true,
      library: 'sql',
      manager: 'sql',
      texts,
    };
  };
  const own = changes.map(([kind, ...shapes]): Change => {
    const [call, last] = shapes.map((wanted) => calls.find(({ shape }) => shape === wanted)!) as [Call, Call];
    return {
      kind,
      lane: 0,
      request,
      call,
      ...(mayShrink && { mayShrink }),
      [kind === 'lock' ? 'write' : 'last']: last,
    };
  });
  return (await new Places({ siteOf, sendersOf: () => senders }, { name: '', changes: own }).find()).changes;
}

const LOCK = ['lock', read, update] as const;
const inTransaction = sqlCalls('begin', read, update, 'commit');

test.each<[string, Project, number]>([
  ['its helper, which nobody else calls', {}, 2],
  ['the caller of a helper that another function calls', { other: 'load_card(2)' }, 4],
  ['the caller of a helper whose read another endpoint has sent', { senders: ['GET /cards'] }, 4],
  ['the route, if other code calls the whole operation', { other: 'def job():\n    spend()' }, 13],
])('a lock stands in %s', async (_, project, line) => {
  const [lock] = await placed([LOCK], { calls: inTransaction, ...project });

  expect(lock).toMatchObject({ line: { frame: { line } }, isMisplaced: false });
});

test('a lock cannot move out of a shared function that has its own transaction', async () => {
  const [lock] = await placed([LOCK], { calls: inTransaction, other: 'spend()', commitAt: [5, 13] });

  expect(lock!.isMisplaced).toBe(true);
});

test('a transaction is a block of one function, and grows to all calls of its lines', async () => {
  const [one] = await placed([['transaction', read, update]]);

  expect([one!.line!.frame.line, one!.until!.frame.line, one!.last!.shape]).toEqual([4, 5, note]);
});

test('no transaction begins in a middleware', async () => {
  expect(await placed([['transaction', visit, note]])).toMatchObject([{ isMisplaced: true }]);
  expect(await placed([['transaction', visit, note]], { mayShrink: true })).toMatchObject([
    { isMisplaced: false, call: { shape: update }, line: { frame: { line: 7 } } },
  ]);
});

test('two functions without a name are one only if they have the same callers', () => {
  const stackOf = (...lines: number[]) => lines.map((line) => ({ frame: { file: 'app.js', line } }));

  expect([commonDepthsOf(stackOf(10, 5), stackOf(20, 5)), commonDepthsOf(stackOf(10), stackOf(20, 1))]).toEqual([
    [0, 0],
    undefined,
  ]);
});

const timed = (calls: readonly Call[]) => calls.map((call, at) => ({ ...call, startNs: 10 * at, endNs: 10 * at + 1 }));
const mocked = (name: string, timeNs: number) => ({ mockedCallsAround: () => [{ name, timeNs }] });

test('a lock is held until its commit, so it must not precede a charge or a mock', async () => {
  const [begin, first, last, commit] = inTransaction as [Call, Call, Call, Call];
  const charge = { ...last, shape: 'POST /charges', protocol: 'http', dependency: 'stripe', to: 'stripe' } as const;
  const [charging] = await placed([LOCK], { calls: [begin, first, last, charge, commit] });
  const [plain] = await placed([LOCK], { calls: timed(inTransaction) });

  expect(outsideCallIn(charging!)).toBe('the call to stripe');
  expect(
    [mocked('stripe.pay', 25), mocked('stripe.pay', 5), mocked('stripe.pay', 35), mocked('timezone.now', 25)].map(
      (sandbox) => outsideCallIn(plain!, sandbox),
    ),
  ).toEqual(['stripe.pay', undefined, undefined, undefined]);
});

test('a mock of the project counts as an outside call, whatever its name suggests', async () => {
  const [lock] = await placed([LOCK], { calls: timed(inTransaction) });

  for (const name of ['payments.charge_now', 'the job send_now', 'create in src/date.ts'])
    expect(outsideCallIn(lock!, mocked(name, 25))).toBe(name);
});

test('a repair is not carried to a partner that sends its read from a line of its own', async () => {
  const changes = await placed([LOCK], { calls: inTransaction });
  const [{ request }] = changes as [(typeof changes)[number]];
  const partnerWith = (...shapes: string[]) => ({ name: 'POST /refund', calls: sqlCalls(...shapes) });
  const lanesWith = (partner: typeof request) =>
    carriedOver({ name: '', changes }, [partner, request])?.changes.map(({ lane }) => lane);

  expect([lanesWith(partnerWith(update)), lanesWith(partnerWith(read, update))]).toEqual([[1], undefined]);
});

test.each([
  [1, false],
  [2, true],
])('a lock before two updates of its table may reverse the order of locks (%i rows)', async (rows, may) => {
  const [lock] = await placed([LOCK], { calls: sqlCalls('begin', read, update, update, 'commit') });

  expect(mayReverseLockOrder(lock!, { countChangedRows: () => rows })).toBe(may);
});
