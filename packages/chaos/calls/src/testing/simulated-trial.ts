import { type FirstRequest, type ItemOperation, type Use, useOf } from '@qflow/systems';
import type { Harness } from '../harness/harness.ts';

/** Sends each operation once, as a run does before any experiment. */
export async function runTrial({ application, requester, run: { cluster } }: Harness): Promise<void> {
  const { clock } = cluster;
  const firsts: Record<ItemOperation['name'], FirstRequest> = {};
  const words = requester.newWords();
  let last: Use | undefined;
  for (const operation of application.operations) {
    const key = words.key(operation.name);
    const [value, sentNs] = [words.value(key, operation.name), clock.nowNs()];
    last = (await requester.send(useOf(operation, key, value, last))).use;
    const acknowledgedNs = clock.nowNs();
    await requester.send(last, 'read');
    await clock.sleep(100);
    firsts[operation.name] = { key, value, sentNs, acknowledgedNs, untilNs: clock.nowNs() };
  }
  cluster.client = () => ({ apply: async () => ({ type: 'ok', value: firsts }), close() {} });
}
