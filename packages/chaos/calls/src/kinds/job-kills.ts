import { groupsOf } from '@qflow/core';
import { nameOfCall } from '../cases/case-id.ts';
import { isJob } from '../instruments/harness/profile.ts';
import { hasData } from '../instruments/trace/call.ts';
import { callFaults, type FaultKind } from './call-faults.ts';
import { modelOf } from './faults/model.ts';

/** Kills the process that holds a job of which it has stored nothing yet. From its first durable call on, `kills` does that. */
export const jobKills: FaultKind = {
  name: 'job-kills',
  noun: 'the kills of jobs',
  description: 'Kills the process of a job that has stored nothing yet. The job must not stay stuck.',
  suites: ['calls'],
  needs: ['background', 'kills'],
  runsLast: true,
  breaks: 'processes',
  learn: modelOf,
  plan: ({ calls }) =>
    groupsOf(
      calls.filter((call) => call.isOfJob && hasData(call)),
      ({ caller }) => caller,
    ).flatMap((own) => {
      const first = own[0];
      const write = own.find(isJob);
      // A job that a poll finds is in a store, and waits there for the next process.
      if (write === undefined || first.isPoll) return [];
      return [...new Set([first, write])].map((point) => ({
        call: `(its job) ${nameOfCall(point)}`,
        fault: 'killed before' as const,
        point,
        rank: 2,
      }));
    }),
  caseOf: callFaults.caseOf,
};
