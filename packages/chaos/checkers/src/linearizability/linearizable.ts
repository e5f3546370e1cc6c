import { type Budget, type Spending, spendingOf } from '../budget/budget.ts';
import type { Checker } from '../checker.ts';
import { named } from '../evidence/named.ts';
import { short } from '../evidence/short.ts';
import type { Json } from '../history/history.ts';
import { linesOf, type Operation, operations } from '../history/operations.ts';
import { type DecidedPrefix, fail, gaveUp, inconclusive, pass, type Verdict } from '../verdict.ts';
import { linearizabilityAdvice } from './advice.ts';
import { initialBehind, refusedSources, saidToHaveFailed } from './explanations.ts';
import { type Core, minimal, upTo } from './minimal.ts';
import { type Call, callsOf, type Decision, type Model } from './models/model.ts';
import { type RegisterOptions, register } from './models/register.ts';
import { findsOrder } from './search/depth-first.ts';
import { problemOf } from './search/problem.ts';
import { search } from './search/search.ts';

export interface LinearizableOptions extends RegisterOptions {
  /** What kind of object the operations are on. By default a register for each key. */
  readonly model?: Model;
  readonly budget?: Budget;
  /**
   * For those who do not know what an object held at first: the model with another initial value. Where that explains
   * the operations, and that of `model` does not, the verdict is inconclusive and names the value.
   */
  readonly startingWith?: (initial: Json) => Model;
}

/**
 * Every operation seems to take effect at one instant between its call and its answer.
 *
 * Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects", 1990. Operations that the model
 * does not know are left out.
 */
export function linearizable({ model, budget = {}, startingWith, ...options }: LinearizableOptions = {}): Checker {
  // A model keeps its own kind of state to itself: nothing here looks inside.
  const judged = model ?? (register(options) as Model);
  return {
    name: 'linearizable',
    meaning: 'Every operation seems to take effect at one instant between its call and its answer.',
    category: 'safety',
    advice: linearizabilityAdvice,
    isFinalOnceFailed: true,
    promise: 'consistency',

    check(history) {
      const spending = spendingOf(budget);
      const all = operations(history);
      const { names, firstOf, kept, calls } = objectsOf(judged, all);
      let open: Verdict | undefined;

      for (let object = 0; object < names.length; object += 1) {
        const from = firstOf[object]!;
        const to = firstOf[object + 1]!;
        const isWhole = names.length === 1;
        const stopped = spending(0, 0);
        if (stopped !== undefined) return gaveUp(stopped);
        const name = String(names[object]!);
        const own = isWhole ? kept : kept.slice(from, to);
        const ownCalls = isWhole ? calls : calls.slice(from, to);
        const result = judge(judged, name, own, ownCalls, spending);
        if (!('core' in result)) {
          if (result.verdict === 'inconclusive' && decidedIn(result) < decidedIn(open)) open = result;
          continue;
        }
        const refused = refusedSources(result.core.operations, own, all);
        if (refused.length > 0 || startingWith === undefined) return violation(result, refused);
        const initial = initialBehind(own, ownCalls, startingWith, spending);
        if (initial === undefined) return violation(result, []);
        const value = JSON.stringify(initial);
        const what = `only if the initial value${whereOf(name)} was ${value} are the operations explained`;
        open ??= inconclusive(`${what}: if it was, say so by --initial ${value}`);
      }

      const answered = kept.reduce((count, { outcome }) => (outcome === 'ok' ? count + 1 : count), 0);
      if (open !== undefined) return open;
      return answered > 0
        ? pass([{ operations: answered, objects: names.length }])
        : inconclusive('no operation completed');
    },
  };
}

/** Of several objects that were given up, the one with the shortest decided prefix speaks for the history. */
const decidedIn = (verdict: Verdict | undefined): number =>
  (verdict?.verdict === 'inconclusive' ? verdict.decided?.events : undefined) ?? Number.POSITIVE_INFINITY;

/** The operations that a model knows, those of one object beside each other: `object` has those from `firstOf[object]`. */
interface Objects {
  readonly names: readonly (string | number)[];
  readonly firstOf: Int32Array;
  readonly kept: readonly Operation[];
  readonly calls: readonly Call[];
}

/** There may be a million objects of a few operations each, so that none of them gets a list that grows. */
function objectsOf(model: Model, all: readonly Operation[]): Objects {
  const { kept, calls } = callsOf(model, all);
  const numberOf = new Map<string | number, number>();
  const objectOf = new Int32Array(kept.length);
  const { partition } = model;
  for (let at = 0; at < kept.length; at += 1) {
    const operation = kept[at]!;
    const name = partition === undefined ? (operation.key ?? '') : partition.call(model, operation);
    let number = numberOf.get(name);
    if (number === undefined) {
      number = numberOf.size;
      numberOf.set(name, number);
    }
    objectOf[at] = number;
  }

  const names = [...numberOf.keys()];
  const firstOf = new Int32Array(names.length + 1);
  for (const object of objectOf) firstOf[object + 1]! += 1;
  for (let object = 0; object < names.length; object += 1) firstOf[object + 1]! += firstOf[object]!;
  if (names.length < 2) return { names, firstOf, kept, calls };

  const next = firstOf.slice();
  const keptApart = new Array<Operation>(kept.length);
  const callsApart = calls === kept ? keptApart : new Array<Call>(kept.length);
  for (let at = 0; at < kept.length; at += 1) {
    const place = next[objectOf[at]!]!;
    next[objectOf[at]!] = place + 1;
    keptApart[place] = kept[at]!;
    callsApart[place] = calls[at]!;
  }
  return { names, firstOf, kept: keptApart, calls: callsApart };
}

/** Operations of one object that nothing explains. */
interface Violation {
  readonly reason: string;
  readonly core: Core;
  /** The operations that the reason names. They stand first in the evidence. */
  readonly first: readonly Operation[];
}

const whereOf = (name: string): string => (name === '' ? '' : ` of ${JSON.stringify(name)}`);

/** How many operations the shortest begin of a history has that is judged by itself; each next one has twice as many. */
const BEGIN = 50;

function* beginsOf(kept: readonly Operation[]): Generator<readonly Operation[]> {
  for (let size = BEGIN; size < kept.length; size *= 2) yield upTo(kept, kept[size]!.invokedAt);
}

/**
 * What tests without search find in parts of a history of which they cannot decide the whole: a queue may hold distinct
 * items for a time, and repeated ones later. The search would spend all time and memory on what they see at once.
 */
function violationIn(begins: Iterable<readonly Operation[]>, model: Model, spending: Spending): Decision | undefined {
  for (const begin of begins) {
    const { kept, calls } = callsOf(model, begin);
    const decision = spending(0, 0) === undefined ? model.decide?.(kept, calls) : undefined;
    if (decision === undefined) return undefined;
    if (!decision.linearizable) return decision;
  }
  return undefined;
}

/** The search decides fewer operations within milliseconds. */
const DEPTH_FIRST_FROM = 1_000;

function judge(
  model: Model,
  name: string,
  kept: readonly Operation[],
  calls: readonly Call[],
  spending: Spending,
): Violation | Verdict {
  const where = whereOf(name);
  const decision = model.decide?.(kept, calls) ?? violationIn(beginsOf(kept), model, spending);
  if (decision !== undefined) {
    if (decision.linearizable) return pass();
    const blamed = blame(model, name, kept, calls);
    if (blamed !== undefined) return blamed;
    const core: Core = decision.isSmallest
      ? { operations: decision.operations, from: 0, stopped: undefined }
      : minimal(model, decision.operations, Number.POSITIVE_INFINITY, spending);
    return { reason: `no order of the operations${where} explains them: ${decision.reason}`, core, first: [] };
  }

  const problem = problemOf(model, kept, calls);
  if (kept.length >= DEPTH_FIRST_FROM && model.name === 'register' && findsOrder(problem, model, spending))
    return pass();
  const result = search(problem, model, spending);
  if (result.linearizable === true) return pass();
  if (result.linearizable === undefined) {
    return inconclusive(`${result.reason}${where}`, decidedBefore(result.event, problem.events, kept));
  }

  const blamed = blame(model, name, kept, calls);
  if (blamed !== undefined) return blamed;
  const culprit = ~problem.events[result.event]!;
  const operation = kept[culprit]!;
  const states = result.states.slice(0, 5).map((state) => short(inText(state), 80));
  const more = result.states.length > states.length ? ' or others' : '';
  const couldBe = states.length === 0 ? '' : `, when the state could only be ${states.join(' or ')}${more}`;
  const core = minimal(model, kept, operation.completedAt, spending);
  const whatever = core.from === 0 ? '' : `, whatever came before event ${indexAt(core.from, kept)}`;
  const what = inWords(model, calls[culprit]!);
  return {
    reason: `no order of the operations${where} explains ${named(operation, what)}${couldBe}${whatever}`,
    core,
    first: [],
  };
}

function blame(model: Model, name: string, kept: readonly Operation[], calls: readonly Call[]): Violation | undefined {
  const witness = model.blame?.(kept, calls);
  if (witness === undefined) return undefined;
  const { reason, operations: all } = witness;
  const core = { operations: all, from: 0, stopped: undefined };
  return { reason: name === '' ? reason : `key ${JSON.stringify(name)}: ${reason}`, core, first: all.slice(0, 2) };
}

/**
 * The lines of the operations that the reason names, then of the others in the order of the history; and a note in front where there may be fewer that show as
 * much. `refused` are those that were said to have failed, and must have happened.
 */
function violation({ reason, core, first }: Violation, refused: readonly Operation[]): Verdict {
  const lines = [...refused, ...core.operations].filter((one) => !first.includes(one)).flatMap(linesOf);
  lines.sort((one, other) => Number(one.index) - Number(other.index));
  const [source] = refused;
  return fail(source === undefined ? reason : `${reason}; ${saidToHaveFailed(source)}`, [
    ...(core.stopped === undefined ? [] : [{ note: core.stopped }]),
    ...first.flatMap(linesOf),
    ...lines,
  ]);
}

/** States may hold numbers that JSON does not know. */
const inText = (state: unknown): string =>
  JSON.stringify(state, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part));

const inWords = (model: Model, call: Call): string =>
  short(model.describe?.(call) ?? `${call.f} ${JSON.stringify(call.result ?? call.value)}`, 80);

/** The number of the event at a position: of operations that were put in front of a history, nobody counts the events. */
function indexAt(position: number, kept: readonly Operation[]): number {
  const found = kept.find(({ invokedAt, completedAt }) => invokedAt === position || completedAt === position);
  return (found?.invokedAt === position ? found.invocation : found?.completion)?.index ?? position;
}

/** Events of the whole history up to which the object surely behaved. */
function decidedBefore(event: number, events: Int32Array, kept: readonly Operation[]): DecidedPrefix {
  const code = events[event];
  if (code === undefined) return { events: 0 };
  return { events: code >= 0 ? kept[code]!.invokedAt : kept[~code]!.completedAt };
}
