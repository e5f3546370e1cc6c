import { expect, test } from 'vitest';
import { compared, type Violation } from '../cases/violation.ts';
import type { Fact } from '../instruments/effects/facts.ts';
import { Masks } from '../instruments/effects/masks.ts';
import { withNoiseMarked } from '../instruments/effects/noise.ts';
import { added, read, row } from '../testing/shorthand.ts';
import { isFailure, isFinding } from './levels.ts';

const noise = { logs: ['history'], stamps: [{ table: 'tokens', column: 'used' }] };
const linesOf = (facts: readonly Fact[], compare: readonly string[] = []) =>
  new Masks().linesOf(facts).map((line) => withNoiseMarked(line, noise, compare));
const differing = (missing: readonly Fact[], extra: readonly Fact[], compare?: readonly string[]) =>
  compared({ missing: linesOf(missing, compare), extra: linesOf(extra, compare) });

const entry = added('history', { action: 'rename' });
const stamp = row('tokens', { used: null }, { used: 'now' });
const debit = row('cards', { cents: 100 }, { cents: 40 });
const listing = (body: object): Fact => ({ ...read(body), touches: ['history'] });
const afterRace = (...given: Parameters<typeof differing>): Violation => ({
  rule: 'no-serial-order',
  ...differing(...given),
});
const halfDone = (stays: Fact, lacks: Fact): Violation => ({
  rule: 'half-done',
  left: linesOf([stays]),
  isLeftToJob: false,
  ...differing([lacks], []),
});

test.each<[string, Violation, 'failure' | 'warning' | 'nothing']>([
  ['a further entry of a log', afterRace([], [entry]), 'warning'],
  ['that entry beside wrong data', afterRace([debit], [entry]), 'failure'],
  ['that entry under "compare"', afterRace([], [entry], ['history']), 'failure'],
  ['that entry in a list', afterRace([listing({ all: [1] })], [entry, listing({ all: [1, 1] })]), 'warning'],
  ['that entry in a total', afterRace([listing({ total: 1 })], [entry, listing({ total: 2 })]), 'failure'],
  ['a stamp', afterRace([stamp], []), 'nothing'],
  ['a counter beside a stamp', afterRace([row('tokens', { used: null, n: 1 }, { used: 'now', n: 2 })], []), 'failure'],
  ['a failed request that leaves only its stamp', halfDone(stamp, debit), 'nothing'],
  ['a failed request that lacks only its entry', halfDone(debit, entry), 'warning'],
  ['a failed request that lacks data', halfDone(debit, added('orders')), 'failure'],
])('%s', (_, violation, expected) => {
  expect(isFailure(violation) ? 'failure' : isFinding(violation) ? 'warning' : 'nothing').toBe(expected);
});
