import { messageOf } from '../cluster/bounded.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Experiment } from '../experiment/experiment.ts';
import type { Probe, StopCondition } from '../experiment/stop-condition.ts';
import type { Tally } from '../workloads/tally.ts';
import type { HostWatch } from './host-watch.ts';

/** What conditions are judged by. Times in milliseconds of the run's clock. */
export interface Circumstances {
  readonly cluster: Cluster;
  readonly experiment: Pick<Experiment, 'beyondTolerance'>;
  readonly tally: Tally;
  readonly host: HostWatch;
  readonly harmMs: number;
  /** By the names that conditions call them. */
  readonly probes?: Readonly<Record<string, Probe>>;
  readonly startMs: number;
  readonly nowMs: number;
}

/** What is violated now, in words, or null. @throws what keeps it from being judged */
export async function violationOf(condition: StopCondition, now: Circumstances): Promise<string | null> {
  switch (condition.stop) {
    case 'availability-below': {
      const share = now.tally.share(windowStart(condition, now), now.nowMs);
      if (share === null || share >= condition.floor) return null;
      return `${percent(share)} of the operations were served, the floor is ${condition.floor}, for ${condition.forMs} ms`;
    }
    case 'error-rate-above': {
      const { served, unserved } = now.tally.endedIn(windowStart(condition, now), now.nowMs);
      const ended = served + unserved;
      if (ended === 0 || unserved / ended <= condition.ceiling) return null;
      return `${percent(unserved / ended)} of ${ended} operations that ended were not served, the ceiling is ${condition.ceiling}, for ${condition.forMs} ms`;
    }
    case 'latency-above': {
      const { quantile = 0.99, ms, forMs } = condition;
      const latencyMs = now.tally.latencyMs(quantile, windowStart(condition, now), now.nowMs);
      if (latencyMs === null || latencyMs <= ms) return null;
      return `${percent(quantile)} of the served operations took up to ${Math.round(latencyMs)} ms, allowed are ${ms}, for ${forMs} ms`;
    }
    case 'quorum-lost':
      return quorumLost(now);
    case 'host-starved': {
      const starvedMs = await now.host.read();
      if (starvedMs <= condition.overMs) return null;
      return `this machine did not run the framework for ${Math.round(starvedMs)} ms, allowed are ${condition.overMs}`;
    }
    case 'host-reserve': {
      await now.host.read();
      const { freeMemoryBytes, freeDiskBytes } = now.host.latest ?? {};
      return (
        reserveTouched('memory', freeMemoryBytes, condition.memoryBytes) ??
        reserveTouched('disk', freeDiskBytes, condition.diskBytes)
      );
    }
    case 'probe':
      return probeViolation(condition, now.probes?.[condition.probe]);
    case 'uncared':
      return now.cluster.uncared?.() ?? null;
    case 'deadline': {
      const limitMs = condition.windows * now.harmMs;
      if (now.nowMs - now.startMs <= limitMs) return null;
      return `the faults have lasted ${Math.round(now.nowMs - now.startMs)} ms, allowed are ${Math.round(limitMs)} (${condition.windows} windows)`;
    }
  }
}

/** A probe found the system unhealthy. That is a reading, whereas any other error of a probe is missing data. */
export class Unhealthy extends Error {
  override readonly name = 'Unhealthy';
}

async function probeViolation(
  { probe: name, above, below }: Extract<StopCondition, { stop: 'probe' }>,
  probe: Probe | undefined,
): Promise<string | null> {
  if (probe === undefined) throw new Error(`there is no probe "${name}"`);
  let value: number;
  try {
    value = await probe();
  } catch (thrown) {
    if (thrown instanceof Unhealthy) return `the probe "${name}" failed: ${thrown.message}`;
    throw new Error(`${messageOf(thrown)} (no data from the probe "${name}")`);
  }
  if (!Number.isFinite(value)) throw new Error(`the probe "${name}" said ${value}, which is no number`);
  if (above !== undefined && value > above) return `the probe "${name}" says ${value}, allowed are at most ${above}`;
  if (below !== undefined && value < below) return `the probe "${name}" says ${value}, needed are at least ${below}`;
  return null;
}

async function quorumLost({ cluster, experiment }: Circumstances): Promise<string | null> {
  const { processes, nodes, tolerance } = cluster;
  if (processes === undefined || experiment.beyondTolerance !== undefined) return null;
  const states = await Promise.all(nodes.map((node) => processes.state(node)));
  const down = nodes.filter((_, place) => states[place] !== 'running').map(({ name }) => name);
  if (down.length <= tolerance) return null;
  return `${down.join(', ')} do not run: ${down.length} of ${nodes.length}, and ${tolerance} are survivable`;
}

/** What the environment does not tell is not touched: only one that has a host can touch its reserves. */
function reserveTouched(what: string, freeBytes: number | undefined, reserveBytes: number | undefined): string | null {
  if (reserveBytes === undefined || freeBytes === undefined || freeBytes >= reserveBytes) return null;
  return `this machine has ${megabytes(freeBytes)} MB of ${what} left, the reserve is ${megabytes(reserveBytes)} MB`;
}

const windowStart = ({ forMs }: { readonly forMs: number }, { startMs, nowMs }: Circumstances): number =>
  Math.max(startMs, nowMs - forMs);

const percent = (share: number): string => `${(share * 100).toFixed(1)} %`;
const megabytes = (bytes: number): number => Math.round(bytes / 2 ** 20);
