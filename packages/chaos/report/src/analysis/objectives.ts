import { type ChaosTestResults, counted, type ExperimentResult } from '@qflow/core';
import * as z from 'zod';
import { detailsOf, failurePointsOf, verifiedFaults } from '../details.ts';
import { duration, measured } from '../quantities.ts';

/** A time that one experiment measured. */
interface Finding {
  readonly text: string;
  readonly ms: number;
  /** False: the true time may be longer. */
  readonly isExact: boolean;
}

type Status = 'met' | 'missed' | 'not shown' | 'no objective';

export interface Assessment {
  readonly text: string;
  readonly status: Status;
}

/** Recovery time or data loss beside its objective. Its own text is that of the worst experiment. */
export interface Objective extends Assessment {
  readonly title: string;
  readonly name: 'RTO' | 'RPO';
  readonly limitMs: number | undefined;
  /** The experiments that injected a fault and look at this objective. */
  readonly byExperiment: ReadonlyMap<string, Assessment>;
}

const unknown: Finding = { text: 'not measured', ms: 0, isExact: false };

export function objectivesOf(result: ChaosTestResults): readonly Objective[] {
  const { rtoMs, rpoMs } = result.run.audit?.objectives ?? {};
  const details = detailsOf(result).filter(({ faults }) => faults.some(({ injectedAtMs }) => injectedAtMs !== null));
  return [
    { title: 'Recovery time', name: 'RTO', ...assessAll(details, recoveryTime, rtoMs) },
    { title: 'Data loss', name: 'RPO', ...assessAll(details, (detail) => dataLoss(detail, result), rpoMs) },
  ];
}

function assessAll(
  details: readonly ExperimentResult[],
  find: (detail: ExperimentResult) => Finding | null,
  limitMs: number | undefined,
) {
  const findings = details.flatMap((detail) => {
    const found = find(detail);
    // An unverified fault may have had no effect, and an aborted one was cut short.
    const isComplete = verifiedFaults(detail).length > 0 && detail.verdict !== 'aborted';
    return found === null ? [] : [{ ...found, id: detail.id, isExact: found.isExact && isComplete }];
  });
  const [worst = unknown] = findings.toSorted(
    (one, other) => other.ms - one.ms || Number(other.isExact) - Number(one.isExact),
  );
  return {
    ...assess({ ...worst, isExact: worst.isExact && findings.every(({ isExact }) => isExact) }, limitMs),
    limitMs,
    byExperiment: new Map(findings.map((found) => [found.id, assess(found, limitMs)])),
  };
}

function assess({ text, ms, isExact }: Finding, limitMs: number | undefined): Assessment {
  if (limitMs === undefined) return { text, status: 'no objective' };
  if (ms > limitMs) return { text, status: 'missed' };
  return { text, status: isExact ? 'met' : 'not shown' };
}

function recoveryTime({ metrics: { longestOutage }, checks, accepted = [] }: ExperimentResult): Finding {
  const ms = longestOutage?.value ?? longestOutage?.atLeast;
  if (ms === undefined) return unknown;
  const text = ms === 0 ? 'no outage' : measured(longestOutage);
  const hasFailed = [...checks, ...accepted].some(
    ({ name, category, verdict }) => category === 'recovery' && verdict === 'fail' && name !== 'drains',
  );
  return {
    text: hasFailed ? `${text}, recovery failed` : text,
    ms,
    isExact: longestOutage?.value !== null && !hasFailed,
  };
}

const lossSchema = z.object({ lostWrites: z.number(), lostSpanMs: z.number() });
/** Any loss exceeds an objective of 0. */
const ANY_LOSS_MS = Number.MIN_VALUE;

/** Null where the experiment has no durability check. */
function dataLoss({ id, checks, accepted = [] }: ExperimentResult, result: ChaosTestResults): Finding | null {
  // An accepted loss is a loss all the same.
  const failures = [...failurePointsOf(result).filter(({ experiment }) => experiment === id), ...accepted].filter(
    ({ category }) => category === 'durability',
  );
  const losses = failures.flatMap(({ evidence }) => evidence.flatMap((line) => lossSchema.safeParse(line).data ?? []));
  const [loss] = losses.toSorted((one, other) => other.lostSpanMs - one.lostSpanMs);
  if (loss !== undefined) {
    const text = `${duration(loss.lostSpanMs)} (${counted(loss.lostWrites, 'write')})`;
    return { text, ms: Math.max(ANY_LOSS_MS, loss.lostSpanMs), isExact: losses.length >= failures.length };
  }
  if (failures.length > 0) return { text: 'some, extent unknown', ms: ANY_LOSS_MS, isExact: false };
  const durability = checks.filter(({ category }) => category === 'durability');
  if (durability.length === 0) return null;
  return durability.every(({ verdict }) => verdict === 'pass') ? { text: 'none', ms: 0, isExact: true } : unknown;
}
