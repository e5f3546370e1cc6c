import type { History, Json, OperationEvent } from '../history/history.ts';

type Step = readonly [f: string, key: Json, value: Json];

interface Action {
  readonly process: number;
  steps: readonly Step[];
  outcome: string;
}

/** A read of what others wrote: whose value it saw (−1: nobody's), of which key, at which step. */
interface Sight {
  readonly reader: number;
  readonly key: string;
  readonly writer: number;
  readonly at: number;
}

/** Which consistency models a history of a few transactions keeps, by their definitions. */
export type Kept = Readonly<Record<(typeof NAMES)[number], boolean>>;

const NAMES = [
  'read-committed',
  'monotonic-atomic-view',
  'monotonic-reads',
  'monotonic-writes',
  'read-your-writes',
  'writes-follow-reads',
  'read-atomic',
  'causal',
  'snapshot-isolation',
] as const;

/**
 * Tries every order in which the transactions may have committed, for each model, written from the definitions without
 * a line of the checkers: Adya (1999) for read committed and snapshot isolation, Terry et al., "Session Guarantees for
 * Weakly Consistent Replicated Data" (1994), Cerone, Bernardi and Gotsman, "A Framework for Transactional Consistency
 * Models with Atomic Visibility" (2015) for the others. For histories of at most seven transactions.
 */
export function keptByForce(history: History): Kept {
  const none = Object.fromEntries(NAMES.map((name) => [name, false])) as Kept;
  const actions = actionsOf(history);
  const name = (value: Json) => JSON.stringify(value);

  /** Elements of a read; of a register, the one value. */
  const elements = (value: Json): readonly Json[] => (Array.isArray(value) ? value : value === null ? [] : [value]);
  const isList = actions.some(({ steps }) => steps.some(([f]) => f === 'append'));

  // Who wrote what, and whether it was the writer's last word on the key.
  const writerOf = new Map<string, number>();
  const isLast = new Set<string>();
  actions.forEach(({ steps }, action) => {
    const last = new Map<string, string>();
    for (const [f, key, value] of steps) {
      if (f === 'r') continue;
      writerOf.set(`${name(key)} ${name(value)}`, action);
      last.set(name(key), `${name(key)} ${name(value)}`);
    }
    for (const place of last.values()) isLast.add(place);
  });

  const seen = new Set<number>();
  for (const { steps, outcome } of actions) {
    if (outcome !== 'ok') continue;
    for (const [f, key, value] of steps) {
      if (f !== 'r') continue;
      for (const element of elements(value)) seen.add(writerOf.get(`${name(key)} ${name(element)}`) ?? -1);
    }
  }
  const isThere = actions.map(({ outcome }, action) => outcome === 'ok' || (outcome === 'info' && seen.has(action)));

  let isInternal = true;
  const sights: Sight[] = [];
  const orders = new Map<string, readonly string[]>();
  for (const [reader, { steps, outcome }] of actions.entries()) {
    if (outcome !== 'ok') continue;
    const own = new Map<string, Json[]>();
    const before = new Map<string, string>();
    for (const [at, [f, keyName, value]] of steps.entries()) {
      const key = name(keyName);
      if (f === 'append') own.set(key, [...(own.get(key) ?? []), value]);
      if (f === 'w') own.set(key, [value]);
      if (f !== 'r') continue;
      let told = elements(value);
      if (new Set(told.map(name)).size < told.length) return none;
      const mine = own.get(key) ?? [];
      const tail = told.slice(Math.max(0, told.length - mine.length));
      if (name(tail) === name(mine)) told = told.slice(0, told.length - mine.length);
      else isInternal = false;
      if (!isList && mine.length > 0 && name(tail) === name(mine)) continue;
      if ((before.get(key) ?? name(told)) !== name(told)) isInternal = false;
      before.set(key, name(told));

      const places = told.map((element) => `${key} ${name(element)}`);
      if (places.some((place) => !writerOf.has(place))) return none;
      if (places.some((place) => actions[writerOf.get(place)!]!.outcome === 'fail')) return none;
      const known = orders.get(key) ?? [];
      const [shorter, longer] = known.length < places.length ? [known, places] : [places, known];
      if (isList && shorter.some((place, index) => longer[index] !== place)) return none;
      orders.set(key, longer);
      const last = places[places.length - 1];
      if (last === undefined) sights.push({ reader, key, writer: -1, at });
      // Who reads what he wrote before contradicts himself at most; who reads what he has yet to write depends on himself.
      else if (steps.slice(0, at).some(([other, at, said]) => other !== 'r' && `${name(at)} ${name(said)}` === last)) {
        isInternal = false;
      } else if (writerOf.get(last) === reader) return none;
      else if (!isLast.has(last)) return none;
      else sights.push({ reader, key, writer: writerOf.get(last)!, at });
    }
  }

  const there = actions.flatMap((_, action) => (isThere[action] ? [action] : []));
  const arrangements = permutations(there);
  const writes = (action: number, key: string) =>
    actions[action]!.steps.some(([f, other]) => f !== 'r' && name(other) === key);
  const follows = (one: number, other: number) => one < other && actions[one]!.process === actions[other]!.process;
  const reads = (reader: number, writer: number) =>
    sights.some((sight) => sight.reader === reader && sight.writer === writer);
  const pairs = there.flatMap((one) => there.map((other) => [one, other] as const));

  // What is told of the order of versions: lists show it.
  const told: (readonly [number, number])[] = pairs.filter(([one, other]) => reads(other, one));
  if (isList) {
    for (const [key, order] of orders) {
      const writers = order.map((place) => writerOf.get(place)!);
      for (const action of there) {
        const isUnseen = actions[action]!.steps.some(
          ([f, other, value]) => f === 'append' && name(other) === key && !order.includes(`${key} ${name(value)}`),
        );
        if (isUnseen) for (const writer of writers) if (writer !== action) told.push([writer, action]);
      }
      writers.forEach((one, at) => {
        for (const other of writers.slice(at + 1)) if (one !== other) told.push([one, other]);
      });
    }
  }

  const closure = new Set(pairs.filter(([a, b]) => follows(a, b) || reads(b, a)).map(([a, b]) => `${a} ${b}`));
  for (const middle of there)
    for (const [a, b] of pairs)
      if (closure.has(`${a} ${middle}`) && closure.has(`${middle} ${b}`)) closure.add(`${a} ${b}`);

  /** Whether transactions can be ordered so that each read sees the last of the writers that it must not miss. */
  const canBe = (
    isBefore: (one: number, other: number) => boolean,
    mustSee: (writer: number, sight: Sight) => boolean,
  ): boolean => {
    const needed = [...told, ...pairs.filter(([one, other]) => isBefore(one, other))];
    for (const sight of sights) {
      for (const writer of there) {
        if (writer === sight.writer || !writes(writer, sight.key) || !mustSee(writer, sight)) continue;
        if (sight.writer === -1) return false;
        needed.push([writer, sight.writer]);
      }
    }
    return arrangements.some((order) => needed.every(([one, other]) => order.indexOf(one) < order.indexOf(other)));
  };
  const nothing = () => false;
  const seenBefore = (writer: number, action: number) =>
    there.some((other) => follows(other, action) && reads(other, writer));

  return {
    'read-committed': canBe(nothing, nothing),
    'monotonic-atomic-view': canBe(nothing, (writer, { reader, at }) =>
      sights.some((sight) => sight.reader === reader && sight.writer === writer && sight.at < at),
    ),
    'monotonic-reads': canBe(nothing, (writer, { reader }) => seenBefore(writer, reader)),
    'read-your-writes': canBe(nothing, (writer, { reader }) => follows(writer, reader)),
    'monotonic-writes': canBe(
      (one, other) => follows(one, other) && isWriter(actions[one]!) && isWriter(actions[other]!),
      (writer, { reader }) => there.some((other) => follows(writer, other) && reads(reader, other)),
    ),
    'writes-follow-reads': canBe(
      (one, other) => isWriter(actions[other]!) && seenBefore(one, other),
      (writer, { reader }) =>
        there.some((other) => reads(reader, other) && (reads(other, writer) || seenBefore(writer, other))),
    ),
    'read-atomic': isInternal && canBe(nothing, (writer, { reader }) => reads(reader, writer)),
    causal:
      isInternal &&
      canBe(
        (one, other) => closure.has(`${one} ${other}`),
        (writer, { reader }) => closure.has(`${writer} ${reader}`),
      ),
    'snapshot-isolation': isInternal && isSnapshot(),
  };

  /** Whether some order of commits leaves no cycle but with two anti-dependencies in a row. */
  function isSnapshot(): boolean {
    return arrangements.some((order) => {
      if (!told.every(([one, other]) => order.indexOf(one) < order.indexOf(other))) return false;
      const dependencies = pairs.filter(
        ([one, other]) =>
          one !== other &&
          (reads(other, one) ||
            (order.indexOf(one) < order.indexOf(other) &&
              actions[one]!.steps.some(([f, key]) => f !== 'r' && writes(other, name(key))))),
      );
      const missed = pairs.filter(([reader, over]) =>
        sights.some(
          (sight) =>
            sight.reader === reader &&
            over !== reader &&
            over !== sight.writer &&
            writes(over, sight.key) &&
            (sight.writer === -1 || order.indexOf(sight.writer) < order.indexOf(over)),
        ),
      );
      const steps = new Set(dependencies.map(([a, b]) => `${a} ${b}`));
      for (const [a, b] of dependencies) for (const [c, d] of missed) if (b === c) steps.add(`${a} ${d}`);
      for (const middle of there)
        for (const [a, b] of pairs)
          if (steps.has(`${a} ${middle}`) && steps.has(`${middle} ${b}`)) steps.add(`${a} ${b}`);
      return there.every((action) => !steps.has(`${action} ${action}`));
    });
  }
}

const isWriter = ({ steps }: Action): boolean => steps.some(([f]) => f !== 'r');

function actionsOf(history: History): readonly Action[] {
  const open = new Map<number, Action>();
  const all: Action[] = [];
  for (const { process, type, value } of history.events as readonly OperationEvent[]) {
    if (type === 'invoke') {
      const action = { process, steps: value as unknown as readonly Step[], outcome: 'info' };
      open.set(process, action);
      all.push(action);
      continue;
    }
    const action = open.get(process)!;
    action.outcome = type;
    if (type === 'ok') action.steps = value as unknown as readonly Step[];
  }
  return all;
}

function permutations(items: readonly number[]): readonly (readonly number[])[] {
  if (items.length === 0) return [[]];
  return items.flatMap((item) => permutations(items.filter((other) => other !== item)).map((rest) => [item, ...rest]));
}
