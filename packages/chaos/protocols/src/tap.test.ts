import type { Trap } from '@qflow/core';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { seedCount } from '../../../../tests/support/seeds.ts';
import { decode } from './decode.ts';
import { encode } from './mysql/packets.ts';
import { CallLog } from './wire/call-log.ts';
import { MAX_CALLS } from './wire/recorder.ts';
import { Session } from './wire/session.ts';
import { Tap } from './wire/tap.ts';

/** Even turns are the caller's, and odd ones the dependency's. The first bytes tell the protocol, and come whole. */
function play(turns: readonly string[], sizes: readonly number[], trap?: Pick<Trap, 'action' | 'shape'>) {
  const [tap, log, seen] = [new Tap(), new CallLog(), ['', '']];
  let isClosed = false;
  const close = () => {
    isClosed = true;
  };
  const to = (side: number) => (bytes: Buffer) => {
    if (!isClosed) seen[side] += bytes.toString('latin1');
  };
  const wire = { toDependency: to(0), toCaller: to(1), end: close, reset: close };
  const decoder = decode(new Session(wire, log, () => undefined, tap.on({ from: 'a', to: 'b' })(wire)));
  if (trap) tap.set({ from: ['a'], to: ['b'], occurrence: 1, skipsEmpty: false, ...trap });
  let pieces = 0;
  for (const [index, turn] of turns.entries()) {
    for (let rest = Buffer.from(turn, 'latin1'); rest.length > 0; ) {
      const size = log.totals.protocol === null ? rest.length : sizes[pieces++ % sizes.length]!;
      decoder[index % 2 ? 'fromDependency' : 'fromCaller'](rest.subarray(0, size));
      rest = rest.subarray(size);
    }
  }
  return { tap, log, seen };
}

const sides = (turns: readonly string[]) => [0, 1].map((side) => turns.filter((_, at) => at % 2 === side).join(''));
const zeros = (count: number) => '\0'.repeat(count);
const pg = (...all: string[]) =>
  all.map((one) => `${one[0]}\0\0\0${String.fromCharCode(one.length + 3)}${one.slice(1)}`).join('');
const my = (first: number, ...all: string[]) =>
  all.map((one, at) => encode(one, first + at).toString('latin1')).join('');
const resp = (line: string) =>
  `*${line.split(' ').length}\r\n${line.replace(/(\S+) ?/g, (_, word) => `$${word.length}\r\n${word}\r\n`)}`;

const greeting = my(0, `\n8.4\0${zeros(13)}\xff\xff\0\0\0\xff\xff`);
const [ok, eof] = ['\0\x01\0\x02\0\0\0', '\xfe\0\0\x02\0\0\0'];
/** With DEPRECATE_EOF and query attributes. */
const login = ['', greeting, my(1, '\0\x02\0\x09'), my(2, '\x01\x03', ok)];
const executeLast = `\x17\xff\xff\xff\xff${zeros(5)}`;

const conversations = {
  postgres: {
    turns: [
      '\0\0\0\x09\0\x03\0\0\0',
      pg('R\0\0\0\0', 'ZI'),
      pg('Ps\0copy t from stdin\0\0\0', 'DSs\0', 'H'),
      pg('1', 'n'),
      pg('B\0s\0', `E${zeros(5)}`, 'S'),
      pg('2', 'G'),
      pg('drow', 'c', 'S'),
      pg('CCOPY 1\0', 'ZI', 'Anews'),
      pg('P\0delete from t\0\0\0', 'B\0\0', `E${zeros(5)}`, 'S'),
      pg('1', '2', 'CDELETE 1\0', 'ZI'),
    ],
    shapes: ['connect', 'copy t from stdin', 'delete from t'],
  },
  mysql: {
    turns: [
      ...login,
      my(0, '\x16select a from t') + my(0, executeLast) + my(0, '\x19\x01\0\0\0'),
      my(1, `\0\x01\0\0\0\x01${zeros(6)}`, 'column') + my(1, '\x01\0', '\0\0row', eof),
      my(0, '\x03\x01\x01\0\x01\xfe\0\x02id\x03abcdelete from t'),
      my(1, '\xff\xff\xffprogress', ok),
    ],
    shapes: ['connect', 'prepare', 'select a from t', 'delete from t'],
  },
  redis: {
    turns: [resp('multi') + resp('set a 1'), '+OK\r\n>1\r\n+push\r\n+QUEUED\r\n', resp('exec'), '*1\r\n+OK\r\n'],
    shapes: ['MULTI', 'SET a', 'EXEC [SET a]'],
  },
  http: {
    turns: [
      'GET /a/1 HTTP/1.1\r\n\r\n',
      'HTTP/1.1 204 No Content\r\n\r\n',
      'POST /b HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}',
      'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n',
    ],
    shapes: ['GET /a/#', 'POST /b'],
  },
};

describe.each(Object.entries(conversations))('%s, however it is split', (_, { turns, shapes }) => {
  const splits = fc.array(fc.integer({ min: 1, max: 80 }), { minLength: 1 });
  const seeded = { seed: 71, numRuns: seedCount(100, 5_000) };
  const shape = shapes.at(-1)!;

  test('has the same calls, and holds exactly the last response of a pipeline', () => {
    const pipelined = [...turns.slice(0, -4), ...sides(turns.slice(-4))];
    fc.assert(
      fc.property(splits, (sizes) => {
        const { tap, seen } = play(pipelined, sizes, { action: 'hold', shape });
        expect(tap.read()).toMatchObject({ ended: shapes.map((shape) => ({ shape, outcome: 'ok' })), open: [] });
        expect(seen).toEqual(sides(turns.slice(0, -1)));
        tap.release('deliver');
        expect(seen).toEqual(sides(turns));
      }),
      seeded,
    );
  });

  test('sends no byte of a call that is cut', () => {
    fc.assert(
      fc.property(splits, (sizes) => {
        expect(play(turns, sizes, { action: 'cut', shape }).seen).toEqual(sides(turns.slice(0, -2)));
      }),
      seeded,
    );
  });

  test('passes unchanged where it is malformed', () => {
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
    fc.assert(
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
});

test.each([
  ['PostgreSQL', ['\0\0\0\x08\x04\xd2\x16\x2f', 'S', '\x16\x03', '\x16\x03']],
  ['MySQL', ['', greeting, `${my(1, '\0\x0a\0\0')}\x16\x03`, '\x16\x03']],
])('%s under TLS passes, and gives no calls', (_, turns) => {
  const { tap, log, seen } = play(turns, [100], { action: 'cut', shape: 'connect' });
  expect([seen, log.totals.protocol, tap.read()]).toMatchObject([sides(turns), 'tls', { ended: [], open: [] }]);
});

test('MySQL gets the types of a failed execution with the next one', () => {
  const execute = (binding: string) => my(0, `${executeLast}\x01\0${binding}\x07`);
  const prepare = [my(0, '\x16call p(?)'), my(1, `\0\x01${zeros(5)}\x01${zeros(4)}`, 'parameter')];
  const typed = execute('\x01\x01\0\0');
  const { seen } = play([...login, ...prepare, typed, my(1, ok), execute('\0')], [3], {
    action: 'error',
    shape: 'call p (?)',
  });
  expect(seen[0]).toContain(`rollback${typed}`);
});

test('a reading says when calls are missing from it', () => {
  const { tap } = play(
    [resp('ping'), '+PONG\r\n'].map((text) => text.repeat(MAX_CALLS + 1)),
    [65_536],
  );
  const { ended, hasGaps } = tap.read();
  expect([ended.length, hasGaps, tap.read().hasGaps]).toEqual([MAX_CALLS, true, false]);
});
