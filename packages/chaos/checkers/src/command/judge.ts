import type { Checker } from '../checker.ts';
import { type History, type HistoryEvent, isOperation, type Note, type OperationEvent } from '../history/history.ts';
import { type Evidence, inconclusive, type Verdict } from '../verdict.ts';
import { mayBeKeyed } from '../vocabulary/keyed.ts';
import { quotesKeys, withoutQuotes } from '../vocabulary/quotes.ts';
import {
  type Doubt,
  readingOf,
  type UnderstandingOptions,
  understood,
  withKeysApart,
} from '../vocabulary/understood.ts';

export interface Judgement {
  readonly verdict: Verdict;
  /** What was assumed or left out on the way. */
  readonly notes: readonly Note[];
}

type CheckerOf = (history: History) => Checker;

/**
 * Judges a history as it was recorded. What does not pass is looked at once more in the other ways in which it may have
 * been meant: a sound system is not to fail for the habits of its recorder.
 */
export function judge(told: History, model: string, options: UnderstandingOptions, checkerOf: CheckerOf): Judgement {
  const history = withKeysApart(told, model, options);
  const { verdict, notes } = inAnyReading(history, model, options, checkerOf);
  return { verdict: asTold(verdict, told, history), notes };
}

function inAnyReading(told: History, model: string, options: UnderstandingOptions, checkerOf: CheckerOf): Judgement {
  const judgement = judgedAs(told, model, options, checkerOf);
  if (judgement.verdict.verdict === 'pass' && !quotesKeys(told.events)) return judgement;

  const events = withoutQuotes(told.events);
  if (events !== undefined) {
    const note: Note = {
      about: 'numbers',
      text: 'numbers in quotes are taken as numbers, since some stand without them',
    };
    const plain = { events, notes: [...(told.notes ?? []), note] };
    const { verdict, notes } = judgedAs(plain, model, options, checkerOf);
    return { verdict: asTold(verdict, told, plain), notes };
  }

  const mayHoldKeys = options.isKeyed === undefined && mayBeKeyed(told.events, readingOf(model));
  if (judgement.verdict.verdict !== 'fail' || !mayHoldKeys) return judgement;
  const other = judgedAs(told, model, { ...options, isKeyed: true }, checkerOf);
  if (other.verdict.verdict !== 'pass') return judgement;
  const why = 'only if values are pairs of a key and a value are the operations explained';
  return { verdict: inconclusive(`${why}: say so by --keyed yes, or --keyed no`), notes: judgement.notes };
}

/**
 * Operations that may have changed the object in a way that nobody can tell make the
 * verdict inconclusive, unless what came before them is bad by itself.
 */
function judgedAs(told: History, model: string, options: UnderstandingOptions, checkerOf: CheckerOf): Judgement {
  const { history, notes, doubts } = understood(told, model, options);
  const check = (judged: History) => asTold(checkerOf(judged).check(judged), told, judged);
  if (doubts.every(({ operation }) => operation.outcome === 'info')) {
    // What may not have happened need not have happened: a good history is good without it.
    const verdict = check(history);
    if (doubts.length === 0 || verdict.verdict !== 'fail') return { verdict, notes };
  }

  const sure = check(before(doubts, history));
  if (sure.verdict === 'fail') return { verdict: sure, notes };
  const [{ operation, why }] = doubts as readonly [Doubt, ...Doubt[]];
  const others = [...new Set(doubts.map((doubt) => doubt.operation.f))].filter((f) => f !== operation.f);
  const more = others.length === 0 ? '' : `; also ${others.join(', ')}`;
  const what = `"${operation.f}" (event ${operation.invocation.index}), ${why}, may have changed what the others saw`;
  const advice = `if not: --leave-out ${[operation.f, ...others].join(',')}`;
  const decided = sure.verdict === 'pass' ? { events: operation.invokedAt } : undefined;
  return { verdict: inconclusive(`${what}${more}; ${advice}`, decided), notes };
}

/** The history up to the first operation of which nobody can tell what it did; other keys go on. */
function before(doubts: readonly Doubt[], { events }: History): History {
  const endOf = new Map<string | undefined, number>();
  for (const { operation } of doubts) {
    const { key, invocation } = operation;
    endOf.set(key, Math.min(endOf.get(key) ?? Number.POSITIVE_INFINITY, invocation.index));
  }
  return {
    events: events.filter((event) => {
      if (!isOperation(event)) return true;
      const end = Math.min(
        endOf.get(event.key) ?? Number.POSITIVE_INFINITY,
        endOf.get(undefined) ?? Number.POSITIVE_INFINITY,
      );
      return event.index < end;
    }),
  };
}

/** The verdict with its evidence as it stands in the history, not as it was translated. */
function asTold(verdict: Verdict, told: History, judged: History): Verdict {
  if (verdict.verdict !== 'fail' || judged.events === told.events) return verdict;
  const lines = new Map<number, HistoryEvent>();
  for (const event of told.events) if (!isOperation(event) || !event.isAssumed) lines.set(event.index, event);
  const isLine = (item: Evidence): boolean =>
    typeof item.index === 'number' && isOperation(item as unknown as OperationEvent);
  return {
    ...verdict,
    evidence: verdict.evidence.map((item) => (isLine(item) ? { ...lines.get(item.index as number) } : item)),
  };
}
