import type { Quota } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { Call } from '../instruments/trace/call.ts';
import { callFaults, type FaultKind } from './call-faults.ts';
import { modelOf } from './faults/model.ts';
import type { CallFault } from './faults/plan.ts';

/** Django sets a savepoint for each `get_or_create`. */
const quota: Quota = { of: 'faults at savepoints', most: 3 };

/** A savepoint begins a subtransaction, and no database refuses to begin. A release ends one, and may fail as a commit does. */
const faults: Readonly<Record<string, { readonly fault: CallFault; readonly rank: number }>> = {
  release: { fault: 'error', rank: 1 },
  savepoint: { fault: 'cut', rank: 3 },
};

/**
 * Code that ignores the errors of an optional step also ignores that of its RELEASE. In PostgreSQL this error aborts the whole
 * transaction. The commit then rolls back without an error, and the client gets 201 for nothing.
 */
export const savepointFaults: FaultKind = {
  name: 'savepoint-faults',
  noun: 'faults at savepoints',
  description:
    'Fails `RELEASE SAVEPOINT`, and cuts the connection at `SAVEPOINT`, in a transaction that commits a write.',
  suites: ['calls'],
  needs: [],
  dependsOnState: true,
  learn: modelOf,
  plan: ({ label, calls }) =>
    savepointsBeforeCommits(calls).flatMap((point) => {
      const planned = faults[point.shape];
      if (planned === undefined) return [];
      const isEquivalent = planned.fault === 'cut' && point.occurrence > 1;
      return { call: label + nameOfCall(point), point, ...planned, isEquivalent, whenBrief: { quota } };
    }),
  caseOf: callFaults.caseOf,
};

function savepointsBeforeCommits(calls: readonly Call[]): readonly Call[] {
  return calls.flatMap(({ savepointsBefore = [], connection }, place) => {
    const end = calls.slice(place).find((call) => call.connection === connection && !call.isInTransaction);
    return end?.isDurable ? savepointsBefore : [];
  });
}
