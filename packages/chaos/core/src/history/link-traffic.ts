import { type History, isNodeEvent } from '@qflow/checkers';
import { chunk } from 'es-toolkit/array';
import { bounded } from '../cluster/bounded.ts';
import type { Call, CallTraffic } from '../cluster/calls.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { HistoryRecorder } from '../cluster/recorder.ts';

export type RecordedLink = CallTraffic & { readonly calls: readonly Call[] };

const READ_WITHIN_MS = 10_000;
/** Keeps the lines of a history short. */
const CALLS_PER_EVENT = 200;

/** Records each link to a dependency as events of its caller: totals in `link-traffic`, calls in `link-calls`. Never throws. */
export async function recordLinkTraffic({ links, clock }: Cluster, history: HistoryRecorder): Promise<void> {
  const control = links?.calls;
  if (control === undefined) return;
  const recorded = await bounded(clock, READ_WITHIN_MS, 'reading the links', async () => {
    const traffic = await control.traffic();
    return Promise.all(traffic.map(async (link) => ({ ...link, calls: await control.log(link.from, link.to) })));
  }).catch(() => []);

  for (const { from, calls, ...totals } of recorded) {
    const common = { node: from, honest: true, time: clock.nowNs() };
    history.nodeEvent({ ...common, event: 'link-traffic', value: totals });
    for (const some of chunk(calls, CALLS_PER_EVENT))
      history.nodeEvent({ ...common, event: 'link-calls', value: { to: totals.to, calls: some } });
  }
}

export function recordedLinks(history: History): readonly RecordedLink[] {
  const events = history.events.filter(isNodeEvent);
  const valuesOf = (name: string) =>
    events.filter(({ event }) => event === name).map(({ node, value }) => ({ ...(value as RecordedLink), from: node }));
  const batches = valuesOf('link-calls');
  return valuesOf('link-traffic').map((link) => ({
    ...link,
    calls: batches.filter(({ from, to }) => from === link.from && to === link.to).flatMap(({ calls }) => calls),
  }));
}
