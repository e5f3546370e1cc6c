import { describe, expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 600_000 });

const market = async (tests: string, BUG: string) =>
  copyOf(await project('changed-data', 'newest', `pytest -k ${tests}`, 'postgres', { BUG }));

describe.each(['1', '0'])('with BUG=%s', (BUG) => {
  test.each([
    ['small_stock', 'at the limit of crates.', 'after 3 earlier repeats'],
    ['large_stock', 'at the limit of crates.', 'with crates.apples set to 4 and crates.sold set to 996'],
    ['counter', 'at the limit of coupons.uses', 'with coupons.uses set to 499'],
    ['capacity', 'at the limit of stalls', 'with halls.capacity set to 1'],
    ['stored_flag', 'under the other value of streets.enforce_unique', 'with streets.enforce_unique set to true'],
    ['known_name', 'with a new farms.name', 'with a value of farms.name that no row has'],
  ])('the test of a %s gets a race %s', async (tests, partner, change) => {
    const { status, said, cases, failures, failedInWorkers } = await (await market(tests, BUG)).run('races');

    expect(cases.join(), said).toContain(`with its duplicate ${partner}`);
    expect([status, failures.map(({ title }) => title), failedInWorkers], said).toEqual(
      BUG === '1' ? [1, [expect.stringContaining(`(${change})`)], []] : [0, [], []],
    );
  });

  test('a race without a row that may always exist is only a note', async () => {
    const { status, said, cases, warnings } = await (await market('only_child', BUG)).run('races');
    const notes = warnings.filter(({ summary }) => summary.startsWith('with its row of baskets deleted'));

    expect(cases.join(), said).toContain('without its row of baskets');
    expect([status, notes.length], said).toEqual([0, Number(BUG)]);
  });

  test('the events of two tests are swapped', async () => {
    const { status, said, cases, warnings } = await (await market('event_of', BUG)).run('calls');
    const notes = warnings.filter(({ cause }) => cause.startsWith('event-order'));

    // The twin drops the stale event already in the usual order.
    expect(cases.join().includes('delivered late'), said).toBe(BUG === '1');
    expect([status, notes.length], said).toEqual([0, Number(BUG)]);
  });
});

test('a lost update is told once, without a change of data', async () => {
  const { said, failures } = await (await market('lost_update', '1')).run('races');

  expect(
    failures.map(({ title }) => title),
    said,
  ).toEqual([expect.stringMatching(/loses a concurrent update of crates.apples$/)]);
});

test('two events with one id are not swapped', async () => {
  const { status, said, cases } = await (await market('one_id', '1')).run('calls');

  expect([status, cases.filter((name) => name.includes('delivered late'))], said).toEqual([0, []]);
});

test('a state that the application refuses, or in which it crashes or calls the outside, gets no case', async () => {
  const { status, said, cases, endpoints, warnings } = await (await market('sound', '1')).run('races');

  expect([status, warnings, Object.values(endpoints)], said).toEqual([0, [], Array(4).fill('passed')]);
  expect(cases.filter((name) => !name.includes('with its duplicate:') && name.includes('its duplicate'))).toEqual([]);
});

test('`again` repeats a finding from changed data', async () => {
  const { run, again } = await market('large_stock', '1');
  const { failures } = await run('races');

  const { status, said } = again(failures[0]!.id);

  expect([status, said]).toEqual([1, expect.stringContaining('Failed: 1 wrong data')]);
});
