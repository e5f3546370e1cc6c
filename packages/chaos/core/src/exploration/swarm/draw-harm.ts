import type { Random } from '@qflow/ports';
import type { EntryData, RunConfiguration } from '../../experiment/configuration.ts';
import type { Experiment } from '../../experiment/experiment.ts';
import { faultFrom } from '../../faults/catalogue.ts';
import { labelFor, roomIn } from '../draw-damage.ts';
import { drawEntry, drawWeather, one, type Subject, withCompanions } from './weather.ts';

/** Faults of one run, and how often room for each is looked for. */
const FAULTS = { least: 3, most: 12, mostShort: 30 } as const;
const ATTEMPTS = 2.5;
/** The share of swarm runs in which a node stays away, of those whose cluster survives more than that. */
const LASTING_LOSSES = 0.6;

/**
 * All harm of a run whose experiment leaves it to the seed: of every kind, at any time, also at moments that are rare and that nodes
 * themselves report. It stays within what the system promises to survive.
 */
export function drawSwarmHarm(
  experiment: Experiment,
  drawn: RunConfiguration,
  subject: Subject,
  random: Random,
): readonly EntryData[] {
  const weather = { ...subject, harmMs: drawn.harmMs, ...drawWeather(subject.registry, random.stream('weather')) };
  const wanted = random.between(FAULTS.least, weather.brevity > 1 ? FAULTS.mostShort : FAULTS.most);
  const room = roomIn(experiment, drawn, subject.tolerance, subject.registry);
  for (let attempt = 1, found = 0; attempt <= wanted * ATTEMPTS && found < wanted; attempt++) {
    const stream = random.stream(String(attempt));
    const first = drawEntry(weather, stream);
    const all = withCompanions(first, labelFor(attempt, drawn), weather, stream.stream('beside'));
    const isFollowed =
      found === 0 &&
      first.fault.nodes !== 'all' &&
      subject.tolerance > 1 &&
      stream.stream('followed').unit() < LASTING_LOSSES;
    const loss = isFollowed ? [drawLastingLoss(first, drawn.harmMs, stream.stream('loss'))] : [];
    found += room.add([...all, ...loss], stream) ? 1 : 0;
  }
  return room.added;
}

/**
 * A node dies amid the fault of another, and stays away. Most deaths are short, and a node that comes back cures whatever its peers
 * got wrong about it. Without it, each further fault also leaves a bare quorum.
 */
const drawLastingLoss = ({ lastsMs }: EntryData, harmMs: number, random: Random): EntryData => ({
  label: null,
  starts: { atMs: random.between(0, lastsMs ?? 0) },
  fault: faultFrom({ kind: 'crash', nodes: one }).data,
  lastsMs: harmMs,
  repeats: null,
});
