import {
  type ChaosTestConfig,
  type Experiment,
  exitCodeOf,
  Halted,
  Interrupted,
  Misuse,
  type Reporter,
  type Reservation,
  type SuiteOptions,
  type Target,
} from '@qflow/core';
import { compileSparingly, type Leftover } from '@qflow/host';
import { consoleReporter, targetTitle } from '@qflow/report';
import { describeLeftover, leftoversOf, undoLeftovers } from '../leftovers/leftovers.ts';
import { platformOf } from '../platforms/built-in.ts';
import { nameOf } from '../request/shard.ts';
import { compressingPlace } from '../results/compress.ts';
import { dropData } from '../results/drop-data.ts';
import { keepRecords } from '../results/keep.ts';
import { type RunHistory, readHistory, runsCompared } from '../results/read.ts';
import { listen } from '../terminal/interruption.ts';
import { version } from '../terminal/version.ts';
import type { Admitted } from './admission.ts';
import { auditOf } from './audit.ts';
import { describeSize } from './configuration-size.ts';
import { maskedOutputs } from './masked-outputs.ts';
import { runPlace } from './run-place.ts';
import { guardedTrial, NotAsDescribed } from './trial.ts';

/** A system that is reserved and tried, on a machine without leftovers. */
export interface Stage {
  readonly options: SuiteOptions;
  readonly earlier: RunHistory;
  /** Aborted by a signal of the user's. */
  readonly interruption: AbortSignal;
  note(line: string): void;
}

interface Work {
  /** For the first line, as in `3 experiments`. */
  readonly subject: string;
  readonly experiments: readonly Experiment[];
  /** The work prints its own progress. */
  readonly isQuiet?: true;
  /** Resolves with the exit code. */
  perform(stage: Stage): Promise<number>;
}

type Note = Stage['note'];

/** Sets the stage, performs the work, and releases the system. Resolves with the exit code. @throws Misuse */
export async function onStage(run: Admitted, work: Work): Promise<number> {
  const { request, flags, io, directory } = run;
  const isReal = request.environment.name !== 'simulation';
  const leftovers = isReal ? await leftoversOf(io) : [];
  if (leftovers.length > 0 && flags.recover !== true) throw new Misuse('--recover', refusal(leftovers));
  if (isReal) compileSparingly();
  const console = consoleReporter({ write: io.out, columns: io.columns, colors: io.colors });
  const { note } = console;
  const interruption = listen(io, note);
  let reservation: Reservation | undefined;
  try {
    if (!(await undoLeftovers(leftovers, false, note))) return 5;
    reservation = await reserve(run, interruption.signal, note);
    const earlier = readHistory(run.root, runsCompared);
    directory.create();
    keepRecords(earlier, directory);
    for (const line of [headingOf(run, work), ...run.remarks]) note(line);
    const target = await triedTarget(run, reservation.signal, note);
    for (const line of [...sizesOf(work), ...warningsOf(request.settings)]) note(line);
    const options = optionsOf(run, work, target, work.isQuiet ? [] : [console], reservation.signal);
    const code = await work.perform({ options, earlier, interruption: interruption.signal, note });
    return (await reservation.release()) ? code : 5;
  } catch (thrown) {
    return exitCodeAfter(thrown, interruption.signal, reservation, run);
  } finally {
    await reservation?.release();
    interruption.stopListening();
  }
}

const reserve = async (
  { request: { target }, runId, directory }: Admitted,
  signal: AbortSignal,
  note: Note,
): Promise<Reservation> =>
  platformOf(target.environment)?.reserve?.(target, { runId, directory: directory.path, signal }, note) ?? {
    signal,
    release: async () => true,
  };

function headingOf({ request: { target, environment, seed, seeds, shard } }: Admitted, { subject }: Work): string {
  const chance = seeds === null ? `seed ${seed}` : `seeds ${seeds.first} to ${seeds.last}`;
  return `Qflow Chaos ${version()}: ${subject} with ${targetTitle(target)} on ${environment.name}, ${chance}${shard ? `, ${nameOf(shard)}` : ''}`;
}

/** The target with the terms that its trial measured. @throws NotAsDescribed */
async function triedTarget({ request, first, runId }: Admitted, signal: AbortSignal, note: Note): Promise<Target> {
  const { target } = request;
  // The trial would send requests past the guards of production.
  const isTried = first !== undefined && request.production === undefined;
  const found = isTried ? await guardedTrial(request, first, runId, signal) : undefined;
  if (found === undefined) return target;
  const { nodes, readyAfterMs, remark, terms } = found;
  note(
    `Tried first: ${nodes} ${nodes === 1 ? 'node serves' : 'nodes serve'} after ${(readyAfterMs / 1_000).toFixed(1)} s`,
  );
  if (remark !== null) note(`Warning: ${remark}`);
  return { ...target, ...terms };
}

const sizesOf = ({ experiments }: Work): readonly string[] =>
  experiments.flatMap(({ name, configuration }) => (configuration ? `${name}: ${describeSize(configuration)}` : []));

function optionsOf(
  { request, runId, directory, lever, io }: Admitted,
  { experiments }: Work,
  target: Target,
  printers: readonly Reporter[],
  signal: AbortSignal,
): SuiteOptions {
  const { catalogues, environment, own } = request;
  const { reporters, metrics } = catalogues.registry;
  const options = {
    ...request,
    target,
    catalogue: experiments,
    names: experiments.map(({ name }) => name),
    runId,
    version: version(),
    audit: auditOf(request, io.environment),
    lever,
    place: runPlace({ directory, runId, hasProcesses: environment.name !== 'simulation' }),
    reporters: [...printers, ...reporters.all, dropData(directory.path), ...(own?.reporters ?? [])],
    metrics: [...metrics.all, ...(own?.metrics ?? [])],
    signal,
  };
  const outputs = maskedOutputs(options, request);
  return { ...options, ...outputs, place: compressingPlace(outputs.place, directory.path, request.compress === true) };
}

/** Throws the error on, unless it is an interruption, a halt or a failed trial. */
function exitCodeAfter(
  thrown: unknown,
  { aborted, reason }: AbortSignal,
  reservation: Reservation | undefined,
  { io, request: { mask } }: Admitted,
): number {
  if (aborted && reason instanceof Interrupted) {
    return exitCodeOf({ verdicts: [], hasResidue: false, interruption: reason.signal, strict: false });
  }
  const stop = reservation?.signal.reason ?? thrown;
  if (stop instanceof Halted) {
    io.error(
      `qflow-chaos: ${stop.message}. No fault was injected; "qflow-chaos resume --config FILE" allows runs again\n`,
    );
    return 4;
  }
  if (!(thrown instanceof NotAsDescribed)) throw thrown;
  io.error(`qflow-chaos: no fault was injected, since the system does not serve: ${mask.text(thrown.message)}\n`);
  return 3;
}

/** What is switched off that would protect the target. */
function warningsOf({ safetyChecks, autoRecovery }: ChaosTestConfig): readonly string[] {
  return [
    ...(safetyChecks
      ? []
      : [
          'Warning: safetyChecks is off: no stop condition ends a run that goes wrong. Blast radius and undo journal stay on.',
        ]),
    ...(autoRecovery
      ? []
      : [
          'Warning: autoRecovery is off: faults stay until the cluster is ended, or restored. Undo journal and watchdog stay on.',
        ]),
  ];
}

/** One line with the remedy; the first leftover stands for all. */
function refusal(leftovers: readonly Leftover[]): string {
  const more = leftovers.length > 1 ? `, and ${leftovers.length - 1} more` : '';
  return `an earlier run left something on this machine: ${describeLeftover(leftovers[0]!)}${more}. Run "qflow-chaos recover" first, or add --recover`;
}
