import type { DataCopy } from '@qflow/core';
import { openSession } from '@qflow/systems';
import type { Origin } from '../../instruments/harness/entry.ts';
import { type Instruments, openStores } from '../../instruments/harness/instruments.ts';
import { firstStartOf, processesOf } from '../../instruments/settings.ts';
import { WAITS } from '../../instruments/trace/waits.ts';

/** Undefined where the run can replace all data and processes. */
export function whyNoDeployments({ application, run }: Instruments): string | undefined {
  const external = application.services.find((service) => service.external && !service.isStandIn);
  if (external !== undefined) return `the run has not started ${external.name}`;
  return run.cluster.firstStart === undefined ? 'this environment cannot make one' : undefined;
}

/** @param copy takes the place of empty data */
export async function deployAnew(instruments: Instruments, copy?: DataCopy): Promise<void> {
  const { run, application, stores, processes, waits } = instruments;
  const firstStart = firstStartOf(run.cluster);
  await stores.close();
  await waits.during('start', async () => {
    await firstStart.reset(copy);
    for (let command = 0; command < firstStart.commands; command++) await firstStart.run(command, run.signal);
    run.heartbeat?.();
    for (const node of application.hosting.tests ? processes.workers : processes.own)
      await processesOf(run.cluster).start(node);
  });
  await openStores(instruments);
}

/** Makes a fresh deployment before each state of another origin. */
export const deploymentOrigin = (instruments: Instruments, inner: Origin): Origin => ({
  ...inner,
  isFresh: true,
  async restore(entries) {
    await deployAnew(instruments);
    await instruments.recorder.rest(WAITS.silence.afterStartMs);
    await openSession(instruments.run.cluster);
    return inner.restore(entries);
  },
});
