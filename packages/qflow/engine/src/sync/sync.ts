import type { Digest, NodeIndex } from '@qflow/ports';
import { unlessMalformed } from '../codec/malformed.ts';
import type { Piece } from '../consensus/application.ts';
import { hex, sameDigest } from '../consensus/digest.ts';
import { isCatchingUp } from '../consensus/pending-work.ts';
import { headerDigest } from '../consensus/sealed-block.ts';
import type { Core } from '../consensus/state.ts';
import { badMessage, trace } from '../consensus/trace.ts';
import { install, installedBlock, restore } from './install.ts';
import { type GivenPiece, greatestChunkPieces, type Manifest } from './manifest.ts';
import { nameOf } from './serve.ts';
import { type Asked, type SyncTarget, targetOf } from './syncing.ts';
import { flawOf } from './verify-manifest.ts';

/** Resend ticks after which a question counts as lost. */
const timeoutTicks = 3;
/**
 * So often a peer is asked for a manifest: it may have offered what does not exist, and another offer is worth more than its
 * answer. For pieces it is asked again and again, as what it leaves out the others are asked for, too.
 */
const greatestMisses = 4;

/** A peer has dropped the blocks that this node asked for, and has the state after them. */
export function onOffer<State>(core: Core<State>, from: NodeIndex, height: number, digest: Digest): void {
  const { sync } = core;
  if (core.application.snapshots === null || sync.distrusted.has(from) || height <= core.head.sealed.header.height) {
    return;
  }
  sync.offers.set(from, { height, digest });
  core.changed = true;
}

/** Begins a sync when blocks alone do not lead on, and asks for what is missing next. */
export function advanceSync<State>(core: Core<State>): void {
  const { sync } = core;
  if (sync.target === null && isCatchingUp(core)) {
    begin(core);
  }
  if (sync.target !== null) {
    askOn(core, sync.target);
  }
}

function begin<State>(core: Core<State>): void {
  const height = core.head.sealed.header.height;
  const [best] = [...core.sync.offers]
    .filter(([peer, offer]) => offer.height > height && core.connected.has(peer))
    .sort(
      ([onePeer, one], [otherPeer, other]) =>
        failuresOf(core, onePeer) - failuresOf(core, otherPeer) || other.height - one.height || onePeer - otherPeer,
    );
  if (best === undefined) {
    return;
  }
  const [peer, offer] = best;
  core.sync.target = targetOf(offer, peer);
  trace(core, 'sync-started', { height: offer.height, peer });
}

const failuresOf = <State>({ sync }: Core<State>, peer: NodeIndex): number => sync.failures.get(peer) ?? 0;

function askOn<State>(core: Core<State>, target: SyncTarget): void {
  const isManifestAsked = [...target.asked.values()].some(({ what }) => what === 'manifest');
  for (const peer of [...core.connected].sort((one, other) => one - other)) {
    if (target.asked.has(peer) || target.without.has(peer) || core.sync.distrusted.has(peer)) {
      continue;
    }
    if (target.manifest === null) {
      const offer = core.sync.offers.get(peer);
      // Of the same height, too: who offers soundly does not answer for what another said of the same block.
      const isSame = offer?.height === target.height && sameDigest(offer.digest, target.digest);
      if (!isManifestAsked && isSame) {
        target.asked.set(peer, { what: 'manifest', ticks: 0 });
        core.effects.push({ type: 'send', to: peer, message: { type: 'want-manifest', digest: target.digest } });
        return;
      }
      continue;
    }
    const places = nextMissing(target, target.manifest, core.snapshotSettings.pieceBytes);
    if (places.length === 0) {
      break;
    }
    const { outline } = target.manifest;
    const pieces = places.map((place) => outline[place] as Piece);
    target.asked.set(peer, { what: places, ticks: 0 });
    core.effects.push({ type: 'send', to: peer, message: { type: 'want-chunk', digest: target.digest, pieces } });
  }
  if (target.asked.size === 0 && core.connected.size > 0) {
    const has = target.manifest === null ? 'gives its manifest' : 'has it any more';
    giveUp(core, target, `no peer that is connected ${has}`);
  }
}

/**
 * The first pieces that are neither here nor asked for, as many as make up a chunk. Where there are none left, those that
 * another peer was asked for a tick ago or more: it may have fallen silent, and the last pieces would wait for it.
 */
function nextMissing({ contents, asked }: SyncTarget, { outline }: Manifest, chunkBytes: number): readonly number[] {
  const placesOf = ({ what }: Asked): readonly number[] => (what === 'manifest' ? [] : what);
  const all = [...asked.values()];
  const unasked = firstOutside(new Set(all.flatMap(placesOf)), contents, outline, chunkBytes);
  return unasked.length > 0
    ? unasked
    : firstOutside(new Set(all.filter(({ ticks }) => ticks === 0).flatMap(placesOf)), contents, outline, chunkBytes);
}

function firstOutside(
  under: ReadonlySet<number>,
  contents: SyncTarget['contents'],
  outline: Manifest['outline'],
  chunkBytes: number,
): readonly number[] {
  const places: number[] = [];
  let bytes = 0;
  for (let place = 0; place < outline.length && places.length < greatestChunkPieces; place += 1) {
    if (contents[place] === undefined && !under.has(place)) {
      bytes += outline[place]?.bytes ?? 0;
      if (places.length > 0 && bytes > chunkBytes) {
        break;
      }
      places.push(place);
    }
  }
  return places;
}

export function onManifest<State>(core: Core<State>, from: NodeIndex, manifest: Manifest): void {
  const { target, spare } = core.sync;
  if (target === null || target.asked.get(from)?.what !== 'manifest' || isOfAnother(core, target, manifest)) {
    return;
  }
  answered(core, target, from);
  const flaw = flawOf(core, target, manifest);
  if (flaw !== null) {
    badMessage(core, from, flaw);
    trace(core, 'bad-chunk', { index: null, of: null, peer: from });
    distrust(core, from);
    giveUp(core, target, `the manifest of peer ${from} is forged`);
    return;
  }
  target.manifest = manifest;
  manifest.outline.forEach((piece, index) => {
    target.contents[index] = spare.get(pieceKey(piece));
  });
  target.have = target.contents.filter((content) => content !== undefined).length;
  core.effects.push({ type: 'keep-manifest', manifest, contents: [...target.contents] });
  trace(core, 'sync-planned', { height: target.height, have: target.have, of: manifest.outline.length, peer: from });
  finishWhenWhole(core, target);
}

/** An answer to an earlier question may be late: nobody is to blame for it. */
const isOfAnother = <State>({ crypto }: Core<State>, { digest }: SyncTarget, { headers }: Manifest): boolean =>
  headers[0] !== undefined && !sameDigest(headerDigest(crypto.hash, headers[0]), digest);

export function onChunk<State>(
  core: Core<State>,
  from: NodeIndex,
  digest: Digest,
  pieces: readonly GivenPiece[],
): void {
  const { target } = core.sync;
  const places = target?.asked.get(from)?.what;
  const outline = target?.manifest?.outline;
  if (
    target === null ||
    !sameDigest(target.digest, digest) ||
    outline === undefined ||
    places === undefined ||
    places === 'manifest' ||
    pieces.length === 0
  ) {
    return;
  }
  const given = pieces.map((piece) => ({ piece, place: places.find((at) => isNamed(outline[at], piece)) }));
  if (given.some(({ place }) => place === undefined)) {
    // An answer to an earlier question, or to none.
    return;
  }
  answered(core, target, from);
  const of = outline.length;
  for (const { piece, place } of given) {
    const index = place as number;
    const proved = core.application.snapshots?.proves(outline[index] as Piece, piece.content) ?? false;
    if (!core.rules.takesPiece({ proved })) {
      badMessage(core, from, `a forged piece of the snapshot of height ${target.height}`);
      trace(core, 'bad-chunk', { index: target.have, of, peer: from });
      distrust(core, from);
      return;
    }
    if (target.contents[index] === undefined) {
      target.contents[index] = piece.content;
      target.have += 1;
      core.effects.push({ type: 'keep-piece', index, content: piece.content });
    }
  }
  trace(core, 'chunk', { index: target.have, of, pieces: pieces.length, peer: from });
  finishWhenWhole(core, target);
}

const isNamed = (piece: Piece | undefined, name: Pick<Piece, 'section' | 'prefix'>): boolean =>
  piece !== undefined && nameOf(piece) === nameOf(name);

export function onNoSnapshot<State>(core: Core<State>, from: NodeIndex, digest: Digest): void {
  const { target, offers } = core.sync;
  const offer = offers.get(from);
  if (offer !== undefined && sameDigest(offer.digest, digest)) {
    offers.delete(from);
  }
  if (target !== null && sameDigest(target.digest, digest)) {
    answered(core, target, from);
    target.without.add(from);
  }
}

/** Questions and answers may be lost. */
export function onSyncTick<State>(core: Core<State>): void {
  const { target } = core.sync;
  for (const [peer, asked] of target?.asked ?? []) {
    asked.ticks += 1;
    if (target !== null && asked.ticks >= timeoutTicks) {
      target.asked.delete(peer);
      if (asked.what === 'manifest') {
        const misses = (target.misses.get(peer) ?? 0) + 1;
        target.misses.set(peer, misses);
        if (misses >= greatestMisses) {
          target.without.add(peer);
        }
      }
    }
  }
}

export function onSyncPeer<State>(core: Core<State>, peer: NodeIndex, isConnected: boolean): void {
  const { target, offers } = core.sync;
  target?.asked.delete(peer);
  target?.misses.delete(peer);
  if (isConnected) {
    target?.without.delete(peer);
  } else {
    offers.delete(peer);
  }
}

function answered<State>(core: Core<State>, target: SyncTarget, peer: NodeIndex): void {
  target.asked.delete(peer);
  target.misses.delete(peer);
  core.changed = true;
}

function distrust<State>(core: Core<State>, peer: NodeIndex): void {
  core.sync.distrusted.add(peer);
  core.sync.offers.delete(peer);
}

/** What was proved is not lost: the next snapshot may have the same pieces. */
function giveUp<State>(core: Core<State>, target: SyncTarget, reason: string): void {
  const { sync } = core;
  const of = target.manifest?.outline.length ?? null;
  trace(core, 'sync-abandoned', { height: target.height, have: target.have, of, reason });
  const spare = new Map<string, Uint8Array>();
  target.manifest?.outline.forEach((piece, index) => {
    const content = target.contents[index];
    if (content !== undefined) {
      spare.set(pieceKey(piece), content);
    }
  });
  sync.spare = target.manifest === null ? sync.spare : spare;
  sync.target = null;
  // It may offer something else by now, which is worth no more.
  const failed = new Set(target.offeredBy === null ? [] : [target.offeredBy]);
  for (const [peer, offer] of sync.offers) {
    if (sameDigest(offer.digest, target.digest)) {
      sync.offers.delete(peer);
      failed.add(peer);
    }
  }
  for (const peer of target.manifest === null ? failed : []) {
    sync.failures.set(peer, failuresOf(core, peer) + 1);
  }
  core.missing = null;
  core.wanted.clear();
  core.changed = true;
}

/** Makes the snapshot the state once all of it is here. */
export function finishWhenWhole<State>(core: Core<State>, target: SyncTarget): void {
  const { manifest } = target;
  if (manifest === null || target.have < manifest.outline.length) {
    return;
  }
  const restored = unlessMalformed(() => restore(core, manifest, target.contents));
  if (restored === null || !core.rules.takesSnapshot({ complete: true, proved: restored.proved })) {
    giveUp(core, target, 'what was put together is not the certified state');
    return;
  }
  core.sync.target = null;
  core.sync.spare = new Map();
  core.sync.offers.clear();
  install(core, restored);
  core.effects.push({ type: 'keep-whole' }, { type: 'compact', height: target.height });
  core.effects.push({ type: 'installed', head: core.head });
  trace(core, 'sync-finished', { height: target.height, pieces: manifest.outline.length });
  trace(core, 'finalized', installedBlock(core));
}

const pieceKey = (piece: Piece): string => `${nameOf(piece)}/${hex(piece.digest)}`;
