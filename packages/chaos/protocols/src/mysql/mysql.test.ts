import { expect, test } from 'vitest';
import { bytesCompliance, play, tlsCompliance, tlsRecord, zeros } from '../compliance/bytes.ts';
import { encode } from './packets.ts';

const my = (first: number, ...all: string[]) =>
  all.map((one, at) => encode(one, first + at).toString('latin1')).join('');
const greeting = my(0, `\n8.4\0${zeros(13)}\xff\xff\0\0\0\xff\xff`);
const [ok, eof] = ['\0\x01\0\x02\0\0\0', '\xfe\0\0\x02\0\0\0'];
/** With DEPRECATE_EOF and query attributes. */
const login = ['', greeting, my(1, '\0\x02\0\x09'), my(2, '\x01\x03', ok)];
const executeLast = `\x17\xff\xff\xff\xff${zeros(5)}`;
const inTransaction = ok.replace('\x02', '\x03');

bytesCompliance({
  turns: [
    ...login,
    my(0, '\x16select a from t') + my(0, executeLast) + my(0, '\x19\x01\0\0\0'),
    my(1, `\0\x01\0\0\0\x01${zeros(6)}`, 'column') + my(1, '\x01\0', '\0\0row', eof),
    my(0, '\x03\x01\x01\0\x01\xfe\0\x02id\x03abcdelete from t'),
    my(1, '\xff\xff\xffprogress', ok),
  ],
  shapes: ['connect', 'prepare', 'select a from t', 'delete from t'],
  failure: [my(1, ok), 'Deadlock'],
  commit: [my(1, inTransaction) + my(1, '\xff\xff\xffprogress', inTransaction), my(1, ok)],
});

tlsCompliance(['', greeting, `${my(1, '\0\x0a\0\0')}${tlsRecord(22, 9)}`, tlsRecord(22, 9)]);

test('the error of a held commit replaces the response', () => {
  const conflict = my(1, '\xff\xbd\x04#40001conflict');
  const turns = [...login, my(0, '\x03\0\x01delete from t'), my(1, inTransaction).repeat(2)];
  const { tap, seen, feed } = play(turns, [3], { action: 'hold-commit', shape: 'delete from t' });
  tap.release('deliver');
  feed(conflict, 1);
  expect(seen[1]).toBe(greeting + login[3] + conflict);
  expect(tap.read().ended.at(-1)).toMatchObject({ outcome: 'error', isDurable: false, isInTransaction: false });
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
