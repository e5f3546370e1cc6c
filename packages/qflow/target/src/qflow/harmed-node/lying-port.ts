import { messageName } from '@qflow/engine';
import type { Lies, LiesTold } from '@qflow/plugin';
import type { NetworkListener, NodeIndex, Ports, TrafficClass } from '@qflow/ports';
import { drawsOf, unit } from './draws.ts';
import { equivocation } from './equivocation.ts';
import { falseEnds, type Located } from './false-ends.ts';
import { framing, madeUpViews } from './framing.ts';
import { garbled } from './garbling.ts';
import { impersonation } from './impersonation.ts';
import { confirmationsOf, gullible, legShareIn } from './lone-leg.ts';
import { lyingSteps } from './lying-steps.ts';
import { presentEpoch } from './present-epoch.ts';
import { spoiled } from './spoiling.ts';
import { type Tampered, tampered, tellingOf } from './tampering.ts';

/** A node's ports, which may lie: above all the one to the network. What its engine does is honest. */
export interface LyingPort {
  readonly ports: Ports;
  /** From now on it lies so; null: it says what it is told to. */
  tell(lies: Lies | null): void;
  /** What it has done since it was told to lie. */
  told(): LiesTold;
}

/** Messages that it may say again. */
const greatestKept = 64;
/** Messages that carry the node's own vote, so that others can prove what is wrong with them. */
const ownVotes: ReadonlySet<unknown> = new Set(['vote', 'propose', 'outline']);
/** Of the requests that it makes up. */
const proposedShare = 0.1;

/**
 * Emits `lied` with `{to, message, type, how, shows, claims?}` for each message that it altered, right before it leaves:
 * the name of the message, what was altered, when others have to notice, and what it claims.
 */
export function lyingPort(ports: Ports, place: Located): LyingPort {
  const { clock, crypto, sharing, trace } = ports;
  const { epoch, bare: network, around } = presentEpoch(ports.network, place.epoch);
  let signing = signingIn(place.epoch);
  const strangers = impersonation(crypto.hash);
  const frames = framing(crypto.hash);
  const ends = falseEnds(crypto, place);
  /** Executions of which it has given out something false. */
  const falsified = new Set<string>();
  let engine: NetworkListener | null = null;
  let lies: Lies | null = null;
  let told = noLies;
  let sent = 0;
  let kept: { readonly message: Uint8Array; readonly traffic: TrafficClass | undefined }[] = [];

  function signingIn(epoch: number) {
    const [keys, here] = [place.keysIn?.(epoch) ?? crypto, { cluster: place.cluster, epoch }];
    return { keys, here, twoWays: equivocation(keys, here) };
  }

  function signingNow() {
    if (signing.here.epoch !== epoch()) {
      signing = signingIn(epoch());
    }
    return signing;
  }

  function say(to: NodeIndex, altered: Tampered, traffic: TrafficClass | undefined): void {
    trace.emit('lied', { to, message: messageName(crypto.hash, altered.bytes), ...tellingOf(altered) });
    network.send(to, altered.bytes, traffic);
  }

  /** Tells its own engine what a peer never said. An engine that is honest again by then would blame that peer. */
  function foolEngine(from: NodeIndex, message: Uint8Array): void {
    const present = lies;
    clock.after(0, () => lies === present && engine?.onMessage(from, message));
  }

  /** Whether it has said all that it says of this message to this peer. */
  function contradict(present: Lies, to: NodeIndex, message: Uint8Array, traffic: TrafficClass | undefined): boolean {
    const contrary =
      present.equivocate > 0 && network.connected().includes(to)
        ? signingNow().twoWays.contrary(to, message, present)
        : null;
    if (contrary === null) {
      return false;
    }
    if (contrary.beside) {
      network.send(to, message, traffic);
    }
    told = { ...told, contradicted: told.contradicted + 1 };
    say(to, contrary, traffic);
    return true;
  }

  function back(present: Lies, from: NodeIndex, message: Uint8Array): void {
    const backing = signingNow().twoWays.backing(from, message, present);
    if (backing !== null && network.connected().includes(from)) {
      say(from, backing, 'consensus');
    }
  }

  function lie(present: Lies, to: NodeIndex, message: Uint8Array, traffic: TrafficClass | undefined): void {
    sent += 1;
    const { isObstinate = false } = present;
    const occasion = `${present.seed} ${isObstinate ? `to ${to} of kind ${message[0]}` : sent}`;
    const draw = drawsOf(crypto.hash, occasion);
    const [withholds, tampers, reorders, later, replays, chosen, drawn, spoils] = Array.from(
      { length: 8 },
      draw,
    ) as Drawn;
    if (unit(withholds) < present.withhold) {
      told = { ...told, withheld: told.withheld + 1 };
      return;
    }
    const isTampered = unit(tampers) < present.tamper;
    const isSpoiled = !isTampered && unit(spoils) < present.spoil;
    const { garble = 0 } = present;
    const garbles = garble > 0 ? drawsOf(crypto.hash, `${occasion} garbled`) : null;
    const isGarbled = garbles !== null && unit(garbles()) < garble;
    const what = isTampered ? 'tampered' : isSpoiled ? 'spoiled' : isGarbled ? 'garbled' : null;
    const alterations = {
      tampered: () => tampered(crypto.hash, message, drawn),
      spoiled: () => spoiled(signingNow().keys, signingNow().here, message, drawn),
      garbled: () => garbled({ ...signingNow(), validators: place.validators }, message, garbles!),
    };
    const made = what && alterations[what]();
    const altered = isObstinate && what === 'garbled' && ownVotes.has(made?.type) ? null : made;
    const leave = (): void => {
      // One that has relented meanwhile says what it was told to.
      if (what === null || altered === null || lies === null) {
        network.send(to, message, traffic);
      } else if (network.connected().includes(to)) {
        told = { ...told, [what]: told[what] + 1 };
        say(to, altered, traffic);
      }
    };
    if (unit(reorders) < present.reorder) {
      told = { ...told, reordered: told.reordered + 1 };
      clock.after(unit(later) * present.reorderByMs, leave);
    } else {
      leave();
    }
    const old = kept[chosen % Math.max(1, kept.length)];
    if (old !== undefined && unit(replays) < present.replay) {
      told = { ...told, replayed: told.replayed + 1 };
      network.send(to, old.message, old.traffic);
    }
    kept = [...kept.slice(1 - greatestKept), { message, traffic }];
  }

  /** Beside what it was told to say: the clients and voters of which it hears are those whose names it can use. */
  function impersonate(present: Lies, to: NodeIndex): void {
    const draw = drawsOf(crypto.hash, `${present.seed} ${told.impersonated} ${sent} in another name`);
    if (unit(draw()) >= present.impersonate || !network.connected().includes(to)) {
      return;
    }
    const forged = strangers.forged(draw(), frames.view() + madeUpViews);
    for (const lie of [forged, frames.accusation(draw)].filter((one) => one !== null)) {
      told = { ...told, impersonated: told.impersonated + 1 };
      say(to, lie, 'requests');
    }
    // Its own engine believes it, and puts it into a block whose roots are right.
    if (forged !== null && unit(draw()) < proposedShare) {
      foolEngine(to, forged.bytes);
    }
  }

  /** Whether this peer is one that hears nothing else. */
  function misguide(present: Lies, to: NodeIndex): boolean {
    if (!present.misguides.includes(to)) {
      return false;
    }
    const said = network.connected().includes(to) ? ends.strangers(to, clock.monotonicMs()) : null;
    if (said !== null) {
      told = { ...told, misguided: told.misguided + 1 };
      say(to, said, 'requests');
    }
    return true;
  }

  /** Beside what it was told to say. */
  function rewrite(present: Lies, to: NodeIndex): void {
    const said = present.rewrites && network.connected().includes(to) ? ends.history(to, clock.monotonicMs()) : null;
    if (said !== null) {
      told = { ...told, rewritten: told.rewritten + 1 };
      say(to, said, 'requests');
    }
  }

  /** Has the engine hand in alone what it has signed, before it hears that nobody else came to that. */
  function confirm(message: Uint8Array): void {
    if (falsified.delete(legShareIn(message)?.execution ?? '')) {
      for (const confirmation of confirmationsOf(message, network.connected())) {
        foolEngine(confirmation.from, confirmation.message);
      }
    }
  }

  const verifyClient: typeof crypto.verifyClient = (...signed) =>
    (lies?.impersonate ?? 0) > 0 || crypto.verifyClient(...signed);

  return {
    ports: {
      ...ports,
      crypto: { ...gullible(crypto, place.self, () => (lies?.results ?? 0) > 0), verifyClient },
      // A Byzantine node believes its own forgeries, so it must not share its signature cache with honest nodes.
      ...(sharing && {
        sharing: { of: (parts, make) => (parts.includes(verifyClient) ? make() : sharing.of(parts, make)) },
      }),
      steps: lyingSteps(
        ports.steps,
        crypto.hash,
        () => lies,
        ({ execution, step }) => {
          falsified.add(execution);
          told = { ...told, falsified: told.falsified + 1 };
          trace.emit('lied', { type: 'step', how: 'results', shows: 'when-compared', execution, step });
        },
      ),
      network: around({
        ...network,
        send(to, message, traffic) {
          if (lies === null) {
            network.send(to, message, traffic);
            return;
          }
          if (misguide(lies, to)) {
            return;
          }
          rewrite(lies, to);
          if (!contradict(lies, to, message, traffic)) {
            lie(lies, to, message, traffic);
          }
          if (lies.results > 0) {
            confirm(message);
          }
          if (lies.impersonate > 0) {
            strangers.hear(message);
            impersonate(lies, to);
          }
        },
        listen(listener) {
          engine = listener;
          network.listen({
            ...listener,
            onMessage(from, message) {
              if (lies !== null && lies.equivocate > 0) {
                signingNow().twoWays.hear(message);
                back(lies, from, message);
              }
              if ((lies?.impersonate ?? 0) > 0) {
                strangers.hear(message);
                frames.hear(message);
              }
              listener.onMessage(from, message);
            },
            onConnected(peer) {
              if (lies !== null) {
                misguide(lies, peer);
                rewrite(lies, peer);
              }
              listener.onConnected(peer);
            },
          });
        },
      }),
    },
    tell(wanted) {
      if (wanted !== null) {
        told = noLies;
        sent = 0;
      }
      lies = wanted;
      kept = [];
      falsified.clear();
    },
    told: () => told,
  };
}

const noLies: Required<LiesTold> = {
  tampered: 0,
  replayed: 0,
  reordered: 0,
  withheld: 0,
  contradicted: 0,
  spoiled: 0,
  garbled: 0,
  impersonated: 0,
  falsified: 0,
  misguided: 0,
  rewritten: 0,
};

type Drawn = [number, number, number, number, number, number, number, number];
