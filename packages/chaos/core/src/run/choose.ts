import { FUSE_DISK } from '../cluster/volumes.ts';
import { needsOf, suiteOf } from '../experiment/define.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { Misuse } from '../settings/misuse.ts';
import { nearest } from '../settings/nearest.ts';

/** The experiments that names stand for: `suite/experiment`, or a suite for all of its own; none for all. @throws Misuse */
export function choose(catalogue: readonly Experiment[], names: readonly string[]): readonly Experiment[] {
  const marked = (one: Experiment): Experiment =>
    one.inapplicable === undefined || names.includes(one.name) ? one : { ...one, isUnnamed: true };
  if (names.length === 0) return catalogue.filter(({ onlyIfNamed }) => onlyIfNamed !== true).map(marked);
  const chosen = new Set<Experiment>();
  for (const name of names) {
    const found = meantBy(name, catalogue);
    if (found.length === 0) throw unknown(name, catalogue);
    for (const experiment of found) chosen.add(experiment);
  }
  return catalogue.filter((experiment) => chosen.has(experiment)).map(marked);
}

function meantBy(name: string, catalogue: readonly Experiment[]): readonly Experiment[] {
  const found = catalogue.filter(
    (experiment) => experiment.name === name || (suiteOf(experiment) === name && !experiment.onlyByFullName),
  );
  // `storage/full-disk` stands for that experiment on each service.
  if (found.length === 0) return catalogue.filter((one) => one.onlyIfNamed && one.name.startsWith(`${name}-`));
  // A user's own suite named `storage` keeps that name to itself.
  const own = found.filter(({ onlyIfNamed }) => onlyIfNamed !== true);
  return own.length > 0 && !own.flatMap(needsOf).includes(FUSE_DISK) ? own : found;
}

function unknown(name: string, catalogue: readonly Experiment[]): Misuse {
  const known = [
    ...new Set(catalogue.filter((one) => !one.onlyByFullName).map(suiteOf)),
    ...catalogue.map((experiment) => experiment.name),
  ];
  // The part after the slash is often all that one remembers.
  const ending = catalogue.find((experiment) => experiment.name.endsWith(`/${name}`))?.name;
  const guess = ending ?? nearest(name, known);
  const help = guess === undefined ? `Known are ${known.join(', ')}.` : `Did you mean "${guess}"?`;
  return new Misuse(name, `There is no experiment or suite "${name}". ${help}`);
}
