import { expect, test } from 'vitest';
import type { Call } from '../trace/call.ts';
import { unconsumedIn } from './unconsumed.ts';

function callOf(shape: string): Call {
  const [verb, ...touches] = shape.split(' ');
  const write = { kind: 'write', writes: touches, isRemoval: verb === 'purge' };
  const own = verb === 'deliver' ? { kind: 'read', isPoll: true, isOfJob: true } : write;
  return { protocol: 'amqp', shape, touches, ...own } as unknown as Call;
}

test.each([
  [['publish mails'], [], ['publish mails']],
  [['publish mails'], ['mails'], []],
  [['purge mails'], [], []],
  [['publish events/paid', 'deliver jobs'], [], []],
  [['publish jobs', 'publish mails', 'deliver jobs'], [], ['publish mails']],
])('of %j with %j ignored, no consumer gets %j', (shapes, ignore, expected) => {
  expect(unconsumedIn([shapes.map(callOf)], ignore).map(({ shape }) => shape)).toEqual(expected);
});
