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

/** Each key has its type, and after a space its first member. */
const queueKeysIn = (keys: Record<string, string>): readonly string[] => {
  const all = Object.entries(keys).map(
    ([key, text]) => [key, { type: text.split(' ')[0]!, content: text.split(' ').slice(1) }] as const,
  );
  return Object.keys(keys).filter(queueKeysAmong(new Map(all)));
};
const ofLaravel = '{"uuid":"1","displayName":"Mail","job":"Mail@send"}';

test.each<Record<string, string>>([
  { 'bull:mail:wait': 'list', 'rq:job:1': 'hash', 'bq:mail:waiting': 'list' },
  { 'shop:mail:meta': 'hash', 'shop:mail:id': 'string', 'shop:mail:events': 'stream', 'shop:mail:7': 'hash' },
  { '_kombu.binding.mail': 'set', mail: 'list', unacked_index: 'zset', 'celery-task-meta-1': 'string' },
  { queues: 'set default', 'queue:default': `list {"jid":"${'a'.repeat(24)}"}`, 'stat:failed': 'string' },
  { processes: 'set web:7:0123456789ab', 'web:7:0123456789ab': 'hash', 'stat:processed': 'string' },
  {
    'queues:mail': `list ${ofLaravel}`,
    'queues:mail:notify': 'list 1',
    'shop_database_queues:mail:reserved': `zset ${ofLaravel}`,
  },
])('the keys %j are of queue libraries, and similar ones are not', (keys) => {
  const similar = ['bulletins:1', 'bull:1', 'queue_length', 'stat:views', 'celery:stock', 'rqs:open', 'shop:cart:7'];
  expect(queueKeysIn({ ...keys, ...Object.fromEntries(similar.map((key) => [key, 'list'])) })).toEqual(
    Object.keys(keys),
  );
});

test('a plain name without its library belongs to the application', () => {
  const own = {
    queues: 'set tickets',
    'queue:tickets': 'list 7',
    'queues:checkout': 'list {"cart":7}',
    'bq:sales:2030': 'string',
  };
  expect(queueKeysIn({ ...own, schedule: 'zset 7', celery: 'string', 'stat:processed': 'string' })).toEqual([]);
});
