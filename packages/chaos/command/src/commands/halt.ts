import { Misuse } from '@qflow/core';
import {
  fileLever,
  findLeftovers,
  type HaltedRun,
  type Halting,
  haltRuns,
  machineHalt,
  mayUse,
  type Reach,
  reachOf,
  resumeRuns,
  untilStopped,
} from '@qflow/host';
import type { Io } from '@qflow/runner/terminal';
import { namesCluster, type PlaceFlags } from '../cluster-flags.ts';

export interface HaltFlags extends PlaceFlags {
  readonly check?: true;
  readonly json?: true;
  readonly wait?: string;
}

const HALTED = 4;
const LEFT = 5;

/**
 * Stops the runs of this account, or as root all runs, blocks new ones, and waits until their faults are gone. Resolves with
 * the exit code: 5 when a run is left, and with `--check` 4 while runs are halted. @throws Misuse
 */
export async function halt(reason: string | undefined, flags: HaltFlags, io: Io): Promise<number> {
  const { check = false, json = false, wait = '60' } = flags;
  if (check && reason !== undefined) {
    throw new Misuse('--check', '--check only tells and a reason halts; leave out one of them');
  }
  if (!/^\d{1,5}$/.test(wait)) throw new Misuse('--wait', `--wait is "${wait}"; allowed is a whole number of seconds`);
  if (namesCluster(flags)) {
    const { cluster, platformIo } = await import('../platforms.ts');
    return cluster.halt(check ? null : (reason ?? 'qflow-chaos halt'), flags, platformIo(io));
  }
  const reach = reachOf(io.environment);
  const halting = check ? null : await haltRuns(reason ?? 'qflow-chaos halt', reach);
  const isOwn = mayUse(reach.state, reach);
  const halted = halting === null ? (isOwn ? fileLever(reach.state).halted() : machineHalt()) : halting.halt;
  const live = isOwn ? findLeftovers(reach.state).live : [];
  const say = (line: string) => json || io.out(`${line.replace(/\p{Cc}/gu, ' ')}\n`);

  if (halted === null) say('Nothing is halted.');
  else say(`Halted since ${halted.at}: ${halted.reason}. New runs are blocked until "${resumeCommand()}".`);
  const warnings = halting === null ? [] : limitsOf(halting, reach);
  for (const warning of warnings) io.error(`Warning: ${warning.replace(/\p{Cc}/gu, ' ')}\n`);
  const runs = halting === null ? [] : await untilStopped(halting, reach, halted === null ? 0 : Number(wait) * 1_000);
  for (const run of runs) say(describe(run, wait));
  if (json) io.out(`${JSON.stringify({ halted, live, ...(check ? {} : { runs, warnings }) }, null, 2)}\n`);

  if (check) return halted === null ? 0 : HALTED;
  return halted === null || missesAccounts(halting!, reach) || runs.some(({ outcome }) => outcome !== 'stopped')
    ? LEFT
    : 0;
}

const isRoot = (): boolean => process.geteuid?.() === 0;

const resumeCommand = (): string => `${machineHalt() === null || isRoot() ? '' : 'sudo '}qflow-chaos resume`;

/** Without the machine's folder, root stops no run or server of another account. */
const missesAccounts = ({ unwritten, present, isComplete }: Halting, { account }: Reach): boolean =>
  isRoot() && account !== null && unwritten.has(account) && (!isComplete || present.some(({ uid }) => uid !== 0));

function limitsOf({ unwritten, isComplete }: Halting, { account, isWide, state }: Reach): readonly string[] {
  const isLatched = account !== null && !unwritten.has(account);
  const missed = isRoot() ? 'runs of other accounts go on, and ' : '';
  return [
    ...[...unwritten].map(([folder, why]) => `the halt cannot be written to ${folder} (${why})`),
    ...(isWide ? [] : [`QFLOW_CHAOS_HALT_SCOPE limits this halt to the runs of ${state}`]),
    ...(isWide && !isLatched ? [`${missed}new runs with another state directory are not blocked`] : []),
    ...(isWide && !isComplete
      ? ['this system hides processes, so runs with another state directory may be missing from the list']
      : []),
  ];
}

function describe({ pid, uid, state, outcome }: HaltedRun, wait: string): string {
  const run = `process ${pid} of user ${uid} (${state})`;
  if (outcome === 'stopped') return `Stopped: ${run}. Its faults are gone.`;
  if (outcome === 'leftovers')
    return `Left behind: ${run} has ended, but not its faults. Run "qflow-chaos recover" as that user.`;
  return `Not stopped: ${run} still runs after ${wait} s. Halt again to wait longer, or send it SIGTERM.`;
}

/** Lets runs start again. Resolves with the exit code: 4 while another halt still blocks them. */
export async function resume(io: Io, flags: PlaceFlags = {}): Promise<number> {
  if (namesCluster(flags)) {
    const { cluster, platformIo } = await import('../platforms.ts');
    await cluster.resume(flags, platformIo(io));
    return 0;
  }
  const reach = reachOf(io.environment);
  const lifted = await resumeRuns(reach);
  const left = mayUse(reach.state, reach) ? fileLever(reach.state).halted() : machineHalt();
  if (left !== null) {
    const [by, remedy] =
      machineHalt() === null
        ? ['This account halted all its runs', 'Resume without QFLOW_CHAOS_HALT_SCOPE']
        : ['Root halted this machine', 'Only "qflow-chaos resume" as root lifts that'];
    io.out(`Runs stay blocked. ${by} at ${left.at}: ${left.reason}. ${remedy}.\n`);
    return HALTED;
  }
  io.out(
    lifted === null
      ? 'Nothing was halted.\n'
      : `Runs are allowed again. They were halted since ${lifted.at}: ${lifted.reason}\n`,
  );
  return 0;
}
