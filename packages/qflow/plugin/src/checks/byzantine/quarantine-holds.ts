import { type Checker, fail, inconclusive, isNodeEvent, type NodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';

/** The block that puts a seat into quarantine takes its turns from so many views later on. */
const noticeViews = 2;

const hasLost = (started: NodeEvent, quarantine: NodeEvent): boolean =>
  started.node === quarantine.node && Number(field(started, 'height')) < Number(field(quarantine, 'height'));

/**
 * Each honest node is held to what it has said itself, since another may know less of the chain. A node that starts below the height of a
 * quarantine, as with an empty disk, no longer knows of it. Reads node events `seat-quarantined` `{seat, view, height}`,
 * `seat-released` `{seat}`, `started` `{height}` and `view-entered` `{view, leader}`.
 */
export function quarantineHolds(): Checker {
  return {
    name: 'quarantine-holds',
    meaning: 'Who is in quarantine leads no more.',
    category: 'safety',
    isFinalOnceFailed: true,
    reads: ['seat-quarantined', 'view-entered'],

    check({ events }) {
      const since = new Map<string, NodeEvent>();
      let judged = 0;
      for (const event of events.filter(isNodeEvent)) {
        if (!event.honest) continue;
        if (event.event === 'seat-quarantined') since.set(`${event.node} ${field(event, 'seat')}`, event);
        if (event.event === 'seat-released') since.delete(`${event.node} ${field(event, 'seat')}`);
        if (event.event === 'started') {
          for (const [key, known] of since) if (hasLost(event, known)) since.delete(key);
        }
        if (event.event !== 'view-entered' || since.size === 0) continue;
        judged += 1;
        const leader = field(event, 'leader');
        const quarantine = since.get(`${event.node} ${leader}`);
        if (
          quarantine !== undefined &&
          Number(field(event, 'view')) >= Number(field(quarantine, 'view')) + noticeViews
        ) {
          const view = field(event, 'view');
          return fail(`n${Number(leader) + 1} leads view ${view} for ${event.node}, and is in quarantine`, [
            { ...quarantine },
            { ...event },
          ]);
        }
      }
      return judged > 0 ? pass([{ viewsWithSomebodyInQuarantine: judged }]) : inconclusive('nobody was in quarantine');
    },
  };
}
