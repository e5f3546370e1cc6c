import { type FirstRequest, type ItemOperation, type Use, useOf } from '@qflow/systems';
import { sendUse } from '../engine/entries/operation.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { entriesOf } from '../sources/operations/entries.ts';

/** Sends each operation once, as a run does before any experiment. */
export async function runTrial(instruments: Instruments): Promise<void> {
  const [{ requester }, { cluster }] = [instruments, instruments.run];
  const { clock } = cluster;
  const firsts: Record<ItemOperation['name'], FirstRequest> = {};
  const words = requester.newWords();
  let last: Use | undefined;
  for (const entry of entriesOf(instruments)) {
    const { operation } = entry;
    const key = words.key(operation.name);
    const [value, sentNs] = [words.value(key, operation.name), clock.nowNs()];
    last = (await requester.send(() => sendUse(instruments, entry, useOf(operation, key, value, last), 'write'))).use;
    const acknowledgedNs = clock.nowNs();
    await requester.send(() => sendUse(instruments, entry, last!, 'read'));
    await clock.sleep(100);
    firsts[operation.name] = { key, value, sentNs, acknowledgedNs, untilNs: clock.nowNs() };
  }
  cluster.client = () => ({ apply: async () => ({ type: 'ok', value: firsts }), close() {} });
}
