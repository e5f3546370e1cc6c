import fc from 'fast-check';
import { expect, test } from 'vitest';
import { RefusedByRedis, repliesIn } from './replies.ts';

const read = (text: string, count = 1) => repliesIn(Buffer.from(text), count);

test('reads every kind of reply', () => {
  expect(read('+OK\r\n:7\r\n$3\r\nabc\r\n$-1\r\n*2\r\n$1\r\na\r\n*0\r\n', 5)).toEqual([
    'OK',
    7,
    'abc',
    null,
    ['a', []],
  ]);
  expect(read("-READONLY You can't\r\n")).toEqual([new RefusedByRedis("READONLY You can't")]);
  expect(() => read('HTTP/1.1 400 Bad Request\r\n')).toThrow('no reply of Redis begins with "HTTP/1.1 400');
});

test('waits until all is there, wherever a packet ends', () => {
  const whole = '*2\r\n$4\r\n\r\nab\r\n:1\r\n+done\r\n';

  fc.assert(fc.property(fc.nat({ max: whole.length - 1 }), (length) => read(whole.slice(0, length), 2) === undefined));
  expect(read(whole, 2)).toEqual([['\r\nab', 1], 'done']);
});
