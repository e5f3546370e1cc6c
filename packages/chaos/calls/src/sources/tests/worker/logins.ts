import { ADD_USER_PATH, HEADERS } from '@qflow/adapters';
import type { Json } from '@qflow/checkers';
import { groupsOf } from '@qflow/core';
import { leavesOf } from '@qflow/systems';
import { type HttpResponse, jsonIn } from '../../../instruments/http/message.ts';
import type { Checkpoint } from '../../../instruments/rewind/timeline.ts';
import { footprintIn, isSuccess } from '../../../plan/model/exchange.ts';
import { isSignIn } from '../../../plan/model/invocation.ts';
import { type Found, isSameRow, type Rows } from '../../../plan/model/rows.ts';
import {
  freshOf,
  type LoginOfTest,
  loginOf,
  valuesIn,
  withHeaders,
  withLogin,
  withValues,
} from '../../../plan/model/values.ts';
import type { Replay } from '../observation.ts';
import type { ReplayResult } from './replay.ts';
import type { Sendable } from './test-run.ts';

/** So many users are tried from each source. */
const MOST_USERS = 3;
const SHORTEST_TOKEN = 8;

/** The means of one pause. */
export interface Trials {
  /** The rows before its request. */
  readonly rows: Rows;
  /** The earlier requests of its test. */
  readonly earlier: readonly Sendable[];
  /** The latest requests of its test and its set-ups that have a password, such as a registration and a login. */
  readonly signIns: readonly Sendable[];
  /** Those of the observed run, the likeliest first. */
  logins(): readonly LoginOfTest[];
  /** @param from `now` goes on from the last request. Default: the state before the pause's request. */
  send(request: Sendable, from?: Checkpoint | 'now'): Promise<ReplayResult>;
  checkpoint(): Promise<Checkpoint>;
}

/** A request that may be another user's. */
export interface LoginCandidate {
  readonly request: Sendable;
  /** The state that has this user, where the test lacks one. */
  readonly from?: Checkpoint;
}

/** The cookies that a response sets, by their names. */
export const cookiesOf = (response: HttpResponse | undefined): ReadonlyMap<string, string> =>
  new Map(
    (response?.headers['set-cookie'] ?? []).map((line) => {
      const [, name = '', text = ''] = /^([^=]*)=([^;]*)/.exec(line) ?? [];
      return [name, text];
    }),
  );

/**
 * Gives the request with the login of other users, a list for each source. Only a replay tells whether one is another user.
 * @param own has the footprint of the request
 */
export async function* withOtherUsers(
  request: Sendable,
  own: Replay,
  trials: Trials,
): AsyncIterable<readonly LoginCandidate[]> {
  const login = loginOf(request.invocation);
  const known = [
    ...trials.earlier.toReversed().map(({ invocation }) => ({ login: loginOf(invocation), test: request.test })),
    ...trials.logins(),
  ].filter((one) => Object.keys(one.login).length > 0);
  const distinct = groupsOf([{ login, test: request.test }, ...known], (one) => JSON.stringify(one.login));
  for (const [one] of distinct.slice(1, 1 + 2 * MOST_USERS))
    yield [{ request: { ...withLogin(request, one.login), test: one.test } }];

  yield* withOtherRows(request, own, trials.rows);
  if (own.invocation.kind !== 'request') return;
  if (own.hasDjango) yield* withUsersOfDjango(request, trials);
  if (Object.keys(login).length === 0 || isSignIn(own.invocation)) return;
  for (const signIns of signInsOfOthers(trials)) yield await withNewLogin(request, signIns, trials);
}

/** A key, a token or a user's id names a row that the entry only refers to. Another row of that table has another owner. */
function withOtherRows(request: Sendable, own: Replay, rows: Rows): readonly (readonly LoginCandidate[])[] {
  const { namings, written } = footprintIn(own);
  const isOfUser = ({ row }: Found): boolean =>
    written.some(({ parents }) => parents.some((one) => isSameRow(one, row))) &&
    !written.some((one) => isSameRow(one, row));
  const ofHeaders = namings.filter(({ value }) => value.part === 'header');
  const ofFields = Object.keys(loginOf(request.invocation)).length === 0 ? namings.filter(isOfUser) : [];
  return [...ofHeaders, ...ofFields].slice(0, MOST_USERS).map(({ row, column, value: { place } }) =>
    rows
      .latestIn(row.table, MOST_USERS)
      .filter((other) => !isSameRow(other, row) && other.cells[column])
      .map(({ cells }) => ({
        request: withValues(request, (one) => (one.place === place ? cells[column] : undefined)),
      })),
  );
}

/** The adapter logs in the other users of the test, and then a copy of the present one. */
async function* withUsersOfDjango(request: Sendable, trials: Trials): AsyncIterable<readonly LoginCandidate[]> {
  const asUser = (place: number): Sendable => withHeaders(request, { [HEADERS.user]: String(place) });
  yield Array.from({ length: MOST_USERS }, (_, place) => ({ request: asUser(place) }));
  const invocation = { ...request.invocation, method: 'POST', url: ADD_USER_PATH };
  const { replay } = await trials.send({ ...request, invocation, route: undefined });
  if (replay.changes.length > 0) yield [{ request: asUser(0), from: await trials.checkpoint() }];
}

/** The test's own way to log in: for another stored user with the same password, and then for a new user. */
function signInsOfOthers({ signIns, rows }: Trials): readonly (readonly Sendable[])[] {
  const last = signIns.at(-1);
  if (last === undefined) return [];
  const cellsWith = (text: string): readonly Found[] =>
    text.length < 3
      ? []
      : rows.tables.map((table) => rows.holding(table, text)).flatMap((all) => (all.length <= 2 ? all : []));
  const names = new Map(
    signIns
      .flatMap(valuesIn)
      .filter(({ part, name }) => part === 'field' && /mail|name|user|login|ident|phone/i.test(name))
      .map(({ text }) => [text, cellsWith(text)[0]] as const)
      .filter(([, found]) => found !== undefined),
  );
  const user = valuesIn(last)
    .map(({ text }) => names.get(text))
    .find(Boolean);
  if (user === undefined) return [];
  const stored = rows
    .latestIn(user.row.table, MOST_USERS)
    .filter((row) => !isSameRow(row, user.row))
    .map(({ cells }) => [withValues(last, ({ text }) => (names.get(text) === user ? cells[user.column] : undefined))]);
  const fresh = signIns.map((one) => withValues(one, ({ text }) => (names.has(text) ? freshOf(text) : undefined)));
  return [...stored.slice(0, 1), fresh];
}

async function withNewLogin(
  request: Sendable,
  signIns: readonly Sendable[],
  trials: Trials,
): Promise<readonly LoginCandidate[]> {
  const responses: HttpResponse[] = [];
  for (const [place, one] of signIns.entries()) {
    const { replay, response } = await trials.send(one, place === 0 ? undefined : 'now');
    if (isSuccess(replay)) responses.push(response!);
  }
  const cookies = new Map(responses.flatMap((one) => [...cookiesOf(one)]));
  const tokens = responses
    .flatMap(({ body }) => leavesOf((jsonIn(body) ?? null) as Json))
    .flatMap(([, leaf]) => (typeof leaf === 'string' && leaf.length >= SHORTEST_TOKEN ? leaf : []));
  const cookie = loginOf(request.invocation).cookie ?? '';
  /** The new token has the form of the old one. */
  function tokenLike(old: string): string | undefined {
    const distanceOf = (one: string): number => Math.abs(one.length - old.length);
    const like = tokens.filter(
      (one) => one.split('.').length === old.split('.').length && distanceOf(one) <= old.length / 8,
    );
    return like.toReversed().sort((one, other) => distanceOf(one) - distanceOf(other))[0];
  }
  const other = withValues(request, ({ part, name, text }) => {
    if (part !== 'header') return undefined;
    return cookie.includes(`${name}=${text}`) ? cookies.get(name) : tokenLike(text);
  });
  const isNew = JSON.stringify(loginOf(other.invocation)) !== JSON.stringify(loginOf(request.invocation));
  return isNew ? [{ request: other, from: await trials.checkpoint() }] : [];
}
