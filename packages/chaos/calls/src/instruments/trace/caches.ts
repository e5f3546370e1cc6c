import { traitsOf } from '@qflow/protocols';
import type { Call } from './call.ts';

const isToCache = ({ protocol, isOfJob }: Call): boolean => traitsOf(protocol).usuallyCaches && !isOfJob;

/** The shapes of the keys. The deletion of a missing key counts, since a read may fill that key in another state. */
export const keysChangedBy = (call: Call): readonly string[] =>
  isToCache(call) && call.kind === 'write' ? call.touches : [];

export const keysReadBy = (call: Call): readonly string[] =>
  isToCache(call) && call.kind === 'read' ? call.touches : [];

/** A call with which a request makes its changes to a database visible: a commit, or a write outside a transaction. */
export const isCommit = ({ protocol, isDurable, isOfJob }: Call): boolean =>
  isDurable && !isOfJob && traitsOf(protocol).hasTransactions;
