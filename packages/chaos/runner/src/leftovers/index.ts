export { describeLeftover, findingsOf, undoLeftovers } from './leftovers.ts';
