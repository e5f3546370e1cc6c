import { type NodeIndex, type Ports, StorageFailed, type Timer, type Trace } from '@qflow/ports';
import type { EngineConfiguration } from '../configuration.ts';
import { hex } from '../consensus/digest.ts';
import type { First } from '../consensus/take-up.ts';
import type { Node } from '../contract.ts';
import type { LedgerState } from '../ledger/state.ts';
import { messageName } from '../message-name.ts';
import { createNode } from '../node.ts';
import { askAgainMs, refusalOfWrite } from '../retried-writes.ts';
import { type Rules, soundRules, toleratedFaults } from '../rules.ts';
import type { SetAside } from '../sync/snapshot-store.ts';
import { beginLog, forgetEpoch, isKept, takesRoom } from './begin.ts';
import { type Base, type Checkpoint, checkpointAfter } from './checkpoint.ts';
import type { Closing } from './closing.ts';
import { closingsIn } from './frame.ts';
import { type Fork, Hearsay } from './hearsay.ts';
import { finalMessages, readClosings, writeClosings } from './messages.ts';
import { EpochNetwork } from './network.ts';
import { EpochRecord } from './record.ts';
import { lastAnswer, outOfService, refusal, removalReason } from './removed.ts';
import { OpenRequests } from './requests.ts';
import type { Seating } from './seating.ts';
import { storageOf } from './storage.ts';
import { contradictionTo, succession } from './succession.ts';
import type { End, Tenure } from './tenure.ts';
import { Unanswered } from './unanswered.ts';
import { inherited, vouchingFor } from './vouched.ts';

/** Peers of other epochs are told so often at most how things stand, and asked as often. */
const tellEveryMs = 200;

/** A node whose validators may change. */
export interface Member extends Node {
  /** What it trusts now: the present epoch, and who sits in it. */
  checkpoint(): Checkpoint;
  /** How epochs ended from this one on, for whoever trusts that one: see `followEpochs`. The first of many. */
  closings(from: number): Uint8Array;
  /** Every epoch that it knows, oldest first. */
  epochs(): readonly Checkpoint[];
}

export interface Membership extends Pick<Tenure, 'diskPressure'> {
  readonly seating: Seating;
  /** What the node trusts before it has lived through the end of an epoch. Left out: the first epoch, and who sat there. */
  readonly checkpoint?: Checkpoint | undefined;
  /**
   * An epoch has begun: what to trust from here on, also on another disk. Not before the node has written its state down: whoever
   * starts from a checkpoint does not read the logs of the epoch before.
   */
  onBegun?(checkpoint: Checkpoint): void;
}

/**
 * A validator that goes on when others take seats: one engine after another, each from the state in which the one before it
 * ended, under the keys of those who sit from then on. Acts from here on, as `createNode`.
 * @param configuration with the number of the cluster's first epoch
 */
export function createMember(
  ports: Ports,
  configuration: EngineConfiguration,
  { seating, checkpoint, onBegun, diskPressure }: Membership,
  rules: Rules = soundRules,
): Member {
  const { clock, trace } = ports;
  const { hash } = ports.crypto;
  const { cluster, validators, epoch: first } = configuration;
  const record = new EpochRecord(ports.storage);
  const requests = new OpenRequests();
  const unanswered = new Unanswered();
  const toldMs = new Map<NodeIndex, number>();
  const nobodyNew = Array.from({ length: validators }, () => null);
  const genesis: Checkpoint = { epoch: first, seats: nobodyNew, base: null };
  const begun = (rules.epochs.keepsToCheckpoint ? checkpoint : undefined) ?? genesis;
  let hearsay = new Hearsay(hash);
  /** Set while the present epoch is over for the engine, and the next one has not begun. */
  let ended: End | null = null;
  let next: Timer | null = null;
  let isOut = false;
  let fork: string | null = null;

  const placeOf = (epoch: number) => ({
    configuration: { ...configuration, epoch },
    storage: storageOf(ports.storage, first, epoch),
    hash,
  });

  /** All epochs that this node trusts, oldest first. */
  const trusted = (): readonly Checkpoint[] => {
    const later = record.closings.filter(({ epoch }) => epoch >= begun.epoch);
    return [begun, ...later.map((closing) => checkpointAfter(hash, closing))];
  };

  const latest = trusted().at(-1) ?? begun;
  let hasLostSeat = latest !== begun && seating.includes?.(latest.seats) === false;
  const isRemoved = (): boolean => hasLostSeat && rules.epochs.refusesWhenRemoved;

  const tellDamageIn = (epoch: number) => (found: SetAside) => trace.emit('log-set-aside', { epoch, ...found });

  /** The last one that this disk has the state of: that of a later one may still be in the logs of the one before. */
  const lastWhole = (): Checkpoint => {
    const known = trusted();
    const isKeptIn = (epoch: number): boolean => isKept(placeOf(epoch).storage, tellDamageIn(epoch));
    const isFirstKept = (place: number) => place === 0 || !isKeptIn(known[place - 1]!.epoch);
    return known.findLast((_, place) => isFirstKept(place)) ?? begun;
  };
  let present = lastWhole();
  /** The epoch in which this disk last was. A checkpoint may lead past it, as it does for a node that comes back with other keys. */
  const lastLived = (record.closings.at(-1)?.epoch ?? first - 1) + 1;
  /** Epochs that are over. Their logs stay until the state of the present one is on disk. */
  let kept = [...new Set([lastLived, present.epoch - 1])].filter(
    (epoch) => epoch >= first && epoch < present.epoch && takesRoom(placeOf(epoch).storage, tellDamageIn(epoch)),
  );

  const network = new EpochNetwork({
    network: ports.network,
    first,
    onOther(from, epoch) {
      const nowMs = clock.monotonicMs();
      if (nowMs - (toldMs.get(from) ?? Number.NEGATIVE_INFINITY) < tellEveryMs) {
        return;
      }
      toldMs.set(from, nowMs);
      const closings = record.from(epoch);
      if (epoch > present.epoch) {
        network.tellEpoch(from);
      } else if (closings[0]?.epoch === epoch) {
        // Later ones alone prove nothing to it, and it would take them for a lie.
        network.tellClosings(from, writeClosings(closings));
      }
    },
    onClosings(from, message) {
      const closings = readClosings(closingsIn(message));
      const last = closings?.at(-1);
      if (last !== undefined && !rules.epochs.seatsNeedQuorum) {
        seating.sit(checkpointAfter(hash, last).seats);
        return;
      }
      const followed =
        closings === null
          ? 'what is no end of an epoch'
          : (contradictionTo(trusted(), hash, closings) ?? succession(seating.watch, cluster, present, closings));
      if (typeof followed === 'string') {
        trace.emit('bad-message', { from, reason: followed, message: messageName(hash, message) });
      } else if (followed.length > 0 && !isOut) {
        follow(from, followed);
      }
    },
  });

  const follow = (from: NodeIndex, closings: readonly Closing[]): void => {
    const [closing] = closings as readonly [Closing];
    if (ended === null) {
      // An engine that has the last blocks ends by itself, and so keeps the state.
      for (const message of finalMessages(hash, closing)) {
        network.deliver(from, message);
      }
    }
    if (ended !== null) {
      if (ended.closing === null) {
        goOn(closings, ended.state);
      }
      return;
    }
    const heard = hearsay.add(from, closing);
    if (typeof heard !== 'number') {
      refuse(heard);
    } else if (heard > toleratedFaults(validators)) {
      goOn(closings, null);
    } else {
      next ??= clock.after(tellEveryMs, askForEnd);
    }
  };

  /** More than f of those who sat were faulty, or lost their keys: a person has to say which history is the true one. */
  const refuse = ({ one, other }: Fork): void => {
    const [some, others] = [one, other].map(({ certificate }) => seating.signersOf(present.seats, certificate.proof));
    const both = some?.filter((seat) => others?.includes(seat)) ?? [];
    const who = both.length === 0 ? '' : `; both were signed by seats ${both.join(', ')}`;
    const reason = `epoch ${present.epoch} has two ends, each signed by a quorum${who}`;
    trace.emit('halted', { reason });
    fork = `the node has halted: ${reason}`;
    isOut = true;
    next?.cancel();
    node.stop();
  };

  const onEnd = (end: End): void => {
    const { state } = end;
    const closing = end.closing ?? record.closings.find(({ epoch }) => epoch === present.epoch) ?? null;
    ended = { closing, state };
    next?.cancel();
    // The engine is at work: it ends in a later turn.
    next = clock.after(0, () => (closing === null ? askForEnd() : goOn([closing], state)));
  };

  const askForEnd = (): void => {
    for (const peer of ports.network.connected()) {
      network.tellEpoch(peer);
    }
    next = clock.after(tellEveryMs, askForEnd);
  };

  let toldEpoch = begun.epoch;
  const tellBegun = (): void => {
    if (present.epoch > toldEpoch) {
      toldEpoch = present.epoch;
      onBegun?.(present);
    }
  };

  const forgetKept = (): void => {
    try {
      for (const epoch of kept) {
        forgetEpoch(placeOf(epoch).storage);
      }
      kept = [];
    } catch (thrown) {
      if (!(thrown instanceof StorageFailed)) {
        throw thrown;
      }
      // The next snapshot will do.
    }
    tellBegun();
  };

  /** This node may come back with other keys. A peer that was away has to hear this end from f + 1 nodes. */
  const keepEnd = (closing: Closing): void => void refusalOfWrite(() => record.add(closing));

  /** Into the last of the epochs after these in which the node has a seat. */
  const goOn = (closings: readonly Closing[], state: LedgerState | null): void => {
    next?.cancel();
    next = null;
    const until = closings.findLastIndex((closing) => seating.sit(checkpointAfter(hash, closing).seats) !== null);
    const closing = closings[until];
    hasLostSeat = closing === undefined;
    if (closing === undefined) {
      isOut = true;
      trace.emit('seat-lost', { epoch: present.epoch + 1 });
      requests.end(lastAnswer(state !== null));
      keepEnd(closings[0]!);
      return;
    }
    const { condition } = node.status();
    const later = (): void => {
      next = clock.after(askAgainMs, () => goOn(closings, state));
    };
    // Whether it has all its votes shows only once its disk takes writes again.
    if (condition === 'failing') {
      later();
      return;
    }
    const { epoch, base } = checkpointAfter(hash, closing);
    const place = placeOf(epoch);
    const begins = until === 0 && state !== null && base !== null ? firstOf(closing, base, state) : null;
    try {
      if (base !== null) {
        beginLog(place, base, condition === 'voting');
      }
      for (const passed of closings.slice(0, until + 1)) {
        record.add(passed);
      }
    } catch (thrown) {
      if (!(thrown instanceof StorageFailed)) {
        throw thrown;
      }
      later();
      return;
    }
    node.stop();
    kept.push(present.epoch);
    present = checkpointAfter(hash, closing);
    ended = null;
    hearsay = new Hearsay(hash);
    node = live(begins);
    trace.emit('epoch-begun', {
      epoch,
      height: base?.height ?? 0,
      digest: base && hex(base.digest),
      hasState: begins !== null,
    });
    if (begins === null) {
      forgetKept();
    }
    requests.submitAgain(node);
    unanswered.askAgain();
  };

  const live = (begins: First<LedgerState> | null): Node => {
    const { epoch, seats, base } = present;
    const place = placeOf(epoch);
    let { crypto } = ports;
    if (base !== null) {
      beginLog(place, base, false);
      crypto = vouchingFor(seating.sit(seats) ?? seating.watch(seats), { cluster, epoch }, base, ports.sharing);
    } else if (!rules.epochs.keepsToCheckpoint && checkpoint !== undefined) {
      // Those of the checkpoint are of a later epoch.
      crypto = seating.watch(seats);
    }
    // Views and heights of the blocks after a closing come again in the next epoch.
    const inEpoch: Trace = { emit: (event, value) => trace.emit(event, { epoch, ...(value as object) }) };
    const own = { ...ports, crypto, trace: epoch === first ? trace : inEpoch, network: network.enter(epoch) };
    return createNode(own, place.configuration, rules, {
      first,
      storage: place.storage,
      begins,
      onSnapshot: forgetKept,
      diskPressure,
      flawOf: (wanted) => seating.flawOf(wanted),
      onEnd,
      isRemoved,
    });
  };

  // Its last life may have ended right before it told.
  tellBegun();
  let node = live(null);

  return {
    checkpoint: () => present,
    closings: (from) => writeClosings(record.from(from)),
    submit: (request, answer) => requests.submit(node, request, answer),
    epochs: () => [genesis, ...record.closings.map((closing) => checkpointAfter(hash, closing))],
    status() {
      if (isRemoved()) return outOfService(node.status(), 'removed', removalReason);
      return fork === null ? node.status() : outOfService(node.status(), 'failing', fork);
    },
    flows: lasting(() => node.flows),
    documents: lasting(() => node.documents, {
      update: (name, changes, answer) =>
        isRemoved() ? answer(refusal) : unanswered.add((heard) => node.documents.update(name, changes, heard), answer),
    }),
    broadcast: lasting(() => node.broadcast, {
      publish: (payload, answer) =>
        isRemoved() ? answer(refusal) : unanswered.add((heard) => node.broadcast.publish(payload, heard), answer),
    }),
    blocks: lasting(() => node.blocks, {
      put: (content, answer) =>
        isRemoved() ? answer(refusal) : unanswered.add((heard) => node.blocks.put(content, heard), answer),
      read: (cid, answer) => unanswered.add((heard) => node.blocks.read(cid, heard), answer),
    }),
    seats: lasting(() => node.seats),
    stop() {
      next?.cancel();
      requests.clear();
      unanswered.clear();
      node.stop();
      ports.network.close();
      record.close();
    },
  };
}

/** One object for whoever keeps a view: it shows the engine of the present epoch. */
const lasting = <View extends object>(present: () => View, own: Partial<NoInfer<View>> = {}): View =>
  new Proxy(own as View, { get: (_, name) => Reflect.get(Object.hasOwn(own, name) ? own : present(), name) });

/** What the next epoch begins with, of whoever saw the one before end. */
const firstOf = ({ headers, schedule }: Closing, base: Base, state: LedgerState): First<LedgerState> => ({
  headers: headers.slice(0, 1),
  certificate: inherited(base),
  schedule,
  state,
});
