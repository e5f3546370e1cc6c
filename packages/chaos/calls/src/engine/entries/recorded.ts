import { randomUUID } from 'node:crypto';
import { HEADERS } from '@qflow/adapters';
import type { Json } from '@qflow/checkers';
import { excerptOf } from '@qflow/host/secrets';
import { getOrInsert } from '../../instruments/get-or-insert.ts';
import type {
  Entry,
  RecordedCall,
  RecordedRead,
  RecordedRequest,
  Reply,
  State,
  Timing,
} from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { type HttpRequest, type HttpResponse, jsonIn } from '../../instruments/http/message.ts';
import { replay } from '../../instruments/http/replay.ts';
import { partsOf } from '../../kinds/races/varied-text.ts';
import { excerptOfInvocation, type Invocation } from '../../plan/model/invocation.ts';
import { asMessage, comesAgain, untilSettled } from './deliveries.ts';
import { httpStatus } from './http.ts';
import { hasNewToken } from './tokens.ts';

/** A larger body is an upload. */
const MOST_VARIED_BYTES = 16_384;
const MOST_PAGE_BYTES = 65_536;

/** A task gets its retries too. */
export async function sendRecorded(instruments: Instruments, request: HttpRequest, lane = 0) {
  const message = asMessage(request);
  return (await untilSettled(() => sendOnce(instruments, message, lane))).end;
}

/** The second lane goes to the second server, where there is one. */
async function sendOnce(instruments: Instruments, request: HttpRequest, lane = 0, timing: Timing = {}) {
  const { run, application, requester, sandbox } = instruments;
  const { servers, timeoutMs } = requester;
  const server = (timing.isInSecondProcess && sandbox?.secondProcess?.()) || servers[lane % servers.length]!;
  const headers = { ...request.headers, ...(timing.hasLaggingReplicas && { [HEADERS.lag]: '1' }) };
  const send = () => replay(run, application, server, { ...request, headers }, timeoutMs);
  const response = await (sandbox?.during(send) ?? send());
  if (typeof response === 'string')
    return { body: null, response: undefined, ...httpStatus(0, response === 'timeout') };
  // A page has tokens, relative times and the order of rewound rows in it, so only its status counts.
  return { body: (jsonIn(response.body) ?? null) as Json, response, ...httpStatus(response.status) };
}

const raisedIn = ({ status, body }: HttpResponse): string | undefined =>
  status < 400 ? undefined : (/^[\w$.]{1,80}$/.exec(String(body))?.[0] ?? 'an exception');

function endOfCall(response: HttpResponse | undefined): string {
  if (response === undefined) return 'does not return';
  return response.status < 400 ? 'returns' : `raises ${raisedIn(response)}`;
}

/** Sends the same bytes each time. No description names its refusals, so any other response leaves its outcome unknown. */
export function recordedEntry(
  instruments: Instruments,
  given: Omit<RecordedRequest, 'invoke'> | Omit<RecordedCall, 'invoke'> | Omit<RecordedRead, 'invoke'>,
  request: HttpRequest & Partial<Invocation>,
  accepts: (response: HttpResponse) => boolean,
  onAccepted?: (response: HttpResponse, state: State) => Pick<Reply, 'progress'>,
): Entry {
  const { method, url, headers, body, kind = 'request' } = request;
  const excerpt = excerptOfInvocation(request);
  // The arguments of a call come from its test, and not from these bytes.
  const canVary = kind === 'request' && body.length <= MOST_VARIED_BYTES;
  function entryWith(text: string): Entry {
    const [path, content] = partsOf(text);
    const length = 'content-length' in headers && { 'content-length': String(content.length) };
    const varied = { method, url: path, headers: { ...headers, ...length }, body: Buffer.from(content, 'latin1') };
    return recordedEntry(instruments, { original: entry, ...given }, varied, accepts);
  }
  // Each lane has a message of its own, and its repeat is a second delivery of that one.
  const messageIds = new WeakMap<State, readonly string[]>();
  function messageIn(state: State, lane: number) {
    return asMessage(request, getOrInsert(messageIds, state, () => [randomUUID(), randomUUID()])[lane]);
  }
  /** Of its first run, which has no race and no fault. A job may put itself off between its steps. */
  let usualDeliveries: number | undefined;
  async function deliver(message: HttpRequest, lane: number, retries: boolean, timing: Timing) {
    const most = retries ? undefined : usualDeliveries;
    const { end, deliveries } = await untilSettled(() => sendOnce(instruments, message, lane, timing), most);
    usualDeliveries ??= deliveries;
    return end;
  }
  function isDropped(response: HttpResponse | undefined): boolean {
    const mayComeAgain = response === undefined ? request.isRedelivered : comesAgain(response);
    return request.hasKnownQueue === true && !mayComeAgain;
  }
  const entry: Entry = {
    ...given,
    input: canVary ? { text: `${url}\n${body.toString('latin1')}`, entryWith } : undefined,
    async invoke(state, lane, { retries, ...timing } = { retries: true }) {
      const { response, ...end } = await deliver(messageIn(state, lane), lane, retries, timing);
      const outcome = response && accepts(response) && !comesAgain(response) ? 'accepted' : 'unknown';
      const more = response && outcome === 'accepted' && onAccepted?.(response, state);
      return {
        ...more,
        entry,
        outcome,
        request: excerpt,
        response: given.kind === 'call' ? endOfCall(response) : response ? excerptOf(response) : 'no response',
        raised: response && given.kind === 'call' ? raisedIn(response) : undefined,
        comesAgain: comesAgain(response),
        isDropped: outcome !== 'accepted' && isDropped(response),
        hasToken: response && outcome === 'accepted' && hasNewToken(response, request),
        page:
          outcome === 'accepted' && end.body === null ? response?.body.toString('utf8', 0, MOST_PAGE_BYTES) : undefined,
        hasFailedAfterwards: response?.headers[HEADERS.lateError] !== undefined,
        events: instruments.sandbox?.events,
        ...end,
      };
    },
  };
  return entry;
}
