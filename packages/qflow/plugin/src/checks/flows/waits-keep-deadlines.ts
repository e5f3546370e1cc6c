import {
  type Checker,
  FINAL_READS,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  isPhase,
  type NodeEvent,
  operations,
  pass,
} from '@qflow/checkers';
import type { ContractTest, Fields } from '../../workloads/contracts/contract.ts';
import { deadlineMs } from '../../workloads/contracts/flows.ts';
import { field } from '../field.ts';

/** Clocks may be a twentieth slow. */
const DRIFT = 1.06;
/** A node stores the start of a wait, and acts on its end, within this time. */
const spareNs = 1e9;
/** After these faults a node may have to count anew, or run no steps. */
const excusing = /^(disks|seats|clocks?|byzantine)\./;

/**
 * Reads tests of the contract `deadline`, fault events, and node events `execution-started` and `attested`. It judges waits whose start
 * a quorum had time to store, and which time out in the idle time before the final reads. Only simulated runs have that time.
 */
export function waitsKeepDeadlines(): Checker {
  return {
    name: 'waits-keep-deadlines',
    meaning: 'A wait for an event times out at its deadline, however often the nodes restart meanwhile.',
    category: 'liveness',

    check(history) {
      const all = operations(history);
      const reports = history.events.filter(isNodeEvent);
      const nodes = new Set(reports.map(({ node }) => node));
      const idleNs = history.events.find((one) => isPhase(one) && one.phase === FINAL_READS)?.time ?? Infinity;
      const readNs = all.find(({ phase }) => phase === FINAL_READS)?.invocation.time ?? 0;
      let judged = 0;
      for (const { f, outcome, value, result } of all) {
        if (f !== 'contract' || outcome !== 'ok' || (value as ContractTest).contract !== 'deadline') continue;
        const execution = (result as readonly (Fields | null)[])[1]?.execution ?? null;
        const own = reports.filter((report) => field(report, 'execution') === execution);
        const starts = [...nodes]
          .flatMap((node) => own.find((one) => one.node === node && one.event === 'execution-started') ?? [])
          .filter((start) => isStored(start, history));
        const timedOut = own.find(({ event }) => event === 'attested');
        // f + 1 nodes act at once, so one of any n − f does.
        if (starts.length * 3 <= nodes.size * 2 || timedOut === undefined || timedOut.time > readNs) continue;
        const lastNs = Math.max(...starts.map(({ time }) => time));
        judged += 1;
        if (timedOut.time <= Math.max(idleNs, lastNs + deadlineMs * DRIFT * 1e6) + spareNs) continue;
        const restarts = reports.filter(
          ({ event, time }) => event === 'started' && time > lastNs && time < timedOut.time,
        );
        const after = (timeNs: number): string => `${Math.round((timeNs - lastNs) / 1e6)} ms`;
        const meanwhile = restarts.map(({ node, time }) => `${node} after ${after(time)}`).join(', ') || 'none';
        const why = `a wait of ${deadlineMs} ms in execution ${execution} timed out after ${after(timedOut.time)}; restarts: ${meanwhile}`;
        return fail(why, [{ ...starts[0]! }, { ...timedOut }]);
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive('no wait began at a quorum and timed out later');
    },
  };
}

const isStored = (start: NodeEvent, { events }: History): boolean =>
  !events.some((event) => {
    const isNear = Math.abs(event.time - start.time) < spareNs;
    if (isNodeEvent(event))
      return event.node === start.node && (!event.honest || (isNear && event.event === 'armed-stop'));
    if (!isFaultEvent(event) || ((event.value as Fields | null)?.node ?? start.node) !== start.node) return false;
    return excusing.test(event.f) || (isNear && event.f.startsWith('processes.'));
  });
