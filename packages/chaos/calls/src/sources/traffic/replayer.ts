import { recordedEntry, sendRecorded } from '../../entries/recorded.ts';
import type { Entry, Origin } from '../../harness/entry.ts';
import type { Instruments } from '../../harness/instruments.ts';
import { checkpointOrigin } from '../../origins/checkpoint.ts';
import type { HttpResponse } from '../../recording/message.ts';
import type { Timeline } from '../../rewind/timeline.ts';
import { isDeletion } from './endpoint-names.ts';
import type { Traffic } from './endpoints.ts';
import { type Exchange, type Verdict, verdictOf } from './tape.ts';

const SUCCESS: Verdict = { status: 200, location: '', reportsError: false };

/** After a recorded redirect, a 200 is a form that shows its errors, and another place is a login or a message. */
const acknowledges = (usual: Verdict, { status, location, reportsError }: Verdict): boolean =>
  Math.floor(status / 100) === Math.floor(usual.status / 100) &&
  (usual.reportsError || !reportsError) &&
  (location === usual.location || parentOf(location) === parentOf(usual.location));

/** The last part of a path may be a generated name. */
const parentOf = (path: string): string => path.replace(/(?<=.\/)[^/]+\/?$/, '*');

/** Turns recorded requests into entries. */
export class Replayer {
  readonly #instruments: Instruments;
  readonly #timeline: Timeline;
  readonly #traffic: Traffic;
  readonly #entries = new Map<string, Entry>();

  constructor(instruments: Instruments, timeline: Timeline, traffic: Traffic) {
    this.#instruments = instruments;
    this.#timeline = timeline;
    this.#traffic = traffic;
  }

  /** @param from the request before which it is sent */
  entryOf(exchange: Exchange, from = exchange): Entry {
    const key = `${exchange.place} ${from.place}`;
    if (!this.#entries.has(key)) this.#entries.set(key, this.#make(exchange, from));
    return this.#entries.get(key)!;
  }

  readOf(read: Exchange, write: Exchange): Entry {
    const given = { name: read.endpoint, origin: this.#originOf(read), original: this.entryOf(write) };
    // A missing item is an answer too.
    const accepts = (response: HttpResponse) => response.status === 404 || acknowledges(SUCCESS, verdictOf(response));
    return recordedEntry(this.#instruments, { effect: 'read', ...given }, read.request, accepts);
  }

  #make(exchange: Exchange, from: Exchange): Entry {
    const [instruments, traffic, { request }] = [this.#instruments, this.#traffic, exchange];
    const { name, sample, exchanges } = traffic.endpointOf(exchange);
    const usual = traffic.isWrite(exchange) ? exchange.response : (sample?.response ?? SUCCESS);
    const reads = traffic.readsOf(exchange);
    const given = {
      name,
      effect: isDeletion(name) ? 'delete' : 'write',
      origin: this.#originOf(from),
      isRetried: Object.keys(request.headers).some((header) => header.includes('idempoten')),
      hasJobs: sample === undefined || exchanges.some((one) => one.hasJobs),
      reads: reads.map((read) => ({ name: read.endpoint, invoke: () => sendRecorded(instruments, read.request) })),
    } as const;
    return recordedEntry(instruments, given, request, (response) => acknowledges(usual, verdictOf(response)));
  }

  #originOf({ before, hasChangedFiles }: Exchange): Origin {
    const restarts = this.#instruments.application.requests.traffic!.restartOnRewind;
    return checkpointOrigin(this.#instruments, this.#timeline, before, { restarts, hasFiles: hasChangedFiles });
  }
}
