/** Many APIs respond with 200 to everything, and put the outcome into the body. This file reads their conventions. */

export type Field = readonly [name: string, value: unknown];

const DEEPEST = 4;

/** The body as JSON, or else as trimmed text. */
export function parseBody(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text.trim();
  }
}

export const isComposite = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Fields down to a depth, outer ones first. Names are normalised: `is_leader` and `IsLeader` become `isleader`. */
export function fieldsOf(body: unknown, depth = DEEPEST): readonly Field[] {
  if (!isComposite(body) || depth === 0) return [];
  const own = Object.entries(body).map(([name, value]): Field => [name.toLowerCase().replace(/[_-]/g, ''), value]);
  return [...own, ...own.flatMap(([, value]) => fieldsOf(value, depth - 1))];
}

const isEmpty = (value: unknown): boolean =>
  value === null || value === '' || (isComposite(value) && Object.keys(value).length === 0);

const errorField = /^(err(or)?(s|code|message|msg)?|exception)$/;
const statusField = /^(status|statuscode|state|code|message|msg|reason|detail)$/;
const successFlag = /^(ok|success|succeeded|acknowledged|stored|saved)$/;
const swapFlag = /^(ok|success|succeeded|result|swapped|applied|updated|matched)$/;
const metadataField = /^(warnings?|meta|metadata|links|tags|next|cursor|ttl|expires|expiresat|extensions)$/;

const successText = /^(ok|success(ful)?|done|none|0|2\d\d)$/i;
const failureText = /^-?(err|error|fail|failed|failure|busy|unavailable|[45]\d\d)(\s|:|$)/i;
const absenceText = /not.?found|no.?such|n.t.?exist|\bmiss(ing)?\b|absent|nothing|no.(value|data)|unknown.key|^404$/i;
/** "Leader not found" says nothing about a key. */
const infrastructure = /leader|primary|master|quorum|node|peer|host|shard|table|index|database|backend|upstream|token/i;

const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
const isRemark = (value: unknown): boolean => !isEmpty(value) && value !== false && !successText.test(textOf(value));

/** The body's errors, and its status fields that report anything but success. */
const remarksIn = (body: unknown): readonly string[] =>
  [
    ...fieldsOf(body).filter(([name]) => errorField.test(name)),
    ...fieldsOf(body, 1).filter(([name, value]) => statusField.test(name) && value !== true),
  ].flatMap(([, value]) => (isRemark(value) ? [textOf(value)] : []));

/** A part of a body that suggests a failure. */
export interface ErrorSign {
  readonly field: string;
  /** The text of a field such as `status`, which may also be the state of a record. */
  readonly state?: string;
}

/** The signs in `{"errors": [...]}`, `{"ok": false}`, `{"status": "failed"}`, Webdis' `{"SET": [false, "..."]}`, and `ERR ...`. */
export function errorSignsIn(body: unknown): readonly ErrorSign[] {
  if (!isComposite(body))
    return body === false || (typeof body === 'string' && failureText.test(body)) ? [{ field: '' }] : [];
  const ofErrors = fieldsOf(body).flatMap(([field, value]) =>
    errorField.test(field) && isRemark(value) ? { field } : [],
  );
  const ofFlags = fieldsOf(body, 1).flatMap(([field, value]): ErrorSign | [] => {
    if (statusField.test(field) && failureText.test(textOf(value))) return { field, state: textOf(value) };
    const isFalse = successFlag.test(field) && (value === false || value === 0);
    const isOfWebdis = Array.isArray(value) && value[0] === false && typeof value[1] === 'string';
    return isFalse || isOfWebdis ? { field } : [];
  });
  return [...ofErrors, ...ofFlags];
}

export const reportsError = (body: unknown): boolean => errorSignsIn(body).length > 0;

/**
 * Whether the body of a 2xx acknowledges a write. A body that returns the written value is a record, whose own fields may
 * look like a failure: `"saved": false`, `"status": "busy"`. Only an error at its top level counts then.
 */
export function acknowledges(body: unknown, written: unknown): boolean {
  if (typeof written !== 'string' || !holds(body, written, DEEPEST)) return !reportsError(body);
  return !fieldsOf(body, 1).some(
    ([name, value]) =>
      (errorField.test(name) && isRemark(value)) ||
      (/^(ok|success|succeeded)$/.test(name) && (value === false || value === 0)) ||
      (statusField.test(name) && /^(err|error|fail|failure|[45]\d\d)(\s|:|$)/i.test(textOf(value))),
  );
}

/** An error may quote the value that it rejects, and Webdis puts its errors behind `false` in a list. */
const holds = (body: unknown, written: string, depth: number): boolean =>
  depth > 0 &&
  !(Array.isArray(body) && body[0] === false) &&
  fieldsOf(body, 1).some(
    ([name, value]) =>
      !errorField.test(name) &&
      (value === written ||
        (typeof value === 'string' && !statusField.test(name) && value.includes(written)) ||
        holds(value, written, depth - 1)),
  );

/** Whether the body says that the key has no value. A null beside an error or an unknown status does not. */
export function reportsAbsence(body: unknown): boolean {
  if (isEmpty(body)) return true;
  if (typeof body === 'string') return /^(\(?nil\)?|none|undefined|(key )?not found)$/i.test(body);
  const remarks = remarksIn(body);
  if (remarks.length > 0) return remarks.some((one) => absenceText.test(one)) && !infrastructure.test(remarks.join());
  const isContradicted = fieldsOf(body).some(
    ([name, value]) =>
      (name === 'value' && !isEmpty(value)) ||
      (name === 'ready' && value === false) ||
      (/^(loading|retry|timedout)$/.test(name) && value === true),
  );
  return !isContradicted && !reportsError(body) && hasEmptyPayload(body, DEEPEST);
}

function hasEmptyPayload(body: unknown, depth: number): boolean {
  return fieldsOf(body, 1).some(([name, value]) => {
    if ([errorField, statusField, metadataField].some((kind) => kind.test(name))) return false;
    if (/^(found|exists)$/.test(name)) return value === false;
    return isEmpty(value) || (depth > 1 && hasEmptyPayload(value, depth - 1));
  });
}

/** Whether the body says that a compare-and-set met another value. `{"ok": false, "error": "timeout"}` does not. */
export function reportsMismatch(body: unknown): boolean {
  const remarks = typeof body === 'string' ? [body] : remarksIn(body);
  if (remarks.length > 0)
    return remarks.some((one) => /mismatch|conflict|(compare|precondition).failed|^false$/i.test(one));
  const flags = fieldsOf(body, 2).flatMap(([name, value]) => (swapFlag.test(name) ? [value] : []));
  return [body, ...flags].some((flag) => flag === false || flag === 0);
}

/** The run's values in a body, as text or in base64. An earlier value beside the current one is left out. */
export function currentValuesIn(text: string, valuesIn: (text: string) => readonly string[]): readonly string[] {
  const found = valuesIn(text);
  if (found.length === 1) return found;
  if (found.length === 0) {
    const decoded = text.match(/[A-Za-z0-9+/]{8,}/g)?.map((word) => Buffer.from(word, 'base64').toString());
    return valuesIn(decoded?.join('\n') ?? '');
  }
  const current = valuesIn(
    JSON.stringify(parseBody(text), (name, value) => (/^(prev|old|history)/i.test(name) ? undefined : value)),
  );
  return current.length === 1 ? current : found;
}
