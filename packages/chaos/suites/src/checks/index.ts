// Checks that fit any system: they read operations, fault events and the environment's own measurements.
export { allOrNothing } from './all-or-nothing.ts';
export { availableFor } from './available-for.ts';
export { degradesAtMost } from './degrades-at-most.ts';
export { noLeak } from './no-leak.ts';
export { noTrend } from './no-trend.ts';
export { nodesSurvive } from './nodes-survive.ts';
export { nothingPilesUp } from './nothing-piles-up.ts';
export { refusesWithoutQuorum } from './refuses-without-quorum.ts';
export { servesThoseConnected } from './serves-those-connected.ts';
export { servesWithinTolerance } from './serves-within-tolerance.ts';
export { spentOnce } from './spent-once.ts';
