import type { Digest, NodeIndex } from '@qflow/ports';
import { accuse } from './accuse.ts';
import type { Certificate, VoteKind } from './certificate.ts';
import { keyOf, sameDigest } from './digest.ts';
import { recordCertificate } from './on-certificate.ts';
import { tellThoseWhoDisagree } from './on-heard.ts';
import { type Certified, certifyVotes, joined } from './signatures.ts';
import { type Core, type Round, roundOf } from './state.ts';
import { badMessage } from './trace.ts';
import type { Vote } from './vote.ts';

/** Votes and proposals further ahead than this are dropped: what a Byzantine node can make a node remember stays bounded. */
export const greatestViewsAhead = 16;

/** A vote counts only when its voter sent it, so that nobody can spoil another's. */
export function onVote<State>(core: Core<State>, from: NodeIndex, vote: Vote): void {
  if (vote.share.index !== from && core.rules.votesAreTheirSenders) {
    badMessage(core, from, `a vote of validator ${vote.share.index}`);
  } else if (vote.view <= core.reached + greatestViewsAhead) {
    addVote(core, vote);
  }
}

/** Keeps one vote a kind, view and voter, and certifies what a quorum says. */
export function addVote<State>(core: Core<State>, vote: Vote): void {
  if (vote.view <= core.head.sealed.header.view) {
    return;
  }
  const round = roundOf(core, vote.view);
  const voter = vote.share.index;
  if (round.ignored.has(voter)) {
    return;
  }
  const earlier = round.votes[vote.kind][voter];
  if (earlier === undefined) {
    checkExclusion(core, round, vote);
  } else if (sameDigest(earlier.digest, vote.digest)) {
    return;
  } else if (voter !== core.configuration.self) {
    accuse(core, round, earlier, vote);
    return;
  }
  round.votes[vote.kind][voter] = vote;
  // Enough of these make others give the view up as well.
  core.changed ||= vote.kind === 'nullify';
  tellThoseWhoDisagree(core, round, vote);
  certify(core, round, vote);
}

/** Nobody may both give a view up and finalize it. */
function checkExclusion<State>(core: Core<State>, round: Round, vote: Vote): void {
  const excluded = vote.kind === 'nullify' ? 'finalize' : vote.kind === 'finalize' ? 'nullify' : null;
  const other = excluded === null ? undefined : round.votes[excluded][vote.share.index];
  if (other !== undefined && vote.share.index !== core.configuration.self) {
    accuse(core, round, other, vote);
  }
}

/** Combines a quorum's shares as soon as they are there. Whoever spoiled them is out of this view. */
function certify<State>(core: Core<State>, round: Round, { kind, digest }: Vote): void {
  const needed = core.rules.certifiesAtQuorum ? core.quorum : core.configuration.validators;
  while (round.certificates[kind] === null) {
    if (!isEnough(round, kind, digest, needed)) {
      return;
    }
    const votes = agreeing(round, kind, digest, core.quorum);
    const certified = combine(core, { kind, view: round.view, digest }, votes);
    if ('proof' in certified) {
      recordCertificate(core, { kind, view: round.view, digest, ...certified }, core.configuration.self);
      return;
    }
    if (certified.badShares.length === 0) {
      return;
    }
    for (const index of certified.badShares) {
      ignoreVoter(core, round, index);
    }
  }
}

function combine<State>(core: Core<State>, said: Omit<Certificate, 'proof'>, votes: readonly Vote[]): Certified {
  const { crypto, configuration, rules } = core;
  const needsProof = (): boolean =>
    said.kind === 'finalize' && (isAwaited(core, said.digest) || endsEpoch(core, said.digest));
  const certified = certifyVotes(crypto, core.statements.bytes(said), votes, { self: configuration.self, needsProof });
  if ('proof' in certified || rules.verifiesCombined) {
    return certified;
  }
  // What bad shares come to is no signature, and one that does not hold is like any other: a share stands for it.
  const [first] = votes;
  return first === undefined || first.signedBy !== undefined ? joined(votes) : { proof: first.share.signature };
}

/** Whether clients of this node wait for something that becomes final with this block. */
function isAwaited<State>({ chain, head, isAwaited }: Core<State>, digest: Digest): boolean {
  return chain
    .path(keyOf(digest), head.sealed)
    .blocks.some(({ sealed }) => sealed.block.requests.some((request) => isAwaited(request)));
}

/** Whoever missed the end of an epoch, and whoever comes after it, is shown this certificate. */
function endsEpoch<State>({ chain, application }: Core<State>, digest: Digest): boolean {
  const state = chain.get(keyOf(digest))?.executed?.state;
  return state !== undefined && (application.isClosed?.(state) ?? false);
}

/** Asked for every vote: without making a list, and without a look at digests while there cannot be enough. */
function isEnough(round: Round, kind: VoteKind, digest: Uint8Array, needed: number): boolean {
  const votes = round.votes[kind];
  let count = 0;
  for (const vote of votes) {
    count += vote === undefined ? 0 : 1;
  }
  if (count < needed) {
    return false;
  }
  count = 0;
  for (const vote of votes) {
    count += vote !== undefined && sameDigest(vote.digest, digest) ? 1 : 0;
  }
  return count >= needed;
}

/** The first so many. */
function agreeing(round: Round, kind: VoteKind, digest: Uint8Array, count: number): Vote[] {
  const votes: Vote[] = [];
  for (const vote of round.votes[kind]) {
    if (vote !== undefined && votes.length < count && sameDigest(vote.digest, digest)) {
      votes.push(vote);
    }
  }
  return votes;
}

function ignoreVoter<State>(core: Core<State>, round: Round, voter: NodeIndex): void {
  round.ignored.add(voter);
  delete round.votes.notarize[voter];
  delete round.votes.nullify[voter];
  delete round.votes.finalize[voter];
  badMessage(core, voter, `a bad share in view ${round.view}`);
}
