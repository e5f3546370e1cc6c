import type { Subject } from '../cases/subject.ts';
import { callFaults } from '../kinds/call-faults.ts';
import { kinds } from '../kinds/catalogue.ts';
import { kindsOfCommands } from '../kinds/commands.ts';
import type { Kind, Suite } from '../kinds/kind.ts';
import { orderedLocks } from '../kinds/ordered-locks.ts';
import { pairRaces } from '../kinds/pair-races.ts';
import { redeliveries } from '../kinds/redeliveries.ts';
import type { Planner } from '../plan/planner.ts';
import type { Source } from './source.ts';

// Decides which kinds of case an entry gets, and in which phase each runs. For recorded traffic, the phases are:
//
// 1. `first`: the races and the faults of each entry, in its own turn.
// 2. `kills`: after the last entry, since a restart may end the logins of the others. They were planned with the first cases.
// 3. `last`: one phase for each kind that needs a special state or does lasting damage, in the order of the catalogue.

export interface Phase {
  readonly name: 'first' | 'kills' | 'last';
  /** Its cases, as the result lists them where they do not run. */
  readonly noun: string;
  /** Of a last phase, whose cases are planned only when it begins. */
  readonly kind?: Kind;
  /** An obstacle leaves an entry partial, and not untested. */
  readonly isOptional: boolean;
}

export interface Setting extends Pick<Source, 'entriesLastFor'> {
  /** False where a kill only cuts connections. */
  readonly restarts: boolean;
}

const FIRST: Phase = { name: 'first', noun: 'the first cases', isOptional: false };
const KILLS: Phase = { name: 'kills', noun: 'the kills', isOptional: false };

export function phaseOf(kind: Kind, { entriesLastFor, restarts }: Setting): Phase {
  // Recorded logins may not outlast restarts and cuts.
  const isFragile = entriesLastFor === 'restart';
  if (kind.runsLast || kind.breaks === 'deployment' || (kind.breaks === 'connections' && isFragile))
    return { name: 'last', noun: kind.noun, kind, isOptional: kind.runsLast === true || isFragile };
  return kind.breaks === 'processes' && isFragile && restarts ? KILLS : FIRST;
}

/** The phases that follow the first, in their order. */
export const latePhasesOf = (offered: readonly Kind[], setting: Setting): readonly Phase[] => [
  KILLS,
  ...offered.map((kind) => phaseOf(kind, setting)).filter(({ name }) => name === 'last'),
];

const kindsOfShare: Readonly<Record<NonNullable<Subject['share']>, readonly Kind[]>> = {
  pairs: [pairRaces, orderedLocks, redeliveries],
  best: [pairRaces, callFaults],
};

/** A guessed function gets no faults, since its real caller may wrap it in a transaction. */
export function kindsFor({ scenario, share }: Subject, planner: Planner, suites: readonly Suite[]): readonly Kind[] {
  const [entry] = scenario.entries;
  if (entry.kind === 'command') return planner.kindsOf(kindsOfCommands, suites);
  const isGuessed = entry.kind === 'call' && entry.guessedAs !== undefined;
  return planner
    .kindsOf(kinds, suites)
    .filter((kind) => !isGuessed || kind.suites.includes('races'))
    .filter((kind) => share === undefined || kindsOfShare[share].includes(kind));
}
