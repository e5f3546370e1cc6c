import type { Json } from '@qflow/checkers';
import { plainOperation, useOf } from '@qflow/systems';
import type { Harness } from '../harness/harness.ts';
import type { Operation, SendRecorded } from '../harness/recorded.ts';
import type { TwoItems } from '../races/other-item.ts';
import { excerptOf } from '../recording/excerpt.ts';
import { replay } from '../recording/replay.ts';
import type { Checkpoint, Timeline } from '../rewind/timeline.ts';
import { isDeletion, jsonIn } from './endpoint-names.ts';
import { isSuccess, type Traffic } from './endpoints.ts';
import { type Exchange, type Verdict, verdictOf } from './tape.ts';

/** Work that a server does by itself after a response mostly begins within this time. */
const LISTEN_MS = 150;
/** A larger body is an upload. */
const MOST_VARIED_BYTES = 16_384;
const JOB_MS = 1_000;
const SUCCESS: Verdict = { status: 200, location: '', reportsError: false };

/** After a recorded redirect, a 200 is a form that shows its errors, and another place is a login or a message. */
const acknowledges = (usual: Verdict, { status, location, reportsError }: Verdict): boolean =>
  Math.floor(status / 100) === Math.floor(usual.status / 100) &&
  (usual.reportsError || !reportsError) &&
  (location === usual.location || parentOf(location) === parentOf(usual.location));

/** The last part of a path may be a generated name. */
const parentOf = (path: string): string => path.replace(/(?<=.\/)[^/]+\/?$/, '*');

export interface Recording {
  readonly harness: Harness;
  readonly timeline: Timeline;
  readonly replayer: Replayer;
  /** Written in the background while the traffic ran. */
  readonly tablesOfJobs: readonly string[];
}

/** Turns recorded requests into operations. */
export class Replayer {
  readonly #harness: Harness;
  readonly #timeline: Timeline;
  readonly #traffic: Traffic;
  readonly #operations = new Map<string, Operation>();
  readonly #racedReads = new Set<string>();

  constructor(harness: Harness, timeline: Timeline, traffic: Traffic) {
    this.#harness = harness;
    this.#timeline = timeline;
    this.#traffic = traffic;
  }

  /** @param from the request before which it is sent */
  operationOf(exchange: Exchange, from = exchange): Operation {
    const key = `${exchange.place} ${from.place}`;
    if (!this.#operations.has(key)) this.#operations.set(key, this.#make(exchange, from));
    return this.#operations.get(key)!;
  }

  /** The reads of a write, each with a recorded read of its endpoint for another item or user. Each endpoint is given out once. */
  twoItemsOf(write: Exchange): readonly TwoItems[] {
    const { requester } = this.#harness;
    const operation = this.operationOf(write);
    const addressOf = ({ request: { url, headers } }: Exchange): string =>
      `${url} ${headers.authorization} ${headers.cookie}`;
    const senderOf = (read: Exchange) => () =>
      requester.send(
        useOf(
          {
            ...operation,
            subject: read.endpoint,
            original: operation,
            recorded: { ...operation.recorded!, send: this.#senderOf(read, SUCCESS) },
          } as Operation,
          '',
          '',
        ),
      );
    return this.#traffic.readsOf(write).flatMap((own) => {
      const { tape } = this.#traffic;
      const other = tape.find(
        (one) => one.endpoint === own.endpoint && isSuccess(one) && addressOf(one) !== addressOf(own),
      );
      if (other === undefined || this.#racedReads.has(own.endpoint)) return [];
      this.#racedReads.add(own.endpoint);
      const { before } = tape[Math.max(own.place, other.place)]!;
      const read = senderOf(own);
      const fresh = () =>
        this.#rewind(before).then(() => ({
          words: requester.newWords(),
          held: read,
          read,
          readOther: senderOf(other),
        }));
      return { name: own.endpoint, fresh };
    });
  }

  #make(exchange: Exchange, { before }: Exchange): Operation {
    const traffic = this.#traffic;
    const { name, sample, exchanges } = traffic.endpointOf(exchange);
    const { method, headers, url, body } = exchange.request;
    const usual = traffic.isWrite(exchange) ? exchange.response : (sample?.response ?? SUCCESS);
    const hasJobs = sample === undefined || exchanges.some((one) => one.hasJobs);
    return {
      ...plainOperation(name, isDeletion(name) ? 'DELETE' : method),
      isRetried: Object.keys(headers).some((header) => header.includes('idempoten')),
      recorded: {
        rewind: () => this.#rewind(before),
        send: this.#senderOf(exchange, usual),
        text: body.length > MOST_VARIED_BYTES ? '' : `${url}\n${body.toString('latin1')}`,
        senderOf: (path, text) => {
          const length = 'content-length' in headers && { 'content-length': String(text.length) };
          return this.#senderOf(
            { request: { method, url: path, headers: { ...headers, ...length }, body: Buffer.from(text, 'latin1') } },
            usual,
          );
        },
        reads: new Map(traffic.readsOf(exchange).map((read) => [read.endpoint, this.#senderOf(read, SUCCESS)])),
        removedFiles: async () => (exchange.hasChangedFiles ? this.#timeline.filesRemovedSince(before) : []),
        listensMs: hasJobs ? undefined : LISTEN_MS,
      },
    };
  }

  async #rewind(checkpoint: Checkpoint): Promise<void> {
    const { application, processes, recorder, stores } = this.#harness;
    const rewind = () => this.#timeline.rewind(checkpoint);
    await processes.revive();
    // No queue is rewound, so a job must end before its rows go. A consumer may also keep a message for a later time.
    const isWorking = () => Boolean(recorder.reading.unacknowledged) && recorder.quietMs < JOB_MS;
    await recorder.until(() => recorder.pending.length === 0 && !isWorking(), this.#harness.requester.timeoutMs);
    if (application.requests.traffic!.restartOnRewind) {
      await processes.whileAllAreDown(rewind);
      await recorder.rest(LISTEN_MS);
    } else {
      // A transaction that a request has left open keeps its rows locked.
      await rewind().catch((thrown) =>
        recorder.reading.inTransaction.length > 0 ? processes.whileAllAreDown(rewind) : Promise.reject(thrown),
      );
    }
    stores.forgetSent();
  }

  #senderOf({ request }: Pick<Exchange, 'request'>, usual: Verdict): SendRecorded {
    const { run, application } = this.#harness;
    const sent = excerptOf(request);
    return async (to, withinMs) => {
      const response = await replay(run, application, to, request, withinMs);
      if (typeof response === 'string') {
        const outcome = {
          type: 'info',
          error: response,
          exchange: { request: sent, response: 'no response' },
        } as const;
        return { kind: response === 'timeout' ? 'silent' : 'failed', status: 0, body: null, outcome };
      }
      const exchange = { request: sent, response: excerptOf(response) };
      const isAccepted = acknowledges(usual, verdictOf(response));
      return {
        kind: isAccepted ? 'accepted' : 'failed',
        status: response.status,
        // A page has tokens, relative times and the order of rewound rows in it, so only its status counts.
        body: (jsonIn(response.body) ?? null) as Json,
        outcome: isAccepted ? { type: 'ok', value: null, exchange } : { type: 'info', error: 'refused', exchange },
      };
    };
  }
}
