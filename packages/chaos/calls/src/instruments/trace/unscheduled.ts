import type { Cluster, LeftOut, TapReading, TracedCall } from '@qflow/core';
import { protocolNamed, traitsOf, whyUndecoded } from '@qflow/protocols';

export const NO_PROXY = 'a store inside the process, such as SQLite, passes no proxy';

/** A call of a protocol that is not decoded. It may read or write. */
export const isTurn = ({ protocol }: Pick<TracedCall, 'protocol'>): boolean => protocolNamed(protocol) === undefined;

/** Keeps the calls that no case aims at from the recorder. An unanswered turn would otherwise prevent every rest. */
export class CallFilter {
  /** The nodes whose turns repeat with each request. */
  readonly withTurns = new Set<string>();
  /** The nodes of the services under `ignore`. A broker has no data to leave out, so its calls are. */
  ignored: readonly string[] = [];

  apply(reading: TapReading): TapReading {
    const counts = (call: TracedCall): boolean =>
      isTurn(call)
        ? this.withTurns.has(call.to)
        : !(this.ignored.includes(call.to) && traitsOf(call.protocol).isBroker);
    return { ...reading, ended: reading.ended.filter(counts), open: reading.open.filter(counts) };
  }
}

/** The links whose calls are neither held nor failed. */
export async function unscheduledIn({ links }: Cluster, filter?: CallFilter): Promise<readonly LeftOut[]> {
  return ((await links?.calls?.traffic()) ?? []).flatMap(({ from, to, protocol }) => {
    const why = protocol === null || filter?.withTurns.has(to) ? undefined : whyUndecoded(protocol);
    return why === undefined ? [] : { what: `the calls of ${from} to ${to}`, why };
  });
}
