import { traitsOf } from '@qflow/protocols';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { WAITS } from '../../instruments/trace/waits.ts';

/**
 * Notes the consumers that acknowledge their messages. The function that it returns waits until they are back after a fault, and
 * have worked off the messages that came again. The state would otherwise look right just before it is doubled.
 */
export function watchConsumers({ recorder, requester, processes }: Instruments): () => Promise<void> {
  const consumers = () =>
    recorder.reading.open.filter(
      ({ protocol, isBlocking, writes }) => traitsOf(protocol).isBroker && isBlocking && writes.length === 0,
    );
  const before = consumers();
  const { unacknowledged = 0 } = recorder.reading;
  let awayAtMs = 0;
  async function areDone(): Promise<boolean> {
    await processes.revive();
    const areBack = before.every(({ shape }) => consumers().some((one) => one.shape === shape));
    if (!areBack || (recorder.reading.unacknowledged ?? 0) > unacknowledged) awayAtMs = recorder.nowMs;
    return recorder.nowMs - awayAtMs >= WAITS.consumer.ms;
  }
  return async () => {
    awayAtMs = recorder.nowMs;
    if (before.length > 0)
      await recorder.until('consumer', areDone, requester.withinMs, 'the consumers to come back, and to ack');
  };
}
