import { eventuallyConsistent } from '@qflow/checkers';
import type { Workload } from '../workloads/workload.ts';
import type { Experiment } from './experiment.ts';

/** About so many registers are written in a run; every node reads them all in the end. */
const REGISTERS = 40;
const LEAST_REQUESTS_PER_REGISTER = 8;

/** The experiment for a system that allows stale reads: it must lose nothing, invent nothing, and converge. */
export function asEventual(experiment: Experiment, windowMs: number): Experiment {
  const { checks, workload, baselineMs, leftOut = [] } = experiment;
  if (workload.converges === true) return experiment;
  // An application's workload polls for its own items.
  if (workload.settle !== undefined)
    return workload.burst === undefined ? experiment : { ...experiment, workload: readAtDeadline(workload) };
  const strict = checks.filter(({ promise }) => promise === 'consistency');
  const hasRegisters = workload.name === 'register';
  const requests = ((baselineMs + windowMs) / 1_000) * workload.ratePerSecond;
  const perRegister = Math.max(LEAST_REQUESTS_PER_REGISTER, Math.ceil(requests / REGISTERS));
  return {
    ...experiment,
    workload: hasRegisters ? onSuccessiveKeys(workload, perRegister) : workload,
    checks: [...checks.filter((check) => !strict.includes(check)), eventuallyConsistent()],
    leftOut: [...leftOut, ...strict.map(({ name }) => ({ what: name, why: 'promises.consistency is eventual' }))],
  };
}

/**
 * Where reads may be stale, only a final read can show a loss, and a later write to the same register would hide it.
 * So clients contend for one register at a time, and then leave it alone.
 */
function onSuccessiveKeys({ readInstead: _, ...workload }: Workload, perRegister: number): Workload {
  const keys = new Set<string>();
  return {
    ...workload,
    begin(random) {
      const operationOf = workload.begin(random);
      return (sequence) => {
        const key = `k${1 + Math.floor(sequence / perRegister)}`;
        keys.add(key);
        return { ...operationOf(sequence), key };
      };
    },
    finalReads: () => [...workload.finalReads(), ...[...keys].map((key) => ({ f: 'read', key, value: null }))],
  };
}

/** The final reads of a queue cannot be rehearsed, so the system gets all of its promised time first. */
const readAtDeadline = (workload: Workload): Workload => ({
  ...workload,
  async settle(run, deadlineNs) {
    const { clock } = run.cluster;
    await clock.sleep(Math.max(0, deadlineNs - clock.nowNs()) / 1e6, run.signal);
    await workload.settle?.(run, deadlineNs);
  },
});
