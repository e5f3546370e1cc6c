import { expect, test } from 'vitest';
import { bytesCompliance, play } from '../compliance/bytes.ts';
import { MAX_CALLS } from '../wire/recorder.ts';
import { queueKeysAmong } from './queue-keys.ts';

const resp = (line: string) =>
  `*${line.split(' ').length}\r\n${line.replace(/(\S+) ?/g, (_, word) => `$${word.length}\r\n${word}\r\n`)}`;

bytesCompliance({
  turns: [resp('multi') + resp('set a 1'), '+OK\r\n>1\r\n+push\r\n+QUEUED\r\n', resp('exec'), '*1\r\n+OK\r\n'],
  shapes: ['MULTI', 'SET a', 'EXEC [SET a]'],
  failure: ['+OK\r\n', 'EXECABORT'],
});

test('a reading says when calls are missing from it', () => {
  const { tap } = play(
    [resp('ping'), '+PONG\r\n'].map((text) => text.repeat(MAX_CALLS + 1)),
    [65_536],
  );
  const { ended, hasGaps } = tap.read();
  expect([ended.length, hasGaps, tap.read().hasGaps]).toEqual([MAX_CALLS, true, false]);
});

test.each<Record<string, string>>([
  { 'bull:mail:wait': 'list', 'rq:job:1': 'hash', 'laravel_database_queues:default:reserved': 'zset' },
  { 'shop:mail:meta': 'hash', 'shop:mail:id': 'string', 'shop:mail:events': 'stream', 'shop:mail:7': 'hash' },
  { '_kombu.binding.mail': 'set', mail: 'list', unacked_index: 'zset', 'celery-task-meta-1': 'string' },
  { queues: 'set', 'queue:default': 'list', schedule: 'zset', 'stat:failed': 'string' },
])('the keys %j are of queue libraries, and similar ones are not', (types) => {
  const similar = ['bulletins:1', 'bull:1', 'queue_length', 'stat:views', 'celery:stock', 'rqs:open', 'shop:cart:7'];
  const keys = Object.keys(types);
  expect([...keys, ...similar].filter(queueKeysAmong(new Map(Object.entries(types))))).toEqual(keys);
});

test('a plain name without its library belongs to the application', () => {
  expect(['queue:tickets', 'schedule', 'celery'].filter(queueKeysAmong(new Map()))).toEqual([]);
});
