import type { Json } from '@qflow/checkers';
import { MISMATCH, type Outcome } from '@qflow/core';
import { NOT_UNDERSTOOD } from '../system/understood.ts';
import { currentValuesIn, parseBody, reportsAbsence, reportsError, reportsMismatch } from './envelope.ts';
import type { Answer, Exchange } from './exchange.ts';
import type { PlainRequest } from './request-template.ts';

const EXCERPT_LENGTH = 160;

const isDone = ({ status }: Answer): boolean => status >= 200 && status < 300;
/** A sound server sends these under load or during a fault, whatever the request. */
const isTransient = ({ status }: Answer): boolean => status >= 500 || [408, 409, 421, 423, 425, 429].includes(status);
const contains = (answer: Answer, text?: string): boolean =>
  text !== undefined && !isTransient(answer) && answer.text.includes(text);

/** Only a 2xx without an error in its body acknowledges a write. After any other response it may have happened. */
export function outcomeOfWrite(answer: Exchange, asked: PlainRequest, value: Json): Outcome {
  if (answer.came !== 'answer') return unanswered(answer, 'info');
  if (isDone(answer) && !reportsError(parseBody(answer.text))) return { type: 'ok', value };
  return { type: 'info', error: isDone(answer) || isTransient(answer) ? summaryOf(answer) : strange(answer, asked) };
}

/** @param mismatch part of the response where another value is there */
export function outcomeOfCas(
  answer: Exchange,
  asked: PlainRequest,
  value: readonly Json[],
  mismatch?: string,
): Outcome {
  if (answer.came !== 'answer') return unanswered(answer, 'info');
  // Some APIs cannot expect the absence of a value, and reject the request.
  const rejections = [404, 409, 412, ...(value[0] === null ? [400, 422] : [])];
  const isMismatch =
    rejections.includes(answer.status) ||
    (mismatch === undefined ? isDone(answer) && reportsMismatch(parseBody(answer.text)) : contains(answer, mismatch));
  return isMismatch ? { type: 'fail', error: MISMATCH } : outcomeOfWrite(answer, asked, value);
}

/**
 * The value of a read, or null where the system says that it has none. A read changes nothing, so one that broke off failed.
 * @param nothing part of the response where there is no value
 */
export function outcomeOfRead(
  answer: Exchange,
  asked: PlainRequest,
  valuesIn: (text: string) => readonly string[],
  nothing?: string,
): Outcome {
  if (answer.came !== 'answer') return unanswered(answer, 'fail');
  if (answer.status === 404 || answer.status === 410) return { type: 'ok', value: null };
  if (isTransient(answer)) return { type: 'fail', error: summaryOf(answer) };
  const found = isDone(answer) ? currentValuesIn(answer.text, valuesIn) : [];
  if (found.length === 1) return { type: 'ok', value: found[0]! };
  if (found.length === 0 && contains(answer, nothing)) return { type: 'ok', value: null };
  if (found.length > 1 || !isDone(answer)) return { type: 'fail', error: strange(answer, asked) };

  const body = parseBody(answer.text);
  if (answer.status !== 202 && reportsAbsence(body)) return { type: 'ok', value: null };
  const error = reportsError(body) ? summaryOf(answer) : strange(answer, asked);
  return { type: 'fail', error: `${error}; where that means that there is nothing, say "nothing: TEXT"` };
}

/** A request and its response or error, in one line. Headers and the request's body may hold credentials, and stay out. */
export const transcriptOf = (answer: Exchange, { method, path }: PlainRequest): string =>
  `${method} ${path} ${answer.came === 'answer' ? `was answered with ${summaryOf(answer)}` : `failed: ${answer.why}`}`;

const unanswered = (came: Exclude<Exchange, Answer>, type: 'fail' | 'info'): Outcome => ({
  type: came.came === 'refusal' ? 'fail' : type,
  error: came.why,
});

/** An answer that says neither that it was done nor that it was not. */
const strange = (answer: Answer, asked: PlainRequest): string => `${NOT_UNDERSTOOD}: ${transcriptOf(answer, asked)}`;

const summaryOf = ({ status, reason, location, text }: Answer): string =>
  `${`${status} ${reason}`.trim()}${location === undefined ? '' : ` to ${location}`}${excerpt(text)}`;

function excerpt(text: string): string {
  const plain = text.replace(/\s+/g, ' ').trim();
  if (plain === '') return '';
  return ` and "${plain.length > EXCERPT_LENGTH ? `${plain.slice(0, EXCERPT_LENGTH)}…` : plain}"`;
}
