import { type FixChange, type Frame, groupsOf, type NotTried, type TriedFix } from '@qflow/core';
import { uniq } from 'es-toolkit';
import { OWN_QUERY } from './terms.ts';

type Alike = readonly [FixChange, ...FixChange[]];

const TRANSACTIONS = {
  transaction: 'one transaction',
  'open-transaction': 'the transaction that the request has open on another connection',
  serializable: 'one serializable transaction',
};

const ERRORS = {
  duplicate: 'The loser of the race then gets the error of a duplicate key, which the code has to handle.',
  serialization: 'The loser of the race then gets a serialization failure, so the code has to repeat its transaction.',
};

const listed = (items: readonly string[]): string => new Intl.ListFormat('en').format(uniq(items));

const placeOf = ({ file, line, function: name }: Frame): string | undefined =>
  file === undefined ? name : line === undefined ? file : `${file}:${line}`;

const placesOf = (frames: readonly (Frame | undefined)[]): string =>
  listed(frames.flatMap((one) => (one && placeOf(one)) ?? []));

/** Such as `Lock the row of owners at boards.py:22, using FOR UPDATE.` */
export function sentenceOfFix({ changes, newErrors = [] }: TriedFix): string {
  const sentences = groupsOf(changes, ({ kind, code }) => `${kind} ${code}`).map(sentenceOfChanges);
  const shared = placesOf(changes.flatMap((one) => one.shared ?? []));
  if (shared) sentences.push(`Other code runs ${shared} too, so make the change there depend on a parameter.`);
  return [...sentences, ...newErrors.map((error) => ERRORS[error])].join(' ');
}

/** @param changes differ only in their places */
function sentenceOfChanges(changes: Alike): string {
  const [{ kind, table, columns = [], code, form, isOpen }] = changes;
  if (kind === 'unique-index') return `Make ${listed(columns)} unique in ${table}, using ${code}.`;
  if (kind === 'lock') return sentenceOfLocks(changes);
  if (form === 'first statement') return sentenceOfLevel(changes);
  if (isOpen)
    return `Make the transaction of ${listed(changes.map(spanOf))} serializable where it begins, as in ${code}.`;
  const each = uniq(changes.map(spanOf)).length > 1 && kind !== 'open-transaction' ? ' each' : '';
  const put = `Put ${listed(changes.map(spanOf))} into ${TRANSACTIONS[kind]}${each}`;
  const commits = placesOf(changes.flatMap((one) => one.commits ?? []));
  // Without a flush, the later calls would lack the generated keys.
  if (form === 'flush')
    return `${put}, on one session that commits only at the end.${commits && ` Replace the commit at ${commits} by ${code}.`}`;
  if (form === 'coroutine') return `${put}: move them into a function without async, and call that with ${code}.`;
  return `${put}, using ${code}.${commits && ` Remove the commit at ${commits}.`}`;
}

function sentenceOfLocks(changes: Alike): string {
  const [{ table, code, form, hasSnapshot }] = changes;
  const places = placesOf(changes);
  if (!places) return `Lock the row of ${table} where the request first reads it, as ${code} does.`;
  if (form !== OWN_QUERY) return `Lock the row of ${table} at ${places}, using ${code}.`;
  const reads = placesOf(changes.map(({ sentAt }) => sentAt));
  return [
    `Lock the row of ${table} just before ${places}, using ${code}.`,
    reads ? `Take the condition from the read at ${reads}, which other code runs too${conditionOf(changes[0])}.` : [],
    hasSnapshot ? "Go on with the row that this query returns, since MySQL's plain reads see an older snapshot." : [],
  ]
    .flat()
    .join(' ');
}

/** A helper may send several reads from one line. */
function conditionOf({ call = '' }: FixChange): string {
  const [, condition] = / where (.{1,120}?)(?: order by | limit |$)/.exec(call.replace(/::\w+|\w+\./g, '')) ?? [];
  return condition ? ` (${condition.replace(/^\(([^()]*)\)$/, '$1')})` : '';
}

function sentenceOfLevel(changes: Alike): string {
  const [{ code, library }] = changes;
  const [places, senders] = [placesOf(changes), placesOf(changes.map(({ sentAt }) => sentAt))];
  const before = places && `, which ${senders ? `${senders} sends for` : 'is sent at'} ${places}`;
  const ofTests = library === 'django' ? ' Its condition leaves the transaction of a TestCase alone.' : '';
  return `Make the transaction serializable before its first statement${before}, using ${code}.${ofTests}`;
}

function spanOf(change: FixChange): string {
  const { until = {} } = change;
  const [from, to] = [placeOf(change), placeOf(until)];
  if (from === undefined) return 'these calls';
  if (to === undefined) return `the calls from ${from} to the last write`;
  if (from === to) return `the calls at ${from}`;
  const isOneBlock = until.file === change.file && until.function === change.function && until.line! > change.line!;
  return isOneBlock
    ? `the calls from ${from} to line ${until.line}`
    : `the calls from the one at ${from} to the one at ${to}`;
}

const REASONS = {
  'not-repeatable': 'A single run cannot repeat this failure from the same state.',
  'no-repair': 'The tool has no such repair to try.',
  'still-fails': 'Its cases still failed under each repair that the proxy could make.',
  'shared-code': 'A repair has worked, but only in lines that other code runs too.',
  'lock-order':
    'A lock on one of those rows has worked, but may deadlock with a request that locks them in another order.',
  'no-time': 'The time of --for was over.',
};

export const notTried = (cause: keyof typeof REASONS): NotTried => ({ cause, why: REASONS[cause] });

/** @param call as in `the call to stripe` */
export const overOutsideCall = (call: string): NotTried => ({
  cause: 'outside-call',
  why: `A lock or a transaction would stay open during ${call}.`,
});

export const adviceAroundCall = (call: string): string =>
  `These writes commit separately, on both sides of ${call}. Undo the earlier ones after an error, or let a retry or a job finish the rest.`;

export function adviceOnLockOrder({ changes }: TriedFix): string {
  const locks = changes.filter(({ kind }) => kind === 'lock');
  const place = placesOf(locks) ? ` just before ${placesOf(locks)}` : '';
  return `Lock all rows of ${locks[0]!.table} that the request changes${place}, with one query that orders them by their key. Keep that transaction open until the last write.`;
}
