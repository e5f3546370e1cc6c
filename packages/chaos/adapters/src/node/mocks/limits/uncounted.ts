import type { Around, Internal } from '../../hooks/wrap.ts';
import { state } from '../../pause/state.ts';
import { reportMock } from '../registry.ts';

/** Cases would use up a rate limit in memory, for themselves and for the test. So each of their requests counts as the first. */
export const uncounted =
  (firstHit: (args: Internal[]) => unknown): Around =>
  (count, args) => {
    if (!state.isPaused) return count(...args);
    reportMock('the rate limit', 'limit');
    return firstHit(args);
  };
