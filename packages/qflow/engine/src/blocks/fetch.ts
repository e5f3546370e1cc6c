import type { NodeIndex } from '@qflow/ports';
import { joinBytes } from '../codec/bytes.ts';
import { toleratedFaults } from '../rules.ts';
import { type BlockName, nameOf, type ReadFailure } from './block.ts';
import { orderOf } from './holders.ts';
import { type BlockMessage, messageBounds } from './message.ts';
import type { BlockCore, Fetch } from './state.ts';
import type { BlockTurn } from './turn.ts';

/** Bytes that one peer is asked for at a time, unless one block alone has more. */
const windowBytes = 384 * 1024;
/** While something is under way, a node looks after it so often. */
export const lookMs = 100;
/** A peer that gives nothing for so long is passed over. */
const silentMs = 2_000;
/** What no linked peer has is asked for again after so long, and later each time. */
export const firstRestMs = 1_000;
const greatestRestMs = 60_000;
/** After so many blocks that wait for a busy peer, the next ones are likely to wait too. */
const greatestInVain = 64;
const gapsByChance = 3;
/** The window goes by sizes that peers claim. This bounds the pieces that one really sends of blocks that it does not finish. */
const greatestBufferedBytes = 8 * 1024 * 1024;
const pieceOverheadBytes = 256;

export interface Wanted {
  readonly size?: number;
  readonly keeps?: boolean;
  readonly reader?: number;
  readonly offeredBy?: NodeIndex;
  /** Nobody is asked before this time. */
  readonly afterMs?: number;
}

/** Has a block come to this node: for its disk, for a client, or for both. */
export function want(turn: BlockTurn, block: BlockName, { size, keeps, reader, offeredBy, afterMs }: Wanted): void {
  const { core } = turn;
  const fetch = core.fetches.get(block) ?? newFetch(core, block);
  core.fetches.set(block, fetch);
  fetch.size ??= size ?? null;
  fetch.keeps ||= keeps ?? false;
  fetch.restsUntilMs = afterMs ?? 0;
  if (reader !== undefined) {
    fetch.readers.push({ ticket: reader, sinceMs: core.nowMs });
  }
  if (offeredBy !== undefined) {
    fetch.offeredBy.add(offeredBy);
    fetch.lackedBy.delete(offeredBy);
  }
  if (fetch.asked === null && core.nowMs >= fetch.restsUntilMs) {
    ask(turn, fetch);
  }
}

const newFetch = (core: BlockCore, block: BlockName): Fetch => ({
  block,
  size: core.pinned.get(block)?.size ?? null,
  keeps: false,
  readers: [],
  offeredBy: new Set(),
  order: orderOf(core, block),
  lackedBy: new Set(),
  lackedSinceMs: 0,
  silent: new Set(),
  asked: null,
  pieces: [],
  have: 0,
  gaps: 0,
  restsUntilMs: 0,
  restMs: firstRestMs,
  isLost: false,
});

/** Asks a peer that may have the block. False while those are asked for too much already. */
function ask(turn: BlockTurn, fetch: Fetch): boolean {
  const { core } = turn;
  const mayHaveIt = [...fetch.offeredBy, ...fetch.order].filter(
    (peer) => core.connected.has(peer) && !fetch.lackedBy.has(peer),
  );
  if (mayHaveIt.length === 0) {
    miss(turn, fetch);
    return true;
  }
  if (mayHaveIt.every((peer) => fetch.silent.has(peer))) {
    fetch.silent.clear();
  }
  const bytes = fetch.size ?? messageBounds.pieceBytes;
  const owedBy = (one: NodeIndex): number => core.askedBytes.get(one) ?? 0;
  // What clients wait for need not wait for copies.
  const mostBytes = fetch.readers.length > 0 ? 2 * windowBytes : windowBytes;
  // The first choice may never give what it owes, so a client waits for it no longer than for a silent one.
  const isUrgent = fetch.readers.some(({ sinceMs }) => core.nowMs - sinceMs >= silenceOf(core, fetch));
  const choices = mayHaveIt.filter((one) => !fetch.silent.has(one)).slice(0, isUrgent ? undefined : 1);
  const peer = choices.find((one) => owedBy(one) === 0 || owedBy(one) + bytes <= mostBytes);
  if (peer === undefined) {
    return false;
  }
  fetch.asked = { peer, sinceMs: core.nowMs, bytes };
  core.askedBytes.set(peer, owedBy(peer) + bytes);
  turn.send(peer, { type: 'block-wanted', block: fetch.block });
  return true;
}

/** Asks for what waits, as far as peers may be asked for more: first for what clients wait for, then for copies. */
export function askOn(turn: BlockTurn): void {
  const { fetches } = turn.core;
  askAmong(
    turn,
    [...fetches.values()].filter(({ readers }) => readers.length > 0),
  );
  askAmong(turn, fetches.values());
}

function askAmong(turn: BlockTurn, fetches: Iterable<Fetch>): void {
  let inVain = 0;
  for (const fetch of fetches) {
    const isWaiting = fetch.asked === null && turn.core.nowMs >= fetch.restsUntilMs;
    if (isWaiting && !ask(turn, fetch)) {
      inVain += 1;
      if (inVain === greatestInVain) {
        return;
      }
    }
  }
}

/** None of the linked peers has it. */
function miss(turn: BlockTurn, fetch: Fetch): void {
  const { core } = turn;
  const { block, readers } = fetch;
  const isPinned = core.pinned.has(block);
  // Of more nodes than may fail one has every block that is kept: where a quorum has none, there is none.
  const asked = core.connected.size + 1;
  const needed = isPinned ? core.validators : core.validators - toleratedFaults(core.validators);
  // Its own disk may have refused to read it.
  const isGone = asked >= needed && !core.held.has(block);
  const reason: ReadFailure = !isGone ? 'out-of-reach' : isPinned ? 'lost' : 'not-found';
  if (reason === 'out-of-reach' && readers.length > 0 && core.awaySinceMs.size > core.gone.size) {
    // Nodes that start, or whose links break for a moment, are back soon: they are asked then.
    fetch.restsUntilMs = core.nowMs + lookMs;
    return;
  }
  const later = fetch.lackedBy.size === 0 ? [] : readers.filter(({ sinceMs }) => sinceMs > fetch.lackedSinceMs);
  for (const reader of readers.splice(0)) {
    if (!later.includes(reader)) turn.do({ type: 'miss', ticket: reader.ticket, reason });
  }
  if (later.length > 0) {
    // They have asked since: what somebody has added meanwhile is there for them.
    readers.push(...later);
    fetch.lackedBy.clear();
    ask(turn, fetch);
    return;
  }
  if (!fetch.keeps || !isPinned) {
    core.fetches.delete(block);
    return;
  }
  if (reason === 'lost' && !fetch.isLost) {
    fetch.isLost = true;
    turn.trace('block-lost', { cid: block });
  }
  fetch.lackedBy.clear();
  fetch.restsUntilMs = core.nowMs + fetch.restMs;
  fetch.restMs = Math.min(2 * fetch.restMs, greatestRestMs);
}

/** Nobody is asked for the block any more. */
function release({ askedBytes, bufferedBytes }: BlockCore, fetch: Fetch): void {
  const { asked } = fetch;
  if (asked !== null) {
    askedBytes.set(asked.peer, (askedBytes.get(asked.peer) ?? 0) - asked.bytes);
    const buffered = fetch.have + fetch.pieces.length * pieceOverheadBytes;
    bufferedBytes.set(asked.peer, (bufferedBytes.get(asked.peer) ?? 0) - buffered);
  }
  fetch.asked = null;
  fetch.pieces = [];
  fetch.have = 0;
}

export function onLacking(turn: BlockTurn, from: NodeIndex, block: BlockName): void {
  const fetch = turn.core.fetches.get(block);
  if (fetch?.asked?.peer === from) {
    passOver(turn, fetch, fetch.lackedBy);
  }
}

/** Asks another than the one that was asked. */
function passOver(turn: BlockTurn, fetch: Fetch, why: Set<NodeIndex>): void {
  if (fetch.asked !== null) {
    if (fetch.lackedBy.size === 0) fetch.lackedSinceMs = fetch.asked.sinceMs;
    why.add(fetch.asked.peer);
  }
  release(turn.core, fetch);
  ask(turn, fetch);
}

export function onPiece(
  turn: BlockTurn,
  from: NodeIndex,
  { block, size, offset, content }: Extract<BlockMessage, { type: 'block-piece' }>,
): void {
  const { core } = turn;
  core.heardMs.set(from, core.nowMs);
  const fetch = core.fetches.get(block);
  if (fetch === undefined || fetch.asked?.peer !== from || offset < fetch.have) {
    return;
  }
  if (offset > fetch.have) {
    // One was lost on the way. Those after it come all the same: only then is there room for all of them again.
    if (offset + content.length >= size) {
      askAfterGap(turn, fetch, from);
    }
    return;
  }
  const buffered = (core.bufferedBytes.get(from) ?? 0) + content.length + pieceOverheadBytes;
  if (buffered > greatestBufferedBytes) {
    // As if the link had lost it.
    return;
  }
  core.bufferedBytes.set(from, buffered);
  fetch.pieces.push(content);
  fetch.have += content.length;
  if (fetch.have < size && content.length > 0) {
    return;
  }
  const whole = joined(fetch);
  if (core.rules.checksContent && nameOf(core.hash(whole)) !== block) {
    turn.trace('bad-block', { cid: block, from });
    passOver(turn, fetch, fetch.lackedBy);
    return;
  }
  deliver(turn, fetch, whole);
}

function deliver(turn: BlockTurn, fetch: Fetch, whole: Uint8Array): void {
  const { core } = turn;
  const { block } = fetch;
  release(core, fetch);
  core.fetches.delete(block);
  for (const { ticket } of fetch.readers) {
    turn.do({ type: 'show', ticket, content: whole });
  }
  if (fetch.keeps && (core.pinned.has(block) || core.quota.charge(block, whole.length, fetch.offeredBy))) {
    core.storing.set(block, fetch.offeredBy);
    turn.do({ type: 'store', block, content: whole });
  }
  askOn(turn);
}

/** A link loses a piece now and then. A peer that always leaves one out would else be asked for ever, as fast as it answers. */
function askAfterGap(turn: BlockTurn, fetch: Fetch, from: NodeIndex): void {
  release(turn.core, fetch);
  fetch.gaps += 1;
  if (fetch.gaps <= gapsByChance) {
    ask(turn, fetch);
    return;
  }
  fetch.silent.add(from);
  fetch.restsUntilMs = turn.core.nowMs + lookMs;
}

function joined({ pieces, have }: Fetch): Uint8Array {
  const [only] = pieces;
  return pieces.length === 1 && only !== undefined ? only : joinBytes(pieces, have);
}

/** Passes over peers that said nothing for too long, and answers clients that have waited for too long. */
export function hurry(turn: BlockTurn): void {
  const { core } = turn;
  for (const fetch of core.fetches.values()) {
    const late = fetch.readers.filter(({ sinceMs }) => core.nowMs - sinceMs >= core.settings.patienceMs);
    for (const reader of late) {
      fetch.readers.splice(fetch.readers.indexOf(reader), 1);
      turn.do({ type: 'miss', ticket: reader.ticket, reason: 'out-of-reach' });
    }
    if (fetch.readers.length === 0 && !fetch.keeps) {
      release(core, fetch);
      core.fetches.delete(fetch.block);
    } else if (isSilent(core, fetch)) {
      passOver(turn, fetch, fetch.silent);
    }
  }
  askOn(turn);
}

/** A peer on a slow link gives other blocks first; but one of its answers may have been lost. */
function isSilent(core: BlockCore, fetch: Fetch): boolean {
  const { nowMs, heardMs } = core;
  const { asked } = fetch;
  if (asked === null) {
    return false;
  }
  const lastMs = Math.max(asked.sinceMs, heardMs.get(asked.peer) ?? 0);
  return nowMs - lastMs >= silenceOf(core, fetch) || nowMs - asked.sinceMs >= 15 * silentMs;
}

/** However short the timeout of a client's read is, it is enough to ask a second holder. */
const silenceOf = ({ settings }: BlockCore, { readers }: Fetch): number =>
  readers.length === 0 ? silentMs : Math.min(silentMs, settings.patienceMs / 2);

/** The link to a peer is gone, and with it all that it was asked for. */
export function askOthers(turn: BlockTurn, peer: NodeIndex): void {
  const { core } = turn;
  for (const fetch of core.fetches.values()) {
    if (fetch.asked?.peer === peer) {
      release(core, fetch);
    }
  }
  askOn(turn);
}

/** A peer is linked that may have what no other has. */
export function askAnew(turn: BlockTurn): void {
  for (const fetch of turn.core.fetches.values()) {
    fetch.restsUntilMs = 0;
    fetch.restMs = firstRestMs;
  }
  askOn(turn);
}

/** When fetches have to be looked after next; Infinity: there are none. */
export function nextFetchMs({ fetches, nowMs }: BlockCore): number {
  let soonest = Number.POSITIVE_INFINITY;
  for (const { asked, readers, restsUntilMs } of fetches.values()) {
    if (asked !== null || readers.length > 0) {
      return nowMs + lookMs;
    }
    soonest = Math.min(soonest, Math.max(restsUntilMs, nowMs + lookMs));
  }
  return soonest;
}

/** Whether copies of pinned blocks are on their way here. A block that no linked peer has is not waited for. */
export function awaitsCopies({ fetches, storing, pinned }: BlockCore): boolean {
  for (const { block, keeps, restMs } of fetches.values()) {
    if (keeps && restMs === firstRestMs && pinned.has(block)) {
      return true;
    }
  }
  return storing.size > 0 && [...storing.keys()].some((block) => pinned.has(block));
}
