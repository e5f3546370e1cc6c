// The contract of a decoder, on the bytes of one conversation.
import type { Trap } from '@qflow/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import { decode } from '../decode.ts';
import { CallLog } from '../wire/call-log.ts';
import { Session } from '../wire/session.ts';
import { Tap } from '../wire/tap.ts';

/** Even turns are the caller's, and odd ones the dependency's. The first bytes tell the protocol, and come whole. */
export function play(turns: readonly string[], sizes: readonly number[], trap?: Pick<Trap, 'action' | 'shape'>) {
  const [tap, log, seen] = [new Tap(), new CallLog(), ['', '']];
  let isClosed = false;
  const close = () => {
    isClosed = true;
  };
  const to = (side: number) => (bytes: Buffer) => {
    if (!isClosed) seen[side] += bytes.toString('latin1');
  };
  const wire = { toDependency: to(0), toCaller: to(1), end: close, reset: close };
  const tapped = tap.on({ from: 'a', to: 'b' })(wire);
  const decoder = decode(new Session(wire, log, () => undefined, tapped));
  if (trap) tap.set({ from: ['a'], to: ['b'], occurrence: 1, skipsEmpty: false, ...trap });
  let pieces = 0;
  function feed(turn: string, index: number): void {
    for (let rest = Buffer.from(turn, 'latin1'); rest.length > 0;) {
      const size = log.totals.protocol === null ? rest.length : sizes[pieces++ % sizes.length]!;
      decoder[index % 2 ? 'fromDependency' : 'fromCaller'](rest.subarray(0, size));
      rest = rest.subarray(size);
    }
  }
  turns.forEach(feed);
  return { tap, tapped, log, seen, feed };
}

export const sides = (turns: readonly string[]) =>
  [0, 1].map((side) => turns.filter((_, at) => at % 2 === side).join(''));
export const zeros = (count: number) => '\0'.repeat(count);

interface Conversation {
  readonly turns: readonly string[];
  /** The shapes of its calls. The last two turns are the last call. */
  readonly shapes: readonly string[];
  /** The dependency's response where a trap fails the last call, and a text that the caller gets in its place. */
  readonly failure: readonly [response: string, error: string];
  /** The dependency's responses where a trap holds the last call's commit: those before the release, and those after it. */
  readonly commit?: readonly [string, string];
}

export function bytesCompliance({ turns, shapes, failure, commit }: Conversation): void {
  const splits = fc.array(fc.integer({ min: 1, max: 80 }), { minLength: 1 });
  const seeded = { seed: 71, numRuns: seedCount(100, 5_000) };
  const shape = shapes.at(-1)!;
  const pipelined = [...turns.slice(0, -4), ...sides(turns.slice(-4))];
  /** Pieces of each size split every turn at every position. */
  const everySplit = Array.from(turns.join(''), (_, at) => [at + 1]);

  test('has the same calls, and holds exactly the last response of a pipeline', () => {
    for (const sizes of everySplit) {
      const { tap, seen } = play(pipelined, sizes, { action: 'hold', shape });
      expect(tap.read()).toMatchObject({ ended: shapes.map((shape) => ({ shape, outcome: 'ok' })), open: [] });
      expect(seen).toEqual(sides(turns.slice(0, -1)));
      tap.release('deliver');
      expect(seen).toEqual(sides(turns));
    }
  });

  test('sends no byte of a call that is cut', () => {
    for (const sizes of everySplit)
      expect(play(turns, sizes, { action: 'cut', shape }).seen).toEqual(sides(turns.slice(0, -2)));
  });

  test('sends no byte of a held request until its release', () => {
    for (const sizes of everySplit) {
      const { tap, seen } = play(turns.slice(0, -1), sizes, { action: 'hold-request', shape });
      const { open, trapped } = tap.read();
      expect([seen, open]).toMatchObject([sides(turns.slice(0, -2)), [{ id: trapped, shape }]]);
      tap.release('deliver');
      expect(seen).toEqual(sides(turns.slice(0, -1)));
    }
  });

  test('gives a failed call its error', () => {
    for (const sizes of everySplit) {
      const { tap, seen } = play([...turns.slice(0, -1), failure[0]], sizes, { action: 'error', shape });
      expect(seen[0]).not.toContain(turns.at(-2));
      expect(seen[1]).toContain(failure[1]);
      expect(tap.read().ended.at(-1)).toMatchObject({ shape, outcome: 'error', isDurable: false });
    }
  });

  if (commit) {
    test('hides a held commit from the caller', () => {
      for (const sizes of everySplit) {
        const { tap, seen, feed } = play([...turns.slice(0, -1), commit[0]], sizes, { action: 'hold-commit', shape });
        const { open, trapped } = tap.read();
        expect([seen[1], open]).toMatchObject([sides(turns.slice(0, -1))[1], [{ id: trapped, shape }]]);
        tap.release('deliver');
        feed(commit[1], 1);
        expect([seen[1], tap.read().ended]).toMatchObject([sides(turns)[1], [{ isDurable: true }]]);
      }
    });

    test('reports no success where the dependency ends before a held commit', () => {
      const { tapped, seen } = play([...turns.slice(0, -1), commit[0]], [1], { action: 'hold-commit', shape });
      expect([tapped.holdsEnd(true), seen[1]]).toEqual([false, sides(turns.slice(0, -1))[1]]);
    });
  }

  test('passes unchanged where it is malformed', async () => {
    const bytes = fc.uint8Array().map((array) => Buffer.from(array).toString('latin1'));
    const edits = fc.array(
      fc.tuple(
        fc.nat(turns.length - 1),
        fc.nat(70),
        fc.boolean(),
        fc.oneof(bytes, fc.string(), fc.constantFrom(...turns)),
      ),
    );
    const traps = fc.constantFrom(
      undefined,
      { action: 'hold', shape } as const,
      { action: 'error', shape: 'none' } as const,
    );
    await fc.assert(
      fc.property(splits, edits, traps, (sizes, all, trap) => {
        const damaged = [...turns];
        for (const [turn, at, replaces, text] of all)
          damaged[turn] = damaged[turn]!.slice(0, at) + text + damaged[turn]!.slice(replaces ? at + text.length : at);
        const { tap, seen } = play(damaged, sizes, trap);
        if (trap) tap.release('deliver');
        expect(seen).toEqual(sides(damaged));
      }),
      seeded,
    );
  });
}

export const tlsRecord = (type: number, length: number) => String.fromCharCode(type, 3, 3, 0, length) + zeros(length);

export function tlsCompliance(handshake: readonly string[]): void {
  test('passes under TLS, where each turn after the handshake is a call', () => {
    const turns = [...handshake, tlsRecord(23, 30), tlsRecord(23, 40)];
    const { tap, log, seen } = play(turns, [100], { action: 'cut', shape: 'connect' });
    expect([seen, log.totals.protocol, tap.read()]).toMatchObject([
      sides(turns),
      'tls',
      { ended: [{ protocol: 'tls' }], open: [] },
    ]);
  });
}
