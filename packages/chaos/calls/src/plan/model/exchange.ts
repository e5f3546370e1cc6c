import type { Route } from '@qflow/adapters';
import { groupsOf } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { type ErrorSign, errorSignsIn, isRefusal, type Refusals, reportsError } from '@qflow/systems';
import { type HttpResponse, jsonIn } from '../../instruments/http/message.ts';
import type { Checkpoint } from '../../instruments/rewind/timeline.ts';
import type { Change, Gap } from '../../instruments/state/stores.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { withoutIds } from './endpoint-names.ts';
import type { Footprint } from './footprint.ts';
import type { Invocation } from './invocation.ts';
import type { Ids } from './new-ids.ts';
import { hasNullPayload } from './null-payload.ts';

/** Rows that one request keeps for the choice of pairs. */
const MOST_CHANGES = 200;

/** The parts of a response that tell an acknowledgement from a refusal. */
export interface Verdict {
  readonly status: number;
  /** The path of a redirect, without its ids. */
  readonly location: string;
  readonly reportsError: boolean;
  readonly errorSigns?: readonly ErrorSign[];
  /** It matches the description's `refused`. */
  readonly isRefused?: boolean;
  /** A page may be a form that shows its errors. */
  readonly isPage?: boolean;
  /** As the refusal of a mutation whose query asks for no errors. Undefined where no body was read. */
  readonly hasNullPayload?: boolean;
}

/** One invocation, with the rows that it has changed. Traffic records these, and a paused test gives them by a replay. */
export interface Exchange {
  /** Its index among the exchanges that are planned or replayed together. */
  readonly place: number;
  readonly endpoint: string;
  readonly invocation: Invocation;
  /** Of a replay in a test: the route that has matched. */
  readonly route?: Route | undefined;
  /** The project's test that has sent it. */
  readonly test?: string;
  /** Identifies this request across runs: the name of its test, and its position there. */
  readonly key?: string;
  readonly response: Verdict | 'stream' | 'too-large' | 'broken' | 'uncompared';
  /** The reason for `uncompared`. Such a request is never replayed. */
  readonly gap?: Gap | undefined;
  /** By its method. It may write all the same. */
  readonly isRead: boolean;
  /** Another test has sent it, and it only serves as a partner. */
  readonly isBorrowed?: boolean;
  readonly tookMs: number;
  /** The recording has waited for its jobs, so `changes` has theirs too. */
  readonly isAtRest: boolean;
  readonly before: Checkpoint;
  readonly changes: readonly Change[];
  /** Of a write that a test has made. */
  readonly footprint?: Footprint;
  /** The test process has Django, so the adapter can serve the request of another test, and swap the user. */
  readonly hasDjango?: boolean;
  readonly hasChangedFiles: boolean;
  /** Tables, as its own calls name them. */
  readonly touches: readonly string[];
  readonly writes: readonly string[];
  readonly commits: number;
  /** The shapes of its calls to other services that have succeeded. */
  readonly sent: readonly string[];
  readonly hasJobs: boolean;
  /** The test has waited for its job through a silence of this length. */
  readonly silentMs?: number;
  /** Of the response to a write. */
  readonly ids?: Ids;
  /** The cookies that the response to a write sets. They are secrets. */
  readonly cookies?: string;
  /** With those of its jobs. Requests with the same calls share them. */
  readonly calls: readonly Call[];
}

export const verdictOf = ({ status, headers, body }: HttpResponse, refused?: Refusals): Verdict => ({
  status,
  ...(refused && { isRefused: isRefusal({ status, text: String(body) }, refused) }),
  location: status >= 300 ? withoutIds(headers.location ?? '') : '',
  isPage: headers['content-type']?.includes('html') === true,
  reportsError: reportsError(jsonIn(body) ?? {}),
  errorSigns: errorSignsIn(jsonIn(body) ?? {}),
  hasNullPayload: hasNullPayload(jsonIn(body)),
});

/** After a recorded redirect, a 200 is a form that shows its errors, and another place is a login or a message. */
export function acknowledges(
  usual: Verdict,
  { status, location, isRefused, errorSigns = [], hasNullPayload }: Verdict,
): boolean {
  const isUsual = (sign: ErrorSign) =>
    usual.errorSigns?.some(({ field, state }) => field === sign.field && state === sign.state);
  return (
    Math.floor(status / 100) === Math.floor(usual.status / 100) &&
    !isRefused &&
    errorSigns.every(isUsual) &&
    (usual.hasNullPayload !== false || !hasNullPayload) &&
    (location === usual.location || parentOf(location) === parentOf(usual.location))
  );
}

/** The last part of a path may be a generated name. */
const parentOf = (path: string): string => path.replace(/(?<=.\/)[^/]+\/?$/, '*');

/** Whether a write reports a failure of its own. `"status": "busy"` is none where the write has stored that state. */
export function reportsFailure({ response, changes }: Pick<Write, 'response' | 'changes'>): boolean {
  const isStored = ({ state }: ErrorSign): boolean =>
    state !== undefined && changes.some(({ after }) => after?.includes(JSON.stringify(state)));
  return response.reportsError && !response.errorSigns?.every(isStored);
}

/** Only a write in a test has rows. */
export const footprintIn = ({ footprint }: Exchange): Footprint => footprint ?? { namings: [], rows: [], written: [] };

export type Write = Exchange & { readonly response: Verdict };

export const isSuccess = (exchange: Exchange): exchange is Write =>
  typeof exchange.response !== 'string' && exchange.response.status < 400;

export const clipped = (changes: readonly Change[]): readonly Change[] =>
  groupsOf(changes, ({ table }) => table).flatMap((rows, _, { length }) =>
    rows.slice(0, Math.ceil(MOST_CHANGES / length)),
  );

export function summaryOf(calls: readonly Call[]): Pick<Exchange, 'touches' | 'writes' | 'commits' | 'sent'> {
  const durable = calls.filter(({ isDurable }) => isDurable);
  return {
    touches: [...new Set(calls.flatMap(({ touches }) => touches))],
    writes: [...new Set(calls.flatMap(({ writes }) => writes))],
    commits: durable.length,
    sent: durable.flatMap(({ protocol, shape }) => (traitsOf(protocol).effect === 'sends' ? shape : [])),
  };
}
