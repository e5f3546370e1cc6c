import {
  type History,
  type HistoryEvent,
  isOperation,
  type Json,
  type Note,
  type OperationEvent,
} from '../history/history.ts';
import { keysOfPair, keysOfSteps, separateKeysInValues } from '../history/key-types.ts';
import { givenBy, type Operation, operations } from '../history/operations.ts';
import { isSteps } from '../transactions/transaction.ts';
import { isKeyed, keyed, type Reading } from './keyed.ts';
import { quotesKeys } from './quotes.ts';
import { inSteps, meantBy } from './values.ts';
import { isGiving, isHarmless, wordOf } from './words.ts';

/** A history as a model can judge it. */
export interface Understood {
  /** What the model knows, in its own words. Indexes are those of the history as it was told. */
  readonly history: History;
  readonly notes: readonly Note[];
  /** Operations that may have changed the object in a way that nobody can tell. They are not in the history. */
  readonly doubts: readonly Doubt[];
}

export interface Doubt {
  readonly operation: Operation;
  /** Why nobody can tell, with the operation as the subject. */
  readonly why: string;
}

export interface UnderstandingOptions {
  /** Whether values are pairs of a key and a value; by default as they look. */
  readonly isKeyed?: boolean;
  /** Names of operations that change nothing. */
  readonly leaveOut?: readonly string[];
}

/** Models whose operations are told by their steps. */
const OF_STEPS: readonly string[] = ['list-append', 'rw-register', 'long-fork'];

/** Translates a history into the words of a model, whatever its recorder called things. */
export function understood(told: History, model: string, options: UnderstandingOptions = {}): Understood {
  const notes = [...(told.notes ?? [])];
  const isOfSteps = OF_STEPS.includes(model);
  const words = new Map<string, string | undefined>();
  const wordFor = (f: string): string | undefined => {
    if (!words.has(f)) words.set(f, wordOf(model, f));
    return words.get(f);
  };

  let { events } = told;
  const reading = readingOf(model, wordFor);
  if (options.isKeyed ?? isKeyed(events, reading)) {
    events = keyed(events, reading);
    const why = options.isKeyed
      ? 'as --keyed says'
      : 'since every value is a pair; --keyed no takes them as they stand';
    notes.push({ about: 'keys', text: `values are taken as pairs of a key and a value, ${why}` });
  }

  const simple = isOfSteps ? undefined : renamed(events, model, wordFor);
  const isPlain = isOfSteps && events.every((event) => !isOperation(event) || saysSteps(event));
  if (options.leaveOut === undefined && (isPlain || simple !== undefined)) {
    return { history: { events: simple ?? events }, notes, doubts: [] };
  }

  const all = operations({ events });
  // Where some values were told only at the end, one that was not told at all is unknown, not null.
  const isToldLate = all.some(
    (operation) => isGiving(wordFor(operation.f)) && operation.value === null && givenBy(operation) !== null,
  );
  const translated = new Map<HistoryEvent, HistoryEvent>();
  const strange: Doubt[] = [];
  const leftOut = new Set<string>();
  const keys = new Set<string | undefined>();
  for (const operation of all) {
    const { f, invocation, completion, outcome, key } = operation;
    const meant = isOfSteps ? stepsOf(operation, model) : meaningOf(operation, model, wordFor(f), isToldLate);
    if (options.leaveOut?.includes(f)) {
      leftOut.add(f);
    } else if (typeof meant !== 'string') {
      keys.add(key);
      translated.set(invocation, { ...invocation, f: meant.f, value: meant.value });
      if (completion !== undefined) translated.set(completion, { ...completion, f: meant.f, value: meant.answer });
    } else if (isHarmless(f)) {
      leftOut.add(f);
    } else if (outcome !== 'fail') {
      strange.push({ operation, why: meant });
    }
  }

  // What was done to keys that the model sees nothing of is none of its business.
  const isElsewhere = ({ operation: { key } }: Doubt) => key !== undefined && keys.size > 0 && !keys.has(key);
  for (const doubt of strange) if (isElsewhere(doubt)) leftOut.add(doubt.operation.f);
  if (leftOut.size > 0) {
    notes.push({ about: 'left out', text: `left out, since they change nothing here: ${[...leftOut].join(', ')}` });
  }
  return {
    history: { events: events.flatMap((event) => (isOperation(event) ? (translated.get(event) ?? []) : event)) },
    notes,
    doubts: strange.filter((doubt) => !isElsewhere(doubt)),
  };
}

/** The history with keys such as 1 and "1" kept apart, where they stand within values. */
export function withKeysApart(history: History, model: string, options: UnderstandingOptions): History {
  const { events, notes = [] } = history;
  const isOfPairs = options.isKeyed ?? isKeyed(events, readingOf(model));
  if (!isOfPairs && !(OF_STEPS.includes(model) && quotesKeys(events) && keepsKeyTypes(history))) return history;
  const separated = separateKeysInValues(events, isOfPairs ? keysOfPair : keysOfSteps);
  return separated === undefined ? history : { events: separated.events, notes: [...notes, separated.note] };
}

/** A recorder that changes the type of a key within one transaction means nothing by its quotes. */
const keepsKeyTypes = (history: History): boolean =>
  operations(history).every(({ value, completion }) => {
    const returned = completion?.value;
    if (!Array.isArray(value) || !Array.isArray(returned) || returned.length !== value.length) return true;
    return value.every((step, at) => typeof step?.[1] === typeof returned[at]?.[1]);
  });

/** What a model makes of values that may hold keys. */
export const readingOf = (model: string, wordFor = (f: string) => wordOf(model, f)): Reading => ({
  mayHold: (f, value) =>
    OF_STEPS.includes(model) ? isSteps(inSteps(value)) : meantBy(model, wordFor(f) ?? '', value) !== undefined,
  isAsking: (f) => ASKING.includes(wordFor(f) ?? ''),
});

/** Operations that give nothing. */
const ASKING = ['read', 'get', 'dequeue', 'pop', 'poll', 'drain'];

/** Whether a line of a transaction needs no translation. */
const saysSteps = ({ type, f, value }: OperationEvent): boolean =>
  isSteps(value) ||
  (type !== 'invoke' && (value === null || type !== 'ok')) ||
  (f === 'txn' && Array.isArray(value) && value.length === 0);

/** The events with the model's names, where nothing but names is different; undefined where more is. */
function renamed(
  events: readonly HistoryEvent[],
  model: string,
  wordFor: (f: string) => string | undefined,
): readonly HistoryEvent[] | undefined {
  let isSame = true;
  for (const event of events) {
    if (!isOperation(event)) continue;
    const { type, f, value } = event;
    const word = wordFor(f);
    if (word === undefined || word === 'delete') return undefined;
    if (type === 'invoke' && isGiving(word) && (value === null || meantBy(model, word, value) !== value)) {
      return undefined;
    }
    if (word !== f) isSame = false;
  }
  if (isSame) return events;
  return events.map((event) => (isOperation(event) ? { ...event, f: wordFor(event.f)! } : event));
}

/** An operation in the words of the model. */
interface Meaning {
  readonly f: string;
  readonly value: Json;
  readonly answer: Json;
}

/** What an operation means to a model, or why it says nothing to it. */
function meaningOf(
  operation: Operation,
  model: string,
  word: string | undefined,
  isToldLate: boolean,
): Meaning | string {
  const { value, completion, outcome } = operation;
  if (word === undefined) return `which ${model} does not know`;
  const answer = completion?.value ?? null;
  if (word === 'delete') return { f: 'write', value: null, answer: null };
  if (!isGiving(word)) return { f: word, value, answer };
  const given = givenBy(operation);
  if (isToldLate && given === null && outcome === 'info') return 'whose value is not told';
  const meant = meantBy(model, word, given);
  return meant === undefined ? `whose value says nothing to ${model}` : { f: word, value: meant, answer };
}

function stepsOf({ f, value, completion }: Operation, model: string): Meaning | string {
  const asked = inSteps(value);
  const answer = inSteps(completion?.value ?? null);
  const isEmpty = f === 'txn' && Array.isArray(asked) && asked.length === 0;
  return isSteps(asked) || isSteps(answer) || isEmpty
    ? { f: 'txn', value: asked, answer }
    : `${Array.isArray(asked) ? 'of whose steps one is of a kind that' : 'which'} ${model} does not know`;
}
