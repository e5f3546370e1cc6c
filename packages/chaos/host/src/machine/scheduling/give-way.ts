import { writeFileSync } from 'node:fs';
import { availableParallelism, getPriority, setPriority } from 'node:os';
import type { ProcessIdentity } from '@qflow/core';
import { identityOf } from '../../processes/identity.ts';
import { nicest } from '../thread-times.ts';

/** Each step of `nice` divides a process's claim by this (sched(7)). */
const step = 1.25;
/** What all nodes together may claim, in processes a core. With less, other programs would starve them. */
const claimOfAll = 1.25;
/** Linux lets all users but root together change one session in so long. */
const againAfterMs = 110;
const mostTries = 100;

/** How far each of so many nodes gives way: not at all where there are cores enough. */
export const niceOf = (nodes: number, cores = availableParallelism()): number =>
  Math.min(nicest, Math.max(0, Math.round(Math.log(nodes / cores / claimOfAll) / Math.log(step))));

/**
 * Lets a node that has just started give way to the framework and its proxies. Else seven busy nodes leave the clients a ninth of
 * two cores: operations run out of time before they are sent, and the nodes get the blame. Where the machine refuses, it stays so.
 */
export function giveWay(node: ProcessIdentity, nice: number): void {
  if (nice === 0) return;
  try {
    // The last step is left to threads of the node that step back behind its first one.
    setPriority(node.pid, Math.max(getPriority(), Math.min(nicest - 1, getPriority() + nice)));
  } catch {
    return;
  }
  giveWayAsSession(node, nice, mostTries);
}

/** Each node has a session, and Linux may share the cores among sessions first (sched(7), "The autogroup feature"). */
function giveWayAsSession(node: ProcessIdentity, nice: number, tries: number): void {
  try {
    if (identityOf(node.pid)?.startTime === node.startTime) {
      writeFileSync(`/proc/${node.pid}/autogroup`, `${nice}`, { flag: 'r+' });
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN' && tries > 1) {
      setTimeout(giveWayAsSession, againAfterMs, node, nice, tries - 1).unref();
    }
  }
}
