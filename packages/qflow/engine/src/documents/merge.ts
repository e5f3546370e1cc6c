import type { NodeIndex } from '@qflow/ports';
import { sameDigest } from '../consensus/digest.ts';
import { refusalOf } from './check-made.ts';
import type { DocumentMessage } from './message.ts';
import { Replica } from './replica.ts';
import { type DocumentCore, exchangeWith, noteChange, replicaOf, takeNewClient } from './state.ts';
import type { DocumentTurn } from './turn.ts';
import { append, compactIfDue } from './write.ts';

/** A peer tells what it has just changed itself. */
export function onPushed(
  turn: DocumentTurn,
  from: NodeIndex,
  { document, update, checksum }: Extract<DocumentMessage, { type: 'document-update' }>,
): void {
  const { core } = turn;
  const refused = sameDigest(core.hash(update), checksum)
    ? mergeFrom(turn, { from, maker: from, document, update, takes: 'merge' })
    : 'does not come to its checksum';
  if (refused !== null) {
    turn.trace('document-refused', { document, from, reason: refused });
  }
}

export interface Merging {
  readonly from: NodeIndex;
  /** The only node whose changes may be in it; null for any. */
  readonly maker: NodeIndex | null;
  readonly document: string;
  readonly update: Uint8Array;
  readonly takes: 'merge' | 'replace';
}

/**
 * Takes in what a peer has. It is written down, and synced by the next comparison: whatever a crash takes away of it
 * before, peers give again.
 * @returns why not, or null
 */
export function mergeFrom(turn: DocumentTurn, { from, maker, document, update, takes }: Merging): string | null {
  const { core } = turn;
  const refused = refusalOf(update, {
    validators: core.configuration.validators,
    ownClient: core.client,
    ownClock: core.replicas.get(document)?.clockOf(core.client) ?? 0,
    maker,
  });
  const reason = refused ?? overflow(core, document, update.length);
  if (reason !== null) {
    return reason;
  }
  if (maker !== null && (core.replicas.get(document) ?? new Replica(document, 0)).isAhead(update)) {
    // It comes with what it rests on, which is asked for.
    exchangeWith(core, from).theirRoot = null;
    turn.setTimer('compare', core.settings.compareMs);
    return null;
  }
  if (takes === 'replace') {
    core.replicas.set(document, new Replica(document, core.client));
    takeNewClient(core);
  }
  let added: Uint8Array | null;
  try {
    added = replicaOf(core, document).merge(update);
  } catch (thrown) {
    return `cannot be merged: ${thrown instanceof Error ? thrown.message : String(thrown)}`;
  }
  if (added !== null || takes === 'replace') {
    append(turn, { type: takes === 'replace' ? 'state' : 'update', document, update: added ?? update });
    noteChange(core, document);
    turn.trace('document-received', { document, from, changes: replicaOf(core, document).changes() });
    compactIfDue(turn);
  }
  turn.setTimer('compare', core.settings.compareMs);
  return null;
}

/**
 * What no cluster of sound nodes comes to. Nodes that did not hear of each other may each have filled up what there is
 * room for: all of that has to be taken in, or they would differ for ever.
 */
function overflow(core: DocumentCore, document: string, bytes: number): string | null {
  const { settings, configuration, replicas } = core;
  const replica = replicas.get(document);
  if (replica === undefined) {
    return replicas.size >= configuration.validators * settings.documents ? 'is one document too many' : null;
  }
  const most = greatestDocumentBytes(core);
  const isTooMuch = replica.bytes + bytes > most && replica.measure() + bytes > most;
  return isTooMuch ? `would make the document larger than ${most} bytes` : null;
}

/** Content, and what the merging of it takes. */
export const greatestDocumentBytes = ({ settings, configuration }: DocumentCore): number =>
  4 * configuration.validators * settings.documentBytes;
