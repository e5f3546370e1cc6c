import type { Internal } from '../hooks/wrap.ts';
import { atReset } from '../pause/state.ts';
import { countUse, refill, reportCall } from './registry.ts';

/** A mock of Jest or Vitest. */
interface QueuedMock {
  readonly records: Internal;
  /** The lists of one-shot answers, in the order of their use. */
  queues(): unknown[][];
  name(): string | undefined;
  /** Whether the mock is a spy, apart from its one-shot answers. */
  callsOriginal(): boolean;
}

const RECORDS = ['calls', 'instances', 'contexts', 'invocationCallOrder', 'results', 'settledResults'];

/** Until the reset, each request gets the one-shot answers that are left now. Returns the step before each call. */
export function holdQueued({ records, queues, name, callsOriginal }: QueuedMock): () => void {
  const { calls } = records;
  const lengths = RECORDS.map((key) => records[key]?.length);
  let answers: (readonly [unknown[], unknown[]])[] | undefined;

  function beforeCall() {
    answers ??= queues().map((queue) => [queue, [...queue]]);
    let used = countUse(calls);
    for (const [queue, all] of answers) {
      refill(queue, all.slice(Math.max(used, 0)));
      used -= all.length;
    }
    if (used < 0 || !callsOriginal()) reportCall(name());
  }

  atReset(() => {
    for (const [queue, all] of answers ?? []) refill(queue, all);
    for (const [at, key] of RECORDS.entries()) records[key]?.splice(lengths[at]);
    if ('lastCall' in records) Reflect.set(records, 'lastCall', calls.at(-1));
  });
  return beforeCall;
}

/** For a mock that records a call by `push`, before it takes its one-shot answer. */
export function holdByRecords(mock: QueuedMock): void {
  const [{ calls }, beforeCall] = [mock.records, holdQueued(mock)];
  function push(call: unknown) {
    beforeCall();
    return Array.prototype.push.call(calls, call);
  }
  Object.defineProperty(calls, 'push', { value: push, configurable: true });
  atReset(() => delete calls.push);
}
