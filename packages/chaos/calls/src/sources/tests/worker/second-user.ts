import { groupsOf } from '@qflow/core';
import { haveCommonRow } from '../../../plan/conflicts/rows.ts';
import { changedCells, isTime } from '../../../plan/effects.ts';
import { footprintIn } from '../../../plan/model/exchange.ts';
import type { Invocation } from '../../../plan/model/invocation.ts';
import { cellsOf } from '../../../plan/model/rows.ts';
import { freshOf, loginOf, type Value, valuesIn, withLogin, withValues } from '../../../plan/model/values.ts';
import type { Replay } from '../observation.ts';
import { sendableOf } from './borrow.ts';
import { cookiesOf, type Trials, withOtherUsers } from './logins.ts';
import type { Sendable } from './test-run.ts';

const MOST_FRESH_TEXTS = 4;
const MOST_LOGINS = 12;

/** An entry, and the same one of another actor. Both start from the same state. */
export interface Rivals {
  readonly first: Replay;
  readonly second: Replay;
  readonly why: 'fresh values' | 'second user';
}

/**
 * A duplicate that the first request keeps from its work stands for no second actor: its address is taken, or its user is a member
 * already. This finds the copies that get past such a check.
 */
export async function rivalsOf(own: Replay, trials: Trials): Promise<readonly Rivals[]> {
  const { kind, address } = own.invocation;
  // Any other call takes its arguments from its test, and not from these bytes.
  if ((kind !== 'request' && address === undefined) || !mayTellActor(own)) return [];
  const request = sendableOf(own);
  const { replay: again, response } = await trials.send(request);
  if ((await trials.send(request, 'now')).replay.effect === own.effect) return [];

  // A registration replaces the session that it came with, and a second visitor does not share that.
  const { cookie, ...others } = loginOf(request.invocation);
  const replacesSession = [...cookiesOf(response)].some(
    ([name, text]) => cookie?.includes(`${name}=`) && !cookie.includes(`${name}=${text}`),
  );
  const fresh = await withFreshValues(replacesSession ? withLogin(request, others) : request, own, trials);
  const rivals: Rivals[] =
    fresh && haveCommonRow(own, fresh) ? [{ first: own, second: fresh, why: 'fresh values' }] : [];
  const base = fresh ?? { ...own, ...request };
  // New ids and random tokens differ in each run.
  const unsteady = differencesOf(own, again);
  let tries = 0;
  for await (const candidates of withOtherUsers(base, own, trials)) {
    for (const { request: other, from } of candidates) {
      if (++tries > MOST_LOGINS) return rivals;
      const { replay: second } = await trials.send(marked(other, 'by another user'), from);
      if (second.effect === undefined || second.untestedReason !== undefined) continue;
      // This source gives no other user, or the rows do not tell who has written them.
      if (differencesOf(base, second).every((name) => unsteady.includes(name))) break;
      const first = from === undefined ? own : (await trials.send(own, from)).replay;
      if (first.effect === own.effect && haveCommonRow(first, second))
        return [...rivals, { first, second, why: 'second user' } as const];
    }
  }
  return rivals;
}

const marked = (request: Sendable, actor: NonNullable<Invocation['actor']>): Sendable => ({
  ...request,
  invocation: { ...request.invocation, actor },
});

/** Whether it writes anything but the values that it was given. */
function mayTellActor(own: Replay): boolean {
  const given = valuesIn(own).map(({ text }) => text);
  return own.changes.some(
    (change) =>
      change.before === undefined ||
      changedCells(change).some(({ column, holdsTime }) => {
        const cell = cellsOf(change.after)[column];
        return !holdsTime && !(cell !== undefined && given.includes(cell));
      }),
  );
}

/** The request with other texts in its new rows. A text that it cannot do without, such as a kind, stays. */
async function withFreshValues(request: Sendable, own: Replay, trials: Trials): Promise<Replay | undefined> {
  const { namings, written } = footprintIn(own);
  const stored = written
    .flatMap(({ isNew, cells }) => (isNew ? Object.values(cells) : []))
    .map((one) => one.toLowerCase());
  // An edit also copies its texts into a history, and other tests have other edits.
  const edits = own.changes.flatMap(({ before, after }) => (before === undefined ? [] : Object.values(cellsOf(after))));
  const fixed = [...namings.map(({ value }) => value.text), ...edits];
  const all = valuesIn(own)
    .flatMap(({ part, text }) => (part === 'header' || fixed.includes(text) ? [] : text))
    .filter((text) => /[a-z]/i.test(text) && !isTime(text) && stored.includes(text.toLowerCase()));
  // An address or a single word is likelier to be unique than a sentence.
  const rankOf = (text: string): number => Number(!text.includes('@')) + Number(text.includes(' '));
  const texts = [...new Set(all)].sort((one, other) => rankOf(one) - rankOf(other)).slice(0, MOST_FRESH_TEXTS);
  async function replayWith(some: readonly string[]): Promise<Replay | undefined> {
    const isFresh = ({ part, text }: Value): boolean => part !== 'header' && some.includes(text);
    const fresh = withValues(request, (one) => (isFresh(one) ? freshOf(one.text) : undefined));
    const { replay } = await trials.send(marked(fresh, 'with fresh values'));
    return replay.effect === own.effect && replay.untestedReason === undefined ? replay : undefined;
  }

  let best = texts.length === 0 ? undefined : await replayWith(texts);
  if (best !== undefined || texts.length < 2) return best;
  const kept: string[] = [];
  for (const text of texts) {
    const replay = await replayWith([...kept, text]);
    if (replay !== undefined) kept.push(text);
    best = replay ?? best;
  }
  return best;
}

/** The values that a replay gives each column, and the old rows that it writes or refers to. */
function writingOf({ changes, footprint }: Replay): ReadonlyMap<string, string> {
  const cells = changes.flatMap(({ table, before, after }) => {
    const old = cellsOf(before);
    return Object.entries(cellsOf(after))
      .filter(([column, cell]) => cell !== old[column] && !isTime(cell))
      .map(([column, cell]) => [`${table}.${column}`, cell] as const);
  });
  const rows = (footprint?.written ?? [])
    .flatMap((row) => [...(row.isNew ? [] : [row]), ...row.parents])
    .map(({ table, key }) => [table, key] as const);
  return new Map(
    groupsOf([...cells, ...rows], ([name]) => name).map((same) => [
      same[0][0],
      same
        .map(([, text]) => text)
        .sort()
        .join(),
    ]),
  );
}

function differencesOf(first: Replay, second: Replay): readonly string[] {
  const one = writingOf(first);
  const other = writingOf(second);
  return [...new Set([...one.keys(), ...other.keys()])].filter((name) => one.get(name) !== other.get(name));
}
