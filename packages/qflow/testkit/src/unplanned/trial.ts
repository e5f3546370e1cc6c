import type { HistoryEvent } from '@qflow/checkers';
import { Behaviour, configured, type RunConfiguration } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { anythingAtOnce, qflowRegistry as registry } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { runOnce } from '../detection/run.ts';
import { drawnBy, simulatedExperiments } from '../simulated-experiments.ts';
import { marking } from './marks.ts';
import type { Outcome } from './outcome.ts';
import { turnOn } from './switches.ts';

// Runs the trials that its parent asks for, one after the other. It goes into one program with the engine: see plant.ts.

/** An experiment as a seed draws it, on an engine with some bugs. */
export interface Trial {
  readonly experiment: string;
  readonly seed: number;
  /** Absent: as the seed draws it. */
  readonly configuration?: RunConfiguration;
  readonly bugs: readonly string[];
  /** The marks of another run. This one ends where it leaves them, and its verdict then says nothing. */
  readonly whileLike?: readonly string[];
}

const target = qflow();

async function outcomeOf({ experiment: name, seed, configuration, bugs, whileLike }: Trial): Promise<Outcome> {
  const reached = turnOn(bugs);
  const written = [anythingAtOnce, ...simulatedExperiments].find((one) => one.name === name)!;
  const experiment =
    configuration === undefined ? drawnBy(seed, written) : configured(written, configuration, registry);
  const behaviour = configuration === undefined ? null : new Behaviour();
  const cut = new AbortController();
  const marks = marking((mark, place) => {
    if (whileLike !== undefined && whileLike[place] !== mark) cut.abort(new Error('the history differs'));
  });
  let events = 0;
  const historyEvent = (event: HistoryEvent): void => {
    events += 1;
    marks.note(event);
    behaviour?.note(event);
  };
  const run = { experiment, environment: simulation(), target, seed, signal: cut.signal, historyEvent };
  const { verdict, reason } = (await runOnce(run)).result;
  const features = behaviour === null ? {} : { features: behaviour.features(), tally: behaviour.tally() };
  return { verdict, reason, reached: [...reached], marks: marks.end(), ...features, events };
}

process.on('message', async (trial: Trial) => void process.send!(await outcomeOf(trial)));
