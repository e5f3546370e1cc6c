import { writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import type { ProcessIdentity } from '@qflow/chaos-core';
import { identityOf } from '../identity.ts';

/** Linux gives such a process a third of the time that it gives to one beside it. */
const niceBy = 5;
const nicest = 19;
/** Linux lets all users but root together change one session in so long. */
const againAfterMs = 110;
const mostTries = 100;

/**
 * Lets a node that has just started give way to the framework and its proxies, where cores are scarce. Else seven busy nodes leave
 * the clients a ninth of the machine: operations run out of time before they are sent, and the nodes get the blame.
 * A machine that refuses changes nothing but that.
 */
export function giveWay(node: ProcessIdentity): void {
  try {
    setPriority(node.pid, Math.min(nicest, getPriority() + niceBy));
  } catch {
    return;
  }
  giveWayAsSession(node, mostTries);
}

/** Each node has a session, and Linux may share the cores among sessions first (sched(7), "The autogroup feature"). */
function giveWayAsSession(node: ProcessIdentity, tries: number): void {
  try {
    if (identityOf(node.pid)?.startTime === node.startTime) {
      writeFileSync(`/proc/${node.pid}/autogroup`, `${niceBy}`, { flag: 'r+' });
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN' && tries > 1) {
      setTimeout(giveWayAsSession, againAfterMs, node, tries - 1).unref();
    }
  }
}
