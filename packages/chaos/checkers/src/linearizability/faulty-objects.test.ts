import { expect, test } from 'vitest';
import type { Checker } from '../checker.ts';
import { counterBounds } from '../delivery/counter-bounds.ts';
import { totalQueue } from '../delivery/total-queue.ts';
import type { History, Json, OperationEvent } from '../history/history.ts';
import { faultyQueue, forgetfulCounter, laggingRegister, splitRegister } from '../testing/faulty-objects.ts';
import { linearizableHistory, type Script } from '../testing/object-histories.ts';
import { type Random, randomOf } from '../testing/random.ts';
import { linearizable } from './linearizable.ts';
import { models } from './models/catalogue.ts';

const of = (model: string): Checker => linearizable({ model: models.get(model)!({}) });

/** The history with more dequeues at the end, until the queue is empty. */
function drained(history: History, script: Script<Json>): History {
  const events = [...history.events] as OperationEvent[];
  const add = (type: OperationEvent['type'], value: Json) =>
    events.push({ index: events.length, process: 1_000_000, type, f: 'dequeue', value, time: events.length });
  for (let answer: Json | undefined = 0; answer !== null;) {
    answer = script.act(null, 'dequeue', null).answer ?? null;
    add('invoke', null);
    add('ok', answer);
  }
  return { events };
}

test.each<[string, Checker, (random: Random, isFaulty: boolean) => Script<Json>]>([
  ['stale reads', of('register'), laggingRegister],
  ['a split brain', of('register'), splitRegister],
  ['lost queue items', of('queue'), (random, isFaulty) => faultyQueue(random, isFaulty ? 'loses' : 'none')],
  ['duplicated queue items', of('queue'), (random, isFaulty) => faultyQueue(random, isFaulty ? 'duplicates' : 'none')],
  ['lost queue items in the end', totalQueue(), (random, isFaulty) => faultyQueue(random, isFaulty ? 'loses' : 'none')],
  [
    'queue items handed out twice',
    totalQueue(),
    (random, isFaulty) => faultyQueue(random, isFaulty ? 'duplicates' : 'none'),
  ],
  ['lost additions', of('counter'), forgetfulCounter],
  ['lost additions, by bounds alone', counterBounds(), forgetfulCounter],
])('%s are found, and nothing is found where there are none', (_, checker, scriptOf) => {
  for (let seed = 0; seed < 20; seed += 1) {
    const made = (isFaulty: boolean): History => {
      const random = randomOf(seed);
      const script = scriptOf(random, isFaulty);
      const history = linearizableHistory(script, { operations: 400, clients: 5 }, random);
      return checker.name === 'total-queue' ? drained(history, script) : history;
    };
    expect(checker.check(made(true)).verdict).toBe('fail');
    expect(checker.check(made(false)).verdict).toBe('pass');
  }
});
