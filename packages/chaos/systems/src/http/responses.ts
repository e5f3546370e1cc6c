import type { Json } from '@qflow/checkers';
import { MISMATCH, type Outcome, REFUSED } from '@qflow/core';
import { maskedDocument } from '@qflow/host/secrets';
import { notUnderstood } from '../system/understood.ts';
import { Conventions } from './conventions.ts';
import { parseBody, reportsError, reportsMismatch } from './envelope.ts';
import type { Answer, Exchange } from './exchange.ts';
import type { PlainRequest } from './request-template.ts';

const EXCERPT_LENGTH = 200;
/** Leaves room for a long token, which masking shortens. */
const MASKED_LENGTH = 1_000;

interface Meaning {
  /** Whether a write has surely had no effect. */
  readonly isRejected?: true;
  /** Whether a sound server sends it under load or during a fault. Its body then says nothing about the key. */
  readonly isTransient?: true;
  /** Whether it hints at a wrong description, so that the run is inconclusive. */
  readonly isUnexpected?: true;
}

type Column = 'store' | 'application';

/** The meaning of a response that does not serve its request. The first row that matches the status counts. */
const table: readonly (Readonly<Record<Column, Meaning>> & { readonly status: RegExp })[] = [
  // With an error in its body.
  { status: /^2/, store: {}, application: {} },
  { status: /^401/, store: { isUnexpected: true }, application: { isRejected: true } },
  // A store may run out of quota after it has replicated a write. An application's rate limit stands before its handler.
  { status: /^429/, store: { isTransient: true }, application: { isTransient: true, isRejected: true } },
  { status: /^(408|409|421|423|425)/, store: { isTransient: true }, application: {} },
  { status: /^[5-9]/, store: { isTransient: true }, application: { isTransient: true } },
  { status: /^/, store: { isUnexpected: true }, application: {} },
];

export const meaningOf = (column: Column, status: number): Meaning =>
  table.find((row) => row.status.test(String(status)))![column];

export const isSuccess = ({ status }: Answer): boolean => status >= 200 && status < 300;
export const isGone = ({ status }: Answer): boolean => status === 404 || status === 410;

/** Whether a response has the text that the description gives under `nothing` or `mismatch`. */
export const says = (column: Column, answer: Answer, text?: string): boolean =>
  text !== undefined && !meaningOf(column, answer.status).isTransient && answer.text.includes(text);

/**
 * The outcome of a request that was not served.
 * @param unsure its type where the request may have been executed: `fail` for a read, which changes nothing
 */
export function failureOf(column: Column, answer: Exchange, asked: PlainRequest, unsure: 'info' | 'fail') {
  if (answer.came !== 'answer') {
    return { type: answer.came === 'refusal' ? 'fail' : unsure, error: answer.why, cause: answer.cause } as const;
  }
  const { isRejected, isUnexpected } = meaningOf(column, answer.status);
  const type = isRejected ? 'fail' : unsure;
  if (isUnexpected) return { type, ...notUnderstood(transcriptOf(answer, asked)) } as const;
  return { type, error: column === 'store' ? summaryOf(answer) : briefOf(answer), cause: 'status' } as const;
}

export const refusal = { type: 'fail', error: REFUSED, cause: 'status' } as const;

/** @param value of a write, or the pair of a cas */
export function outcomeOfWrite(
  answer: Exchange,
  asked: PlainRequest,
  value: Json,
  conventions = new Conventions(),
): Outcome {
  if (answer.came !== 'answer') return failureOf('store', answer, asked, 'info');
  if (conventions.refuses(answer)) return refusal;
  const isAcknowledged = conventions.acknowledges(answer, Array.isArray(value) ? value[1] : value);
  const outcome: Outcome = isAcknowledged ? { type: 'ok', value } : failureOf('store', answer, asked, 'info');
  // These statuses may explain a verdict. Other exchanges would only swell the history of a store.
  const { status } = answer;
  if (status !== 202 && (status < 400 || status >= 500)) return outcome;
  return { ...outcome, exchange: { request: `${asked.method} ${asked.path}`, response: briefOf(answer), status } };
}

/** The text by which a system says that a condition did not hold, or the text that its response then lacks. */
export type Mismatch = string | { readonly without: string };

/** Whether the condition of a write did not hold. */
export function isConflict(answer: Answer, mismatch?: Mismatch): boolean {
  if ([409, 412].includes(answer.status)) return true;
  if (typeof mismatch === 'string') return says('store', answer, mismatch);
  if (!isSuccess(answer)) return false;
  return mismatch === undefined ? reportsMismatch(parseBody(answer.text)) : !answer.text.includes(mismatch.without);
}

export function outcomeOfCas(
  answer: Exchange,
  asked: PlainRequest,
  value: readonly Json[],
  mismatch?: Mismatch,
  conventions = new Conventions(),
): Outcome {
  if (answer.came !== 'answer') return failureOf('store', answer, asked, 'info');
  // Some APIs cannot expect the absence of a value, and reject the request.
  const rejections = [404, ...(value[0] === null ? [400, 422] : [])];
  return rejections.includes(answer.status) || isConflict(answer, mismatch)
    ? { type: 'fail', error: MISMATCH, cause: 'status' }
    : outcomeOfWrite(answer, asked, value, conventions);
}

/** The value of a read, or null where the system says that it has none. A read changes nothing, so one that broke off failed. */
export function outcomeOfRead(
  answer: Exchange,
  asked: PlainRequest,
  valuesIn: (text: string) => readonly string[],
  conventions = new Conventions(),
): Outcome {
  if (answer.came !== 'answer') return failureOf('store', answer, asked, 'fail');
  const found = isSuccess(answer) ? conventions.valuesIn(answer, valuesIn) : [];
  if (found.length === 1) return { type: 'ok', value: found[0]! };
  if (isGone(answer) || (found.length === 0 && says('store', answer, conventions.nothing)))
    return { type: 'ok', value: null };
  if (!isSuccess(answer)) return failureOf('store', answer, asked, 'fail');
  const unexpected = { type: 'fail', ...notUnderstood(transcriptOf(answer, asked)) } as const;
  if (found.length > 1) return unexpected;

  if (answer.status !== 202 && conventions.reportsAbsence(answer)) return { type: 'ok', value: null };
  const failure = reportsError(parseBody(answer.text)) ? failureOf('store', answer, asked, 'fail') : unexpected;
  return { ...failure, error: `${failure.error}; where that means that there is nothing, say "nothing: TEXT"` };
}

/** A request and its response or error, in one line. Headers and the request's body may hold credentials, and stay out. */
export const transcriptOf = (answer: Exchange, { method, path }: PlainRequest): string =>
  `${method} ${path} ${answer.came === 'answer' ? `was answered with ${summaryOf(answer)}` : `failed: ${answer.why}`}`;

function summaryOf({ status, reason, location, text }: Answer): string {
  const body = excerpt(text, status >= 400);
  return `${`${status} ${reason}`.trim()}${location === undefined ? '' : ` to ${location}`}${body && ` and "${body}"`}`;
}

/** A response as the history of an application records it. */
export const briefOf = ({ status, location, text }: Answer): string =>
  `${status}${location === undefined ? '' : ` (location: ${location})`} ${excerpt(text, status >= 400)}`.trim();

/** The start of a body in one line, without the values of secret fields. */
export function excerpt(text: string, isRefusal = false): string {
  const prose = /^\s*<(!doctype|html)/i.test(text) ? text.replace(/<[^<>]*>|&nbsp;/g, ' ') : text;
  const plain = prose.replace(/[\s\p{Cc}]+/gu, ' ').trim();
  const masked = maskedDocument(plain.slice(0, MASKED_LENGTH), isRefusal);
  return masked.length > EXCERPT_LENGTH || plain.length > MASKED_LENGTH
    ? `${masked.slice(0, EXCERPT_LENGTH)}…`
    : masked;
}
