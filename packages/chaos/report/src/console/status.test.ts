import { expect, test } from 'vitest';
import { idle, next, statusLine } from './status.ts';

const started = { ...idle, id: 'races/tests', position: 1, of: 1 };
const status = next(started, { kind: 'case', id: 'races/tests', name: 'POST /a', position: 3, of: 12, leftMs: 9_500 });

test('a terminal gets a bar of the paths, and a log gets the name of the experiment unless it is brief', () => {
  expect([
    statusLine(status, 80, { drawsBar: true }),
    statusLine(status, 80),
    statusLine(status, 80, { isBrief: true }),
  ]).toEqual([
    '████░░░░░░░░░░░░ · 3 of 12 paths · 10 s left · POST /a',
    '[1/1] races/tests · 3 of 12 paths · 10 s left · POST /a',
    'Testing · 3 of 12 paths · 10 s left · POST /a',
  ]);
});
