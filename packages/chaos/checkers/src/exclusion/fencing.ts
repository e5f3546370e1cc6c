import type { Checker } from '../checker.ts';
import type { Json } from '../history/history.ts';
import { byKey, linesOf, type Operation, operations } from '../history/operations.ts';
import { fail, inconclusive, pass, type Verdict } from '../verdict.ts';
import { holdsByLock } from './holds.ts';
import { noLateWrite, tokensGrow } from './late-holders.ts';

export interface FencingOptions {
  /** Name of the operations that a resource accepts or refuses by token; `guarded-write` by default. */
  readonly f?: string;
  /** For a history of leases: whether the resource refuses old tokens; by default not. */
  readonly checksTokens?: boolean;
}

/**
 * A resource accepts no write from a former lock holder once it has accepted one from a later holder.
 *
 * Once it accepted a token, it accepts none below. Reads operations whose value, or answer, is `{token, …}`. Those
 * that overlap may have been accepted in either order, unless the answers number what was accepted, as `version`: then
 * that is the order, and no two processes may have one token. A history without such operations is read as leases: see `holdsByLock`.
 */
export function fencing(options: FencingOptions = {}): Checker {
  const { f = 'guarded-write', checksTokens = false } = options;
  return {
    name: 'fencing',
    meaning: 'A resource accepts no write from a former lock holder once it has accepted one from a later holder.',
    category: 'safety',
    advice:
      'The lock did not fence off a former holder (promises.fencing). Check that tokens come from a counter that is replicated synchronously, and that each write carries its token. The guarded resource has to keep the highest token that it has seen, and refuse every lower one.',
    isFinalOnceFailed: true,
    relaxedTo(terms) {
      return terms.fencing === true ? fencing({ checksTokens: true, ...options }) : this;
    },

    check(history) {
      const accepted = operations(history).filter((operation) => operation.f === f && operation.outcome === 'ok');
      const locks = accepted.length === 0 ? holdsByLock(history) : [];
      if (locks.length > 0) return checksTokens ? tokensGrow(locks) : noLateWrite(locks);
      const unmarked = accepted.find((operation) => Number.isNaN(tokenOf(operation)));
      if (unmarked !== undefined) return inconclusive(`event ${unmarked.invocation.index} carries no token`);

      for (const ofKey of byKey(accepted).values()) {
        const flaw = flawInTime(ofKey) ?? flawInVersions(ofKey);
        if (flaw !== undefined) return flaw;
      }
      return accepted.length > 0 ? pass([{ accepted: accepted.length }]) : inconclusive(`no "${f}" was accepted`);
    },
  };
}

function flawInTime(accepted: readonly Operation[]): Verdict | undefined {
  const byEnd = [...accepted].sort((one, other) => one.completedAt - other.completedAt);
  let highest: Operation | undefined;
  let ended = 0;
  for (const operation of accepted) {
    while (ended < byEnd.length && byEnd[ended]!.completedAt < operation.invokedAt) {
      const before = byEnd[ended]!;
      if (highest === undefined || tokenOf(before) > tokenOf(highest)) highest = before;
      ended += 1;
    }
    if (highest !== undefined && tokenOf(highest) > tokenOf(operation)) return staleAfter(highest, operation);
  }
  return undefined;
}

function flawInVersions(accepted: readonly Operation[]): Verdict | undefined {
  const inOrder = accepted
    .filter((operation) => !Number.isNaN(versionOf(operation)))
    .sort((one, other) => versionOf(one) - versionOf(other));
  for (const [place, operation] of inOrder.entries()) {
    const before = inOrder[place - 1];
    if (before === undefined || tokenOf(before) < tokenOf(operation)) continue;
    if (tokenOf(before) > tokenOf(operation)) return staleAfter(before, operation);
    if (before.process === operation.process) continue;
    return fail(`two processes had the token ${tokenOf(operation)}`, [...linesOf(before), ...linesOf(operation)]);
  }
  return undefined;
}

const staleAfter = (before: Operation, operation: Operation): Verdict =>
  fail(`a write with token ${tokenOf(operation)} was accepted after one with token ${tokenOf(before)}`, [
    ...linesOf(before),
    ...linesOf(operation),
  ]);

const tokenOf = (operation: Operation): number => numberIn(operation, 'token');
const versionOf = (operation: Operation): number => numberIn(operation, 'version');

/** What was answered counts before what was asked. */
function numberIn({ value, result }: Operation, field: string): number {
  for (const said of [result, value]) {
    const found = fieldOf(said, field);
    if (typeof found === 'number') return found;
  }
  return Number.NaN;
}

function fieldOf(value: Json | undefined, field: string): Json | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  return (value as { readonly [name: string]: Json })[field];
}
