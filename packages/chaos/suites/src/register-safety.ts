import { agreement, type Checker, consistentVotes, linearizable, noLostWrites } from '@qflow/checkers';

/** The checks of safety for registers on a consensus: clients see one order and lose no write, and the nodes agree and vote alike. */
export const registerSafety = (): readonly Checker[] => [
  // Bounded, so that hundreds of unknown outcomes end in a verdict: undecided, if no other check decides.
  linearizable({ budget: { steps: 10e6 } }),
  agreement(),
  consistentVotes(),
  noLostWrites(),
];
