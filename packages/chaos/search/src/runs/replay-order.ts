import type { RunFile } from '@qflow/core';
import type { Program, RunOrder } from '@qflow/runner';

/** The run that a file stands for. */
export const orderOf = (file: RunFile, program: Program): RunOrder => ({
  program,
  experiment: file.experiment,
  target: file.target.name,
  seed: file.seed,
  settings: file.settings,
  rules: file.rules,
  configuration: file.configuration ?? 'own',
  isStretched: file.hasRounds !== true,
});

export interface Comparison {
  readonly isSameRun: boolean;
  /** Made by the program that replays it. */
  readonly isSameBuild: boolean;
  /** In one line. */
  readonly summary: string;
}

/** Whether a replay came out as it is written down. */
export function comparison(recorded: RunFile, replayed: RunFile, program: Program): Comparison {
  const { verdict, failedChecks, fingerprint } = recorded.outcome;
  const isSameVerdict =
    verdict === replayed.outcome.verdict && failedChecks.join() === replayed.outcome.failedChecks.join();
  const isSameRun = fingerprint !== null && fingerprint === replayed.outcome.fingerprint;
  const isSameBuild = recorded.program.version === program.version && recorded.program.build === program.build;

  const said = [
    isSameVerdict ? `same verdict, ${verdict}` : `verdict ${replayed.outcome.verdict} instead of ${verdict}`,
    isSameRun
      ? `same fingerprint ${fingerprint}`
      : `fingerprint ${replayed.outcome.fingerprint} instead of ${fingerprint}`,
  ];
  const build = isSameBuild
    ? isSameRun
      ? ''
      : '; the program is the same, so the run is not deterministic: please report it'
    : `; the program is another build (${named(program)}, recorded by ${named(recorded.program)})`;
  return { isSameRun, isSameBuild, summary: `${said.join(', ')}${build}` };
}

const named = ({ version, build }: Program): string => `${version} ${build}`;
