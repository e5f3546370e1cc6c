import { priorityOf, type Quota } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { Execution } from '../instruments/harness/execution.ts';
import { withBrokenReads } from './attempts/broken-reads.ts';
import { requestOf } from './attempts/request.ts';
import { rerunOf } from './attempts/rerun.ts';
import { faultCase, type Model, modelOf } from './faults/model.ts';
import { bestFaultAmong, type CallFault, faultsAt, isKill, type PlannedFault } from './faults/plan.ts';
import { faultWrite, sendWithFault } from './faults/write.ts';
import type { AtCall, Kind, Outline } from './kind.ts';

export const quotaOfFaults: Quota = { of: 'faults', most: 12 };

export type FaultKind = Kind<AtCall<{ fault: CallFault }>, Model>;

export const specsOfFaults = ({ label, calls, afterPause = [] }: Outline & Partial<Model>) =>
  [...faultsAt(calls), ...faultsAt(afterPause)].map((one) => ({ call: label + nameOfCall(one.point), ...one }));

export const callFaults: FaultKind = {
  name: 'call-faults',
  noun: 'faults at single calls',
  description: 'Injects a fault at each call of a request and of its jobs.',
  suites: ['calls'],
  needs: [],
  dependsOnState: true,
  learn: modelOf,
  plan(outline) {
    const written = outline.calls.flatMap(({ writes }) => writes);
    /** After the commits and the writes come the reads of written tables, whose errors may pass for "not found". */
    function briefRankOf({ point, fault, rank, isEquivalent }: PlannedFault): number | null {
      if (isEquivalent) return null;
      if (point.isDurable) return rank;
      return fault === 'error' && point.touches.some((table) => written.includes(table)) ? Math.min(rank, 2) : null;
    }
    const specs = specsOfFaults(outline).filter(({ fault }) => !isKill(fault));
    const best = bestFaultAmong(specs, outline.calls);
    return specs.map((spec) => ({
      whenBrief: priorityOf(briefRankOf(spec), quotaOfFaults),
      ...spec,
      ...(spec === best && { isBest: true, isAlways: true }),
    }));
  },
  caseOf({ point, fault }, context, model) {
    const { attempt, ...rest } = faultCase(context, model, (faulted) => faultWrite(faulted, point, fault));
    const disturb = (execution: Execution) => sendWithFault(context, execution, point, fault);
    const repeat = { scenario: context.plain.scenario, orders: [[], [0]], disturb };
    return {
      ...rest,
      requests: [requestOf(context)],
      attempt: async () => withBrokenReads(context, await attempt(), repeat),
      rerun: () => rerunOf(context, [context.plain], () => faultWrite({ model, ...context }, point, fault)),
    };
  },
};
