import { type Experiment, type KillSwitch, Misuse, type Obstacle } from '@qflow/core';
import { killSwitchOfRun, machineHalt, stateDirectory } from '@qflow/host';
import { whyMissing } from '@qflow/systems';
import { leftoversOf } from '../leftovers/leftovers.ts';
import { fitting } from '../request/fitting.ts';
import type { RunRequest } from '../request/request.ts';
import { failOnFrom } from '../results/fail-on.ts';
import { keepOf } from '../results/prune.ts';
import type { Invocation } from './mode.ts';

/** An invocation that may start. Its request holds only the experiments that its system allows. */
export interface Admitted extends Invocation, Allowed {
  readonly killSwitch: KillSwitch;
  readonly keep: ReturnType<typeof keepOf> | null;
  readonly failOn: ReturnType<typeof failOnFrom>;
}

/**
 * Checks the flags, the system and the kill switch, and then calls `start`. Resolves with the exit code.
 * @param tried the experiment for the trial, where the mode has chosen one
 * @throws Misuse
 */
export async function ifAdmitted(
  invocation: Invocation,
  start: (admitted: Admitted) => Promise<number>,
  tried?: Experiment,
): Promise<number> {
  const { request: asked, flags, directory, io } = invocation;
  if (flags.details === true) throw new Misuse('--details', '--details belongs to a plan; add --dry-run');
  const keep = flags.keep === undefined ? null : keepOf(flags.keep);
  const failOn = failOnFrom(flags.failOn);
  const allowed = await asOwnSystemAllows(asked, tried);

  const killSwitch = killSwitchOfRun(stateDirectory(io.environment));
  const halt = killSwitch.halted();
  if (halt !== null) {
    const by = machineHalt() === null ? '' : ' as root';
    io.error(
      `qflow-chaos: halted since ${halt.at}: ${halt.reason}. Nothing was started; "qflow-chaos resume"${by} allows runs again\n`,
    );
    return 4;
  }
  if (directory.isUnfinished && asked.environment.name === 'simulation' && (await leftoversOf(io)).length > 0) {
    throw new Misuse(
      '--out',
      `--out ${asked.out}: holds the undo journals of a killed run; run "qflow-chaos recover" first`,
    );
  }
  return start({ ...invocation, ...allowed, killSwitch, keep, failOn });
}

interface Allowed {
  readonly request: RunRequest;
  readonly remarks: readonly string[];
  /** Why each experiment that was taken from the request cannot be run. */
  readonly obstacles?: readonly Obstacle[];
  /** The first that can be run with a system that others made. */
  readonly first?: Experiment | undefined;
}

/** A system that others made is asked whatever it can be, if nobody has named experiments. @throws Misuse where it cannot be started */
export async function asOwnSystemAllows(request: RunRequest, tried?: Experiment): Promise<Allowed> {
  const { own, wantsAll, strict, targetName } = request;
  if (own === null) return { request, remarks: [] };
  const missing = own.program === undefined ? null : whyMissing(own.program);
  if (missing !== null) throw new Misuse('--target', `${own.program?.saidIn ?? targetName}: ${missing}`);
  if (tried !== undefined) return { request, remarks: [], first: tried };
  const { experiments, obstacles } = await fitting(request);
  const others = obstacles.length;
  const [first] = experiments;
  if (!wantsAll || strict) return { request, remarks: [], first };
  if (first === undefined)
    throw new Misuse('--target', `no experiment can be run with ${targetName}: ${obstacles[0]?.reason}`);
  const remark = `Of ${experiments.length + others} experiments ${experiments.length} can be run with ${targetName}; --dry-run --details says why the others cannot`;
  return { request: { ...request, experiments }, remarks: others === 0 ? [] : [remark], first, obstacles };
}
