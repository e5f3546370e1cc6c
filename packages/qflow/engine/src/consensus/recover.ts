import { unlessMalformed } from '../codec/malformed.ts';
import { install, restore } from '../sync/install.ts';
import type { StoredSnapshot } from '../sync/snapshot-store.ts';
import { finishWhenWhole } from '../sync/sync.ts';
import { targetOf } from '../sync/syncing.ts';
import { flawOf } from '../sync/verify-manifest.ts';
import { countOwnVote, finalizeNotarized } from './cast-vote.ts';
import type { Certificate } from './certificate.ts';
import type { Effect } from './effects.ts';
import { finalizeDecided, releaseSpent } from './finalize.ts';
import { leaderOf } from './leader-schedule.ts';
import { recordCertificate } from './on-certificate.ts';
import { headerDigest } from './sealed-block.ts';
import type { Core } from './state.ts';
import { trace } from './trace.ts';
import type { Remembered } from './vote-log.ts';

type Finalized<State> = Extract<Effect<State>, { type: 'finalized' }>;

/**
 * Brings a fresh core to where the log ends: blocks executed and final again, own votes counted again. Nothing is
 * signed or sent; `onFinalized` hears of the final blocks as it did in the life before.
 */
export function recover<State>(
  core: Core<State>,
  remembered: Remembered,
  onFinalized: (finalized: Finalized<State>) => void,
): void {
  // Observing while reading, whatever comes after: nothing read may make the node sign.
  core.observing = { reports: new Map(), untilView: null };
  const decisions: Certificate[] = [];
  // What a snapshot has overtaken is of no use any more.
  const over = core.head.sealed.header.view;
  for (const record of remembered.records) {
    switch (record.type) {
      case 'block':
        if (record.block.header.view > over) {
          core.chain.add(record.block);
        }
        break;
      case 'certificate':
        if (record.certificate.view > over) {
          recordCertificate(core, record.certificate, core.configuration.self);
          if (record.certificate.kind === 'finalize') {
            decisions.push(record.certificate);
          }
        }
        break;
      case 'vote':
        if (record.vote.view > over) {
          countOwnVote(core, record.vote);
          core.reached = Math.max(core.reached, record.vote.view);
        }
        break;
      case 'base':
        core.silentUpTo = Math.max(core.silentUpTo, record.view);
        core.reached = Math.max(core.reached, record.certificate.view + 1);
        if (record.certificate.view > (core.decided?.view ?? 0)) {
          core.decided = record.certificate;
        }
        break;
      case 'genesis':
        break;
    }
    core.effects = [];
  }
  finalizeAgain(core, decisions, onFinalized);
  core.view = core.reached;
  core.effects = [];
  core.wanted.clear();
  core.missing = null;
  core.newlyNotarized = [];
  if (remembered.complete) {
    core.observing = null;
  }
}

/** Takes up the newest snapshot on disk, before the log is read. False when what is there does not come to a state. */
export function recoverSnapshot<State>(core: Core<State>, stored: StoredSnapshot): boolean {
  const { manifest, contents, isWhole } = stored;
  if (!core.rules.takesSnapshot({ complete: isWhole, proved: true })) {
    return false;
  }
  const restored = unlessMalformed(() => restore(core, manifest, contents));
  if (restored === null || !core.rules.takesSnapshot({ complete: isWhole, proved: restored.proved })) {
    return false;
  }
  install(core, restored);
  core.effects = [];
  return true;
}

/** Goes on with a snapshot that was being fetched when the last life ended. */
export function recoverSync<State>(core: Core<State>, { manifest, contents, have }: StoredSnapshot): void {
  const [header] = manifest.headers;
  if (header === undefined || header.height <= core.head.sealed.header.height) {
    return;
  }
  const digest = headerDigest(core.crypto.hash, header);
  const offer = { height: header.height, digest };
  if (flawOf(core, offer, manifest) === null) {
    core.sync.target = { ...targetOf(offer), manifest, contents: [...contents], have };
    if (manifest.certificate.view > (core.decided?.view ?? 0)) {
      core.decided = manifest.certificate;
      core.reached = Math.max(core.reached, manifest.certificate.view + 1);
      core.view = core.reached;
    }
  }
}

/** In the order of their views, so that each block is final by the first certificate that made it so. */
function finalizeAgain<State>(
  core: Core<State>,
  decisions: readonly Certificate[],
  onFinalized: (finalized: Finalized<State>) => void,
): void {
  const highest = core.decided;
  for (const certificate of decisions.toSorted((one, other) => one.view - other.view)) {
    core.effects = [];
    core.decided = certificate;
    finalizeDecided(core);
    const finalized = core.effects.find((effect) => effect.type === 'finalized');
    if (finalized !== undefined) {
      onFinalized(finalized);
      releaseSpent(core);
    }
  }
  core.decided = highest;
}

/** The first step of a life: says so, and casts the votes that a crash cut off. */
export function onStart<State>(core: Core<State>): void {
  const condition = core.observing === null ? 'voting' : 'observing';
  trace(core, 'started', { view: core.view, height: core.head.sealed.header.height, condition });
  const { target } = core.sync;
  if (target !== null) {
    trace(core, 'sync-resumed', { height: target.height, have: target.have, of: target.contents.length });
    finishWhenWhole(core, target);
  }
  trace(core, 'view-entered', { view: core.view, leader: leaderOf(core.schedule, core.view), why: 'started' });
  for (const view of [...core.rounds.keys()]) {
    finalizeNotarized(core, view);
  }
  core.proposalDue = true;
  core.changed = true;
}
