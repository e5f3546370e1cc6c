import { counted, type RunConfiguration } from '@qflow/core';

/** What a configuration consists of, in a few words. */
export function describeSize({ timeline, nodes, clients, harmMs, conditions, workload }: RunConfiguration): string {
  const rate = workload?.options.ratePerSecond;
  return [
    counted(timeline.length, 'fault'),
    counted(nodes, 'node'),
    counted(clients, 'client'),
    `${harmMs} ms of faults`,
    worldOf(conditions),
    ...(typeof rate === 'number' ? [`${rate} operations/s`] : []),
  ].join(', ');
}

/** What of its world is not as usual. */
function worldOf(conditions: RunConfiguration['conditions']): string {
  const { link = null, limits, machines = [], disks = [], clocks = [] } = conditions ?? {};
  const own = Object.entries({
    links: link !== null || (limits?.linkQueueBytes ?? null) !== null,
    machines: machines.length > 0,
    disks: disks.length > 0,
    clocks: clocks.length > 0,
  }).filter(([, isOwn]) => isOwn);
  return own.length === 0 ? 'the usual conditions' : `${own.map(([name]) => name).join(', ')} of its own`;
}
