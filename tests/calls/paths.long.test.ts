import { describe, expect, test, vi } from 'vitest';
import { application, bug, twin } from './gate/project.ts';
import { withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 600_000 });

describe('the paths of an endpoint', withPostgres, () => {
  test('each effect is a path, even with equal statements, and neither a cold cache nor a lock makes one', async () => {
    const { run } = application('races', 'cart', 'upsert', 'equalStatements', 'coldCache');
    const broken = await run(bug);
    const sound = await run(twin);

    expect([broken.status, sound.status]).toEqual([1, 0]);
    for (const endpoint of ['POST /cart/items', 'POST /basket/items', 'POST /till']) {
      const paths = broken.pathsOf(endpoint);
      expect.soft(broken.endpoints[endpoint], endpoint).toBe('failed');
      expect.soft(paths.map(({ outcome }) => outcome).sort(), endpoint).toEqual(['failed', 'passed']);
      expect
        .soft(
          sound
            .pathsOf(endpoint)
            .map(({ id, outcome }) => `${id} ${outcome}`)
            .sort(),
          endpoint,
        )
        .toEqual(paths.map(({ id }) => `${id} passed`).sort());
    }
    expect(sound.pathsOf('POST /quotes')).toMatchObject([{ requests: 2, outcome: 'passed' }]);
  });

  describe.each([
    { name: 'the bug', variant: bug, status: 1, outcome: 'failed' },
    { name: 'the twin', variant: twin, status: 0, outcome: 'passed' },
  ])('with $name', ({ variant, status, outcome }) => {
    test('an action in a form, in a query or after a colon names an endpoint', async () => {
      const ended = await application('races', 'formAction', 'colonAction', 'queryAction').run(variant);

      expect(ended.endpoints).toEqual({
        'POST /api open': 'passed',
        'POST /api spend': outcome,
        'POST /cards/*:recharge': 'passed',
        'POST /cards/*:spend': outcome,
        'POST /vouchers/* recharge': 'passed',
        'POST /vouchers/* spend': outcome,
      });
      expect(ended.status).toBe(status);
    });

    test('a GET that opens a session is an endpoint, and one that counts its hits is none', async () => {
      const ended = await application('races', 'magicLink', 'hitCounter').run(variant);

      expect(ended.endpoints).toEqual({ 'POST /links': 'passed', 'GET /links/*/open': outcome });
      expect(ended.status).toBe(status);
    });

    test('a server that keeps rows in memory is restarted unasked', async () => {
      const ended = await application('races', 'sessionCache').run(variant);

      expect(ended).toMatchObject({ status, endpoints: { 'POST /pay': outcome } });
    });
  });

  test('a GET that writes is an endpoint, although the traffic has no other GET', async () => {
    const ended = await application('races', 'magicLink').run(bug);

    expect(ended).toMatchObject({ status: 1, endpoints: { 'GET /links/*/open': 'failed' } });
  });
});
