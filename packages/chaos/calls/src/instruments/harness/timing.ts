import type { Entry, Timing } from './entry.ts';

/** The same entry, under a timing that production has and tests lack. */
export const withTiming = (entry: Entry, timing: Timing): Entry => ({
  ...entry,
  original: entry.original ?? entry,
  invoke: (state, lane, options) => entry.invoke(state, lane, { retries: true, ...options, ...timing }),
});
