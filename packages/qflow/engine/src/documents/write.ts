import type { DocumentFailure } from './document.ts';
import { messageBounds } from './message.ts';
import type { DocumentRecord } from './record.ts';
import { clusterRecord } from './record.ts';
import { type DocumentCore, namesInOrder, noteChange, replicaOf, type Waiting } from './state.ts';
import type { DocumentTurn } from './turn.ts';

/** Updates that wait for the disk at one time. */
const greatestWaiting = 1_024;
/** What is written as one change of a document, and sent as one message. */
const atOnce = { bytes: 16 * 1024, changes: 256 };

/** Takes an update that was checked, or says why not. */
export function onUpdate(turn: DocumentTurn, update: Waiting): void {
  const { core } = turn;
  const reason = refusal(core, update);
  if (reason !== null) {
    turn.do({ type: 'answer', ticket: update.ticket, answer: { outcome: 'fail', reason } });
    return;
  }
  core.waiting.push(update);
  turn.setTimer('write', core.settings.writeMs);
}

function refusal(core: DocumentCore, { document, bytes, changes }: Waiting): DocumentFailure | null {
  const { settings, waiting, replicas } = core;
  if (waiting.length >= greatestWaiting) {
    return 'overloaded';
  }
  const replica = replicas.get(document);
  if (replica === undefined) {
    const begun = new Set(waiting.map((one) => one.document).filter((name) => !replicas.has(name)));
    if (!begun.has(document) && replicas.size + begun.size >= settings.documents) {
      return 'too-many-documents';
    }
  }
  // What only takes away is how a full document gets room again.
  if (changes.every(({ value }) => value === null)) {
    return null;
  }
  const more = waiting.reduce((sum, one) => (one.document === document ? sum + one.bytes : sum), bytes);
  if (replica === undefined) {
    return more > settings.documentBytes ? 'document-full' : null;
  }
  // What is known of its size may be too much: look again before anybody is refused.
  const isFull = replica.bytes + more > settings.documentBytes && replica.measure() + more > settings.documentBytes;
  return isFull ? 'document-full' : null;
}

/** Carries out what waits: durable with one sync, then sent to whoever is there, then answered. */
export function onWrite(turn: DocumentTurn): void {
  const { core } = turn;
  for (const group of groupsOf(core.waiting.splice(0))) {
    const { document, askedAtMs } = group[0] as Waiting;
    const isNew = !core.replicas.has(document);
    const replica = replicaOf(core, document);
    const changes = group.flatMap((one) => one.changes);
    const update = replica.change(changes, core.rules.laterBy === 'wall-clock' ? askedAtMs : null);
    if (update !== null) {
      append(turn, { type: 'update', document, update });
      noteChange(core, document);
      turn.trace('document-updated', { document, updates: group.length, changes: replica.changes() });
      if (update.length <= messageBounds.updateBytes) {
        const checksum = core.hash(update);
        for (const peer of turn.peers()) {
          turn.send(peer, { type: 'document-update', document, update, checksum });
        }
      }
    } else if (isNew) {
      // Nothing was taken away from what was not there.
      core.replicas.delete(document);
    }
    for (const { ticket } of group) {
      turn.do({ type: 'answer', ticket, answer: { outcome: 'ok' } });
    }
  }
  turn.do({ type: 'sync' });
  turn.setTimer('compare', core.settings.compareMs);
  compactIfDue(turn);
}

/** Updates of one document each, in the order in which they came. */
function groupsOf(waiting: readonly Waiting[]): Waiting[][] {
  const groups: Waiting[][] = [];
  const open = new Map<string, { readonly group: Waiting[]; bytes: number; changes: number }>();
  for (const update of waiting) {
    const { document, bytes, changes } = update;
    let last = open.get(document);
    if (last === undefined || last.bytes + bytes > atOnce.bytes || last.changes + changes.length > atOnce.changes) {
      last = { group: [], bytes: 0, changes: 0 };
      open.set(document, last);
      groups.push(last.group);
    }
    last.group.push(update);
    last.bytes += bytes;
    last.changes += changes.length;
  }
  return groups;
}

/** Writes a record down, and the first one before it. */
export function append(turn: DocumentTurn, record: DocumentRecord & { readonly update: Uint8Array }): void {
  const { core } = turn;
  if (!core.isBegun) {
    core.isBegun = true;
    turn.do({ type: 'append', record: clusterRecord(core.configuration) });
  }
  turn.do({ type: 'append', record });
  core.logBytes += record.update.length;
}

/** Makes the log shorter once it holds much more than the documents. */
export function compactIfDue(turn: DocumentTurn): void {
  const { core } = turn;
  if (core.logBytes <= 2 * core.compactedBytes + core.settings.compactAfterBytes) {
    return;
  }
  const states = namesInOrder(core).map((document) => {
    return { type: 'state' as const, document, update: replicaOf(core, document).missing(null) };
  });
  core.logBytes = states.reduce((sum, { update }) => sum + update.length, 0);
  core.compactedBytes = core.logBytes;
  turn.do({ type: 'compact', records: [clusterRecord(core.configuration), ...states] });
}
