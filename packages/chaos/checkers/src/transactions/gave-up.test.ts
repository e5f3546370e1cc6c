import { expect, test } from 'vitest';
import { setFull } from '../delivery/set-full.ts';
import { totalQueue } from '../delivery/total-queue.ts';
import { linearizable } from '../linearizability/linearizable.ts';
import { historyOf } from '../testing/shorthand.ts';
import { bank } from './bank.ts';
import { listAppend } from './list-append.ts';
import { longFork } from './long-fork.ts';
import { rwRegister } from './rw-register.ts';

const did = (f: string, asked: string, answered = asked) => [`1 invoke ${f} ${asked}`, `1 ok ${f} ${answered}`];
const budget = { isMemoryShort: () => true };
const registers = [
  ...did('txn', '[["w","x",1]]'),
  ...did('txn', '[["r","x",null],["r","y",null]]', '[["r","x",1],["r","y",null]]'),
];

test.each([
  ['list-append', listAppend({ budget }), did('txn', '[["append","x",1]]')],
  ['rw-register', rwRegister({ budget }), registers],
  ['long-fork', longFork({ budget }), registers],
  ['bank', bank({ budget, total: 1 }), did('read', '', '{"a":1}')],
  ['set-full', setFull({ budget }), [...did('add', '1'), ...did('read', '', '[1]')]],
  ['total-queue', totalQueue({ budget }), [...did('enqueue', '1'), ...did('dequeue', '', '1')]],
  ['linearizable', linearizable({ budget }), did('write', '1')],
])('%s says that it gave up, so that no run excuses it as a check without evidence', (_, checker, lines) => {
  expect(checker.check(historyOf(...lines))).toMatchObject({ verdict: 'inconclusive', decided: { events: 0 } });
});

test.each([
  [100, { verdict: 'fail' }],
  [300, { verdict: 'inconclusive', decided: { events: 0 } }],
])('a lost update behind %i appends that no read shows is no pass', (blind, expected) => {
  const appends = Array.from({ length: blind }, (_, element) => did('txn', `[["append","x",${element + 3}]]`));
  const updates = [1, 2].map((element) =>
    did('txn', `[["r","x",null],["append","x",${element}]]`, `[["r","x",[]],["append","x",${element}]]`),
  );

  expect(listAppend({ level: 'serializable' }).check(historyOf(...appends.flat(), ...updates.flat()))).toMatchObject(
    expected,
  );
});
