import type { RowEdit } from '@qflow/protocols/readers';
import { EditRefused } from '../../cases/data.ts';
import type { Origin } from '../../instruments/harness/entry.ts';
import type { Timeline } from '../../instruments/rewind/timeline.ts';

/** Edits rows after each rewind. A timeline has only the run's own stores, and its next rewind undoes the edits. */
export const editedOrigin = (origin: Origin, timeline: Timeline, edits: readonly RowEdit[]): Origin => ({
  isRewound: true,
  async restore(entries) {
    const state = await origin.restore(entries);
    if (!(await timeline.edit(edits))) throw new EditRefused(edits);
    return state;
  },
});
