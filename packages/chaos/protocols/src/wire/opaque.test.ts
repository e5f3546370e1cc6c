import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import { play, sides, tlsRecord, zeros } from '../compliance/bytes.ts';

const shape = 'a turn of bytes';
const h2 = (type: number, length: number) => String.fromCharCode(0, 0, length, type) + zeros(5 + length);

describe.each([
  ['a server that greets', ['', '220 ready\r\n'], 'get a\r\n', 'END\r\n'],
  [
    'TLS 1.3',
    [tlsRecord(22, 90), tlsRecord(23, 90), tlsRecord(20, 1) + tlsRecord(23, 69), tlsRecord(23, 99)],
    tlsRecord(23, 69),
    tlsRecord(23, 30),
  ],
  [
    'HTTP/2',
    [`PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${h2(4, 6)}`, h2(4, 0), h2(6, 8), h2(6, 8)],
    h2(1, 9) + h2(0, 5),
    h2(1, 3),
  ],
])('%s', (_, handshake, request, response) => {
  const turns = [...handshake, request, response];

  test('has one call for each turn, however it is split, and none is durable', () => {
    for (let size = 1; size < 100; size++) {
      const call = { shape, outcome: 'ok', isDurable: false };
      expect(play([...turns, request, response], [size]).tap.read()).toMatchObject({ ended: [call, call], open: [] });
    }
  });

  test.each([
    ['hold', 'deliver', 2],
    ['hold', 'lose', 1],
    ['cut', 'deliver', 0],
  ] as const)('after %s and %s, %i parts of the turn have arrived', (action, release, parts) => {
    const { tap, seen } = play(turns, [1_000], { action, shape });
    expect(seen[1]).toBe(sides(handshake)[1]);
    tap.release(release);
    expect(seen).toEqual(sides(turns.slice(0, handshake.length + parts)));
  });

  test('never sends a dropped turn, even when its caller dies', () => {
    const { tapped, seen } = play([...handshake, request], [1_000], { action: 'drop', shape });
    tapped.close();
    expect(seen).toEqual(sides(handshake));
  });

  test('passes any bytes unchanged', async () => {
    const bytes = fc.uint8Array().map((array) => Buffer.from(array).toString('latin1'));
    const actions = fc.constantFrom('hold', 'hold-request', 'error');
    await fc.assert(
      fc.property(fc.array(bytes), fc.integer({ min: 1, max: 20 }), actions, (rest, size, action) => {
        const { tap, seen } = play([...handshake, ...rest], [size], { action, shape });
        tap.release('deliver');
        expect(seen).toEqual(sides([...handshake, ...rest]));
      }),
      { seed: 84, numRuns: seedCount(100, 5_000) },
    );
  });
});
