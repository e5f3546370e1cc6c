import type { TracedCall } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import type { Attempt, Case, CaseSpec } from '../../cases/case.ts';
import type { Violation } from '../../cases/violation.ts';
import { type Fact, nameOfFact } from '../../instruments/effects/facts.ts';
import { alone, type Entry } from '../../instruments/harness/entry.ts';
import type { Reference } from '../../instruments/harness/reference.ts';
import { callsOf, entryIn, firstSampleOf, replyIn, traceIn } from '../../instruments/harness/reference.ts';
import type { Sampler } from '../../instruments/harness/sampler.ts';
import { brief, type Call, hasData, isOneOf, isSame } from '../../instruments/trace/call.ts';
import { quotaOfStarts, WHOLE_START } from '../attempts/budget.ts';
import { type Context, once } from '../attempts/context.ts';
import { Verifier } from '../attempts/verifier.ts';
import { FIELDS_OF_ATTEMPT } from './oracle.ts';

/** A write or a read that differs on a fresh deployment. */
export interface FirstUse {
  /** Its plain runs and its read are those on fresh deployments. */
  readonly context: Context;
  readonly fresh: Reference;
  /** The calls of `fresh` that have data, and those among them that later requests do not make with the same result. */
  readonly trace: readonly Call[];
  readonly differing: readonly Call[];
  /** The same without the reads that only find something else. */
  readonly setUp: readonly Call[];
  /** The tables in which its row differs from later ones. */
  readonly tables: readonly string[];
  /** Effects that every new process has again, such as the fetching of a token. */
  readonly ofEachProcess: readonly Fact[];
}

/** The names that servers reserve for their catalogues. */
const CATALOGUE = /^(pg_|(information_schema|performance_schema|mysql|sys)\.)/i;

/** Drivers and mappers make many such reads, once in each process. */
export const readsCatalogue = ({ kind, touches, shape, protocol }: TracedCall): boolean =>
  kind === 'read' &&
  traitsOf(protocol).effect === 'stores' &&
  (touches.length === 0 || touches.some((table) => CATALOGUE.test(table)) || /^(show|describe) /.test(shape));

/** A cache may miss at any time, so only a database's empty result tells. */
export const resultOf = ({ outcome, isEmpty, protocol }: TracedCall): string =>
  `${outcome} ${isEmpty && !traitsOf(protocol).usuallyCaches}`;

const nounOf = ({ subject }: Context): string => `the first use of ${subject.name}`;
const startMsOf = ({ context }: FirstUse): number =>
  Math.min(...context.plain.samples.map(({ originMs = 0 }) => originMs));

/** Lists a first use that gets no cases. @throws NotServed */
export async function firstUsesOf(context: Context, suite: 'races' | 'calls'): Promise<readonly FirstUse[]> {
  const { subject, plain, log, run, budget, processes } = context;
  const { calls = [], tables = [] } = subject.firstUse?.(plain) ?? {};
  if (calls.length === 0 && (tables.length === 0 || suite === 'calls')) return [];
  const call = calls.find(({ kind }) => kind === 'write') ?? calls[0];
  const what = `${nounOf(context)} (${call ? `"${brief(call)}"` : `its row in ${tables[0]}`})`;
  const leaveOut = (why: string, part = '') => {
    log.leaveOut(`${part}${what}`, why);
    return [];
  };
  const miss = (why: string) => {
    log.miss(what, why);
    return [];
  };
  const mayBeSpared = run.selection === undefined && tables.length === 0;
  if (run.selection === 'quick') return miss('each case needs a fresh deployment, which --quick has no time for');
  if (mayBeSpared && calls.every(readsCatalogue))
    return leaveOut(`it only reads the store's catalogue, and ${WHOLE_START}`);
  if (!log.hasTimeToPlan(nounOf(context))) return [];
  if (mayBeSpared && budget.tooSlowStartMs && (await processes.measureRestartMs()) > budget.tooSlowStartMs)
    return miss(`a start takes over ${budget.tooSlowStartMs / 1_000} s, and ${WHOLE_START}`);
  const uses = await observed(context);
  if (uses.length === 0) return leaveOut('a fresh deployment did not show it again');
  // Many frameworks load settings once, and the references of a race alone take several starts.
  const onlyLoads = uses.every(({ differing }) => differing.every(({ kind, isEmpty }) => kind === 'read' && !isEmpty));
  return suite === 'races' && mayBeSpared && onlyLoads && startMsOf(uses[0]!) > budget.slowStartMs
    ? leaveOut(`it only loads data, and ${WHOLE_START}`, 'races of ')
    : uses;
}

/** Compares the write on a fresh deployment with later ones, and its read too where the write does not explain every sign. */
const observed = once(async (given): Promise<readonly FirstUse[]> => {
  const { run, sampler, subject, plain } = given;
  const signs = subject.firstUse!(plain);
  run.onCase(`${nounOf(given)}, on fresh deployments`, 0, 0);
  // References on fresh deployments all have the same ids, and a rollback skips some.
  sampler.masks.hideFields(FIELDS_OF_ATTEMPT);
  const write = await compareUses(sampler, entryIn(plain));
  const tables = signs.tables.length === 0 ? [] : await signs.tablesOf!(replyIn(write.fresh));
  const read = subject.read?.(plain);
  const context: Context = {
    ...given,
    plain: write.fresh,
    subject: { ...subject, read: () => read && { ...read, origin: read.origin.fresh!() } },
    verifier: await Verifier.after(given, write.usual),
  };
  const uses = [{ context, tables, ofEachProcess: await factsOfEachProcess(context, write), ...write }];
  const isUnexplained = (call: TracedCall) =>
    !readsCatalogue(call) && !write.trace.some((one) => one.shape === call.shape);
  if (signs.read !== undefined && signs.calls.some(isUnexplained)) {
    const ofRead = await compareUses(sampler, signs.read);
    uses.push({ context, tables: [], ofEachProcess: await factsOfEachProcess(context, ofRead), ...ofRead });
  }
  return uses.filter((one) => one.differing.length + one.tables.length > 0);
});

async function compareUses(sampler: Sampler, entry: Entry) {
  const fresh = await sampler.reference(alone(entry, entry.origin.fresh!()), [0], 1);
  const usual = await sampler.reference(alone(entry), [0], 2);
  const trace = traceIn(firstSampleOf(fresh)).filter((call) => hasData(call) && !call.isPoll);
  const later = usual.samples.flatMap((sample) => traceIn(sample));
  const differing = trace.filter((call) => !later.some((one) => isSame(one, call) && resultOf(one) === resultOf(call)));
  const setUp = differing.filter((call) => call.kind !== 'read' || !isOneOf(call, callsOf(usual)));
  return { fresh, usual, trace, differing, setUp };
}

async function factsOfEachProcess(
  { processes, sampler }: Context,
  { usual, differing }: Awaited<ReturnType<typeof compareUses>>,
): Promise<readonly Fact[]> {
  if (!differing.some(({ isDurable }) => isDurable)) return [];
  await processes.restartAll();
  const { samples } = await sampler.reference(usual.scenario, [0], 1);
  const known = firstSampleOf(usual).facts.map(nameOfFact);
  return samples[0]!.facts.filter((fact) => fact.store !== undefined && !known.includes(nameOfFact(fact)));
}

export const specOfFirstUse = <Spec extends CaseSpec>(use: FirstUse, spec: Spec): Spec => ({
  ...spec,
  call: `(first use) ${spec.call}`,
  quota: quotaOfStarts(nounOf(use.context), startMsOf(use), use.context.budget),
  whenBrief: {},
});

/** Names its findings apart from those of later requests. */
export const caseOfFirstUse = (
  one: Case,
  revise: (violation: Violation, attempt: Attempt) => readonly Violation[],
): Case => ({
  ...one,
  requests: one.requests!.map((request) => ({
    ...request,
    name: `${request.name} (first use)`,
    isNoEndpoint: true,
  })),
  async attempt() {
    const found = await one.attempt();
    const violations = found?.violations.flatMap((violation) => revise(violation, found)) ?? [];
    return found && { ...found, violations, event: `on a fresh deployment, ${found.event}` };
  },
});
