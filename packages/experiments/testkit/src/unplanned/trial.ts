import { pathToFileURL } from 'node:url';
import { Behaviour, configured, type RunConfiguration, type Tally } from '@qflow/chaos-core';
import type { HistoryEvent } from '@qflow/checkers';
import { simulation } from '@qflow/environments';
import { anythingAtOnce } from '@qflow/suites';
import { qflow } from '@qflow/targets';
import { runOnce } from '../detection/run.ts';
import { drawnBy, simulatedExperiments } from '../simulated-experiments.ts';
import { watchPlaces } from './places.ts';

// Runs the drawn worlds that its parent asks for, one after the other. It goes into one program with the engine: see plant.ts.

/** A world: an experiment as a seed draws it. */
export interface World {
  readonly experiment: string;
  readonly seed: number;
  /** Absent: as the seed draws it. */
  readonly configuration?: RunConfiguration;
}

export interface Outcome {
  readonly verdict: string;
  readonly reason: string;
  /** Which of the places in the engine ran that it was started with. */
  readonly ran: readonly number[];
  /** What it came through, where a configuration was given. */
  readonly features?: readonly string[];
  readonly tally?: Tally;
  /** How many events nodes and clients wrote down. */
  readonly events: number;
}

const [, program, ...places] = process.argv;
const engine = new URL('engine.mjs', pathToFileURL(program!)).href;
const ranPlaces = places.length === 0 ? () => [] : watchPlaces(engine, places.map(Number));

const target = qflow();

async function outcomeOf({ experiment: name, seed, configuration }: World): Promise<Outcome> {
  const written = [anythingAtOnce, ...simulatedExperiments].find((one) => one.name === name)!;
  const experiment = configuration === undefined ? drawnBy(seed, written) : configured(written, configuration);
  const behaviour = configuration === undefined ? null : new Behaviour();
  let events = 0;
  const historyEvent = (event: HistoryEvent): void => {
    events += 1;
    behaviour?.note(event);
  };
  const run = { experiment, environment: simulation(), target, seed, historyEvent };
  const { verdict, reason } = (await runOnce(run)).result;
  const features = behaviour === null ? {} : { features: behaviour.features(), tally: behaviour.tally() };
  return { verdict, reason, ran: ranPlaces(), ...features, events };
}

process.on('message', async (world: World) => void process.send!(await outcomeOf(world)));
