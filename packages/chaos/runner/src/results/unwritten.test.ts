import { expect, test } from 'vitest';
import { Unwritten } from './run-directory.ts';
import { unwritten } from './unwritten.ts';

test('a run whose results are lost ends with its own code, and with 3 in place of 0', () => {
  let said = '';
  const io = {
    error: (text: string) => {
      said += text;
    },
  };
  const lost = new Unwritten('out/result.json', new Error('ENOSPC: no space left on device, write'));

  expect([0, 1, 4, 5, 143].map((code) => unwritten(lost, code, io))).toEqual([3, 1, 4, 5, 143]);
  expect(said.split('\n')[0]).toBe(
    'qflow-chaos: out/result.json cannot be written: ENOSPC: no space left on device, write',
  );
  expect(() => unwritten(new TypeError('a bug'), 0, io)).toThrow('a bug');
});
