import { exitCodeOf, Interrupted, Misuse, parseRunFile, type RunFile } from '@qflow/core';
import { type Catalogues, listen, oneRun, readNamedFile, thisProgram, withPlugins } from '@qflow/runner';
import type { Io, RunFlags } from '@qflow/runner/terminal';
import { breachOf, comparison, moduleFor, orderOf, withModule } from '@qflow/search';

export type ReplayFlags = Pick<RunFlags, 'target' | 'config'>;

/** Runs what a file says once more, and tells whether the same came out. Resolves with the exit code of that run. @throws Misuse */
export async function replay(file: string, flags: ReplayFlags, io: Io, known: Catalogues): Promise<number> {
  const recorded = readRunFile(file, io);
  const extended = await withPlugins(known, flags.config, io);
  const catalogues = await withModule(extended, moduleFor(recorded, flags.target, io.workingDirectory));
  const program = thisProgram();
  const interruption = listen(io, (line) => io.error(`${line}\n`));
  try {
    const { experiment, seed, outcome, target } = recorded;
    io.out(`Replaying ${experiment} with ${target.name} in simulation, seed ${seed}, recorded as ${outcome.verdict}\n`);
    const report = await oneRun(orderOf(recorded, program), catalogues, interruption.signal);
    if (interruption.signal.aborted) return exitCodeOf({ verdicts: [], interruption: reasonOf(interruption.signal) });

    const { verdict, reason } = report.file.outcome;
    for (const fault of report.file.timeline) io.out(`  ${faultLine(fault)}\n`);
    const { summary, isSameRun, isSameBuild } = comparison(recorded, report.file, program);
    io.out(`${verdict}: ${reason}\n${summary}\n`);
    if (isSameBuild && !isSameRun) {
      io.out(`${await breachOf(orderOf(recorded, program), catalogues, interruption.signal)}\n`);
    }
    const exitCode = exitCodeOf({ verdicts: [verdict], hasResidue: report.hasResidue });
    // A pass that is another run than the recorded one, by the same program, shows nothing.
    return exitCode === 0 && isSameBuild && !isSameRun ? 3 : exitCode;
  } finally {
    interruption.stopListening();
  }
}

/** @throws Misuse when there is no such file, or it is no run that can be replayed */
export function readRunFile(file: string, { workingDirectory }: Pick<Io, 'workingDirectory'>): RunFile {
  const recorded = parseRunFile(readNamedFile(file, workingDirectory), file);
  if (recorded.environment !== 'simulation') {
    throw new Misuse(file, `${file}: runs on ${recorded.environment} do not replay; only simulated ones do`);
  }
  return recorded;
}

const reasonOf = ({ reason }: AbortSignal) => (reason instanceof Interrupted ? reason.signal : 'SIGINT');

function faultLine({ description, nodes, injectedAtMs }: RunFile['timeline'][number]): string {
  return injectedAtMs === null
    ? `not done: ${description}`
    : `at ${Math.round(injectedAtMs)} ms: ${description} (${nodes.join(', ')})`;
}
