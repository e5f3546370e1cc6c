import { traitsOf } from '@qflow/protocols';
import { priorityOf } from '../cases/case.ts';
import { callFaults, type FaultKind, specsOfFaults } from './call-faults.ts';
import { isKill, type PlannedFault } from './faults/plan.ts';

/** For each caller, under a brief budget. */
const MOST_KILLS = 2;

export const kills: FaultKind = {
  ...callFaults,
  name: 'kills',
  noun: 'the kills',
  description: 'Kills the caller at each durable call.',
  needs: ['kills'],
  breaks: 'processes',
  plan(outline) {
    const specs = specsOfFaults(outline).filter(({ fault }) => isKill(fault));
    const quota = { of: 'kills', most: MOST_KILLS * new Set(specs.map(({ point }) => point.caller)).size };
    function briefRankOf({ point, fault, isEquivalent }: PlannedFault): number | null {
      if (isEquivalent) return null;
      if (fault === 'killed before') return -1;
      // A death after the last durable call leaves the whole effect.
      if (point === outline.calls.findLast(({ isDurable }) => isDurable)) return null;
      return traitsOf(point.protocol).usuallyCaches && !point.isPoll ? 1 : 0;
    }
    return specs.map((spec) => ({ whenBrief: priorityOf(briefRankOf(spec), quota), ...spec }));
  },
};
