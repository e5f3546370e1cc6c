import type { CallTap, TapReading, TracedCall } from '@qflow/core';

/** The tap of one caller. Its reading says when it was taken, on the run's clock. */
export interface CallerTap extends Omit<CallTap, 'read'> {
  read(): Promise<TapReading & { readonly atNs: number }>;
}

/** Joins the taps of several callers. Each counts the occurrences of a trap by itself, and the first catch disarms the others. */
export function jointTap(taps: readonly CallerTap[]): CallTap {
  const onAll = async (use: (tap: CallerTap) => Promise<void>) => void (await Promise.all(taps.map(use)));
  const unique = (id: number, place: number): number => id * taps.length + place;
  let deferred: readonly TracedCall[] = [];
  let trapped: number | null = null;

  return {
    async read() {
      const readings = await Promise.all(taps.map((tap) => tap.read()));
      const all = (list: 'ended' | 'open' | 'inTransaction') =>
        readings.flatMap((reading, place) =>
          reading[list].map((call) => ({
            ...call,
            id: unique(call.id, place),
            connection: unique(call.connection, place),
          })),
        );
      const catcher = readings.findIndex((reading) => reading.trapped !== null);
      if (trapped === null && catcher >= 0) {
        trapped = unique(readings[catcher]!.trapped!, catcher);
        await Promise.all(taps.map((tap, place) => place !== catcher && tap.release('deliver')));
      }
      // A call that has ended since the earliest reading may follow from one that this reading lacks.
      const untilNs = Math.min(...readings.map(({ atNs }) => atNs));
      const ended = [...deferred, ...all('ended')].sort((one, other) => one.endNs! - other.endNs!);
      deferred = ended.filter(({ endNs }) => endNs! > untilNs);
      return {
        ended: ended.slice(0, ended.length - deferred.length),
        open: [...all('open'), ...deferred.map((call) => ({ ...call, endNs: null, outcome: 'open' as const }))],
        inTransaction: all('inTransaction'),
        trapped: deferred.some(({ id }) => id === trapped) ? null : trapped,
        isQueuedBehind: readings.some(({ isQueuedBehind }) => isQueuedBehind),
        hasGaps: readings.some(({ hasGaps }) => hasGaps),
        unacknowledged: readings.reduce((sum, { unacknowledged = 0 }) => sum + unacknowledged, 0),
        refused: readings.reduce((sum, { refused = 0 }) => sum + refused, 0),
      };
    },
    async set(trap) {
      // The held call goes on last, so that every caller has the trap before the calls that follow from it.
      const holder = trapped === null ? undefined : taps[trapped % taps.length];
      await Promise.all(taps.map((tap) => tap !== holder && tap.set(trap)));
      await holder?.set(trap);
      trapped = null;
    },
    release: (response) => onAll((tap) => tap.release(response)),
    park: (isParked) => onAll(async (tap) => tap.park?.(isParked)),
    repair: async (repair) => (await Promise.all(taps.map(async (tap) => tap.repair?.(repair)))).every(Boolean),
    endTransactions: (how) => onAll(async (tap) => tap.endTransactions?.(how)),
    disconnect: (callers, options) => onAll((tap) => tap.disconnect(callers, options)),
  };
}
