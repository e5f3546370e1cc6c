import { type Network, type NodeIndex, nothingWaits, type Random } from '@qflow/ports';
import { Direction, type Ends } from './direction.ts';
import { type Endpoint, isReady } from './endpoint.ts';
import { eventKind } from './event-kind.ts';
import { flood } from './flood.ts';
import type { ImposedRule, ImposeOptions } from './imposed-rule.ts';
import type { Incarnation } from './incarnation.ts';
import type { LinkQuality, TransportTiming } from './link.ts';
import type { LinkRule } from './link-rule.ts';
import { type LinkProbe, Probes } from './probes.ts';
import { instantMs, type Scheduler } from './scheduler.ts';

/**
 * One connection for each pair of nodes, with rules for each direction. A held direction keeps what is sent; when it
 * stays silent for long enough, both ends give the connection up, and what was under way on it is lost. As soon as
 * both directions let things through again, a new connection is made.
 */
export class SimulatedNetwork {
  readonly #scheduler: Scheduler;
  readonly #timing: TransportTiming;
  readonly #random: Random;
  readonly #size: number;
  readonly #directions: (Direction | null)[];
  readonly #endpoints: (Endpoint | null)[];
  readonly #dialing = new Set<number>();
  readonly #order: ((peers: NodeIndex[]) => NodeIndex[]) | null;
  /** The rules that `cut` imposed, by direction. */
  readonly #cuts = new Map<Direction, ImposedRule>();
  readonly #probes: Probes;
  /** Messages of floods: no node is told of them. */
  readonly #fillers = new Set<Uint8Array>();
  #connections = 0;
  #delivered = 0;

  /** @param order the order in which lists of peers are handed out; null: ascending */
  constructor(
    scheduler: Scheduler,
    random: Random,
    size: number,
    quality: LinkQuality,
    timing: TransportTiming,
    order: ((peers: NodeIndex[]) => NodeIndex[]) | null,
  ) {
    this.#scheduler = scheduler;
    this.#probes = new Probes(scheduler);
    this.#timing = timing;
    this.#random = random.stream('transport');
    this.#size = size;
    this.#order = order;
    this.#endpoints = Array.from({ length: size }, () => null);
    this.#directions = Array.from({ length: size * size }, (_, place) => {
      const [from, to] = [Math.floor(place / size), place % size];
      if (from === to) {
        return null;
      }
      const stream = random.stream(`link ${from} to ${to}`);
      return new Direction(scheduler, stream, quality, timing, this.#endsOf(from, to));
    });
  }

  /** Messages handed to a listener so far. */
  get delivered(): number {
    return this.#delivered;
  }

  setQuality(from: NodeIndex, to: NodeIndex, quality: LinkQuality): void {
    this.#direction(from, to).quality = quality;
  }

  quality(from: NodeIndex, to: NodeIndex): LinkQuality {
    return this.#direction(from, to).quality;
  }

  /** Imposes a rule on what `from` says to `to`, on top of those that are there. @throws RangeError */
  impose(from: NodeIndex, to: NodeIndex, rule: LinkRule, options?: ImposeOptions): ImposedRule {
    const imposed = this.#direction(from, to).impose(rule, options);
    if (rule.kind === 'message-flood') {
      return flood(this.#scheduler, rule, imposed, (message) => this.#flood(from, to, message));
    }
    if (rule.kind === 'reset') {
      this.reset(from, to);
    }
    return imposed;
  }

  #flood(from: NodeIndex, to: NodeIndex, message: Uint8Array): void {
    this.#fillers.add(message);
    const endpoint = this.#endpoints[from];
    const connection = endpoint?.live[to] ?? 0;
    if (endpoint != null && connection > 0 && endpoint.life.alive && endpoint.life.pausedSinceMs === null) {
      this.#direction(from, to).carry(connection, message, this.#scheduler.nowMs, 'bulk');
    }
  }

  /** Bytes of messages that one direction was given so far, those that mean nothing included. */
  carriedBytes(from: NodeIndex, to: NodeIndex): number {
    return this.#direction(from, to).carriedBytes;
  }

  rules(from: NodeIndex, to: NodeIndex): readonly LinkRule[] {
    return this.#direction(from, to).rules;
  }

  /** Nothing gets from `from` to `to` until the heal. Cutting again changes nothing. */
  cut(from: NodeIndex, to: NodeIndex): void {
    const direction = this.#direction(from, to);
    if (!this.#cuts.has(direction)) {
      this.#cuts.set(direction, direction.impose({ kind: 'cut' }));
    }
  }

  /** Takes back what `cut` did; rules that were imposed stay. */
  heal(from: NodeIndex, to: NodeIndex): void {
    const direction = this.#direction(from, to);
    const cut = this.#cuts.get(direction);
    this.#cuts.delete(direction);
    cut?.lift();
  }

  /** Whether nothing gets through now, whatever the reason. */
  isCut(from: NodeIndex, to: NodeIndex): boolean {
    return this.#direction(from, to).heldSinceMs !== null;
  }

  /** Breaks the connection, and with it all that is under way. A new one follows. */
  reset(one: NodeIndex, other: NodeIndex): void {
    this.#close(one, other, this.#endpoints[one]?.live[other] ?? 0);
    this.#close(other, one, this.#endpoints[other]?.live[one] ?? 0);
  }

  /** Opens a way to measure one direction by. */
  probe(from: NodeIndex, to: NodeIndex): LinkProbe {
    return this.#probes.open(this.#direction(from, to));
  }

  /** The network as one life of a node sees it. */
  attach(life: Incarnation): Network {
    const endpoint: Endpoint = { life, listener: null, live: new Array<number>(this.#size).fill(0) };
    this.#endpoints[life.node] = endpoint;
    const { node } = life;
    return {
      send: (to, message, traffic = 'consensus') => {
        const connection = endpoint.live[to];
        if (connection !== undefined && connection > 0 && life.mayAct()) {
          this.#scheduler.fingerprint.sent(node, to, message);
          (this.#directions[node * this.#size + to] as Direction).carry(connection, message, life.nowMs, traffic);
        }
      },
      waiting: (to) => this.#directions[node * this.#size + to]?.waiting ?? nothingWaits,
      connected: () => {
        const peers: NodeIndex[] = [];
        endpoint.live.forEach((connection, peer) => {
          if (connection > 0) {
            peers.push(peer);
          }
        });
        return this.#order === null ? peers : this.#order(peers);
      },
      listen: (listener) => {
        endpoint.listener = listener;
        this.reconcile(node);
      },
      close: () => {
        if (this.#endpoints[node] === endpoint) {
          this.detach(node);
        }
      },
    };
  }

  /** The node is gone: its links die with it, and its peers' sockets notice. */
  detach(node: NodeIndex): void {
    const endpoint = this.#endpoints[node];
    if (endpoint != null) {
      endpoint.listener = null;
      endpoint.live.forEach((connection, peer) => {
        if (connection > 0) {
          this.#direction(node, peer).forget();
        }
      });
      endpoint.live.fill(0);
      endpoint.life.links = 0;
      this.#endpoints[node] = null;
      this.reconcile(node);
    }
  }

  /** The node does nothing from now on, but its sockets stay open: only silence gives it away. */
  paused(node: NodeIndex): void {
    const life = this.#endpoints[node]?.life;
    for (let peer = 0; peer < this.#size; peer += 1) {
      if (peer !== node) {
        this.#watchSilence(node, peer, () => life?.pausedSinceMs ?? null);
      }
    }
  }

  /** The node can do again what it could not: each of its links does what its sockets would. */
  reconcile(node: NodeIndex): void {
    for (let peer = 0; peer < this.#size; peer += 1) {
      if (peer !== node) {
        this.#reconcile(node, peer);
      }
    }
  }

  #direction(from: NodeIndex, to: NodeIndex): Direction {
    const isNode = (index: number): boolean => index >= 0 && index < this.#size;
    const direction = isNode(from) && isNode(to) ? this.#directions[from * this.#size + to] : undefined;
    if (direction == null) {
      throw new RangeError(`There is no link from node ${from} to node ${to} among ${this.#size} nodes.`);
    }
    return direction;
  }

  #endsOf(from: NodeIndex, to: NodeIndex): Ends {
    return {
      receiver: to,
      deliver: (message, connection) => {
        if (connection < 0) {
          this.#probes.arrived(connection, message);
          return;
        }
        const endpoint = this.#endpoints[to];
        if (endpoint == null || this.#fillers.has(message)) {
          return;
        }
        if (endpoint.life.begin()) {
          this.#hand(endpoint, from, connection, message);
          endpoint.life.finish();
        } else {
          endpoint.life.wait(() => this.#hand(endpoint, from, connection, message), message.length);
        }
      },
      breakConnection: (connection) => {
        this.#probes.broke(connection);
        this.#close(from, to, connection);
        this.#close(to, from, connection);
      },
      heldOrReleased: (isHeld) => {
        if (isHeld) {
          this.#watchSilence(from, to, () => this.#direction(from, to).heldSinceMs);
        } else {
          this.#reconcile(from, to);
        }
      },
    };
  }

  #hand({ live, listener }: Endpoint, from: NodeIndex, connection: number, message: Uint8Array): void {
    if (live[from] === connection && listener !== null) {
      this.#delivered += 1;
      listener.onMessage(from, message);
    }
  }

  /** Looks at a pair whose situation has changed, and sets going what its sockets would do. */
  #reconcile(one: NodeIndex, other: NodeIndex): void {
    if (this.isCut(one, other) || this.isCut(other, one)) {
      return;
    }
    const oneLive = this.#endpoints[one]?.live[other] ?? 0;
    const otherLive = this.#endpoints[other]?.live[one] ?? 0;
    if (oneLive !== otherLive) {
      this.#closeSoon(one, other, oneLive);
      this.#closeSoon(other, one, otherLive);
    } else if (oneLive === 0 && this.#canConnect(one, other)) {
      this.#dial(Math.min(one, other), Math.max(one, other));
    }
  }

  #canConnect(one: NodeIndex, other: NodeIndex): boolean {
    return (
      isReady(this.#endpoints[one]) &&
      isReady(this.#endpoints[other]) &&
      !this.isCut(one, other) &&
      !this.isCut(other, one)
    );
  }

  #dial(one: NodeIndex, other: NodeIndex): void {
    const pair = one * this.#size + other;
    if (this.#dialing.has(pair)) {
      return;
    }
    this.#dialing.add(pair);
    const atMs = this.#scheduler.nowMs + this.#timing.dialMs * (1 + this.#random.unit());
    this.#scheduler.at(atMs, eventKind.link, -1, () => {
      this.#dialing.delete(pair);
      const first = this.#endpoints[one];
      const second = this.#endpoints[other];
      if (first == null || second == null || !this.#canConnect(one, other)) {
        return;
      }
      if (first.live[other] !== 0 || second.live[one] !== 0) {
        this.#reconcile(one, other);
        return;
      }
      this.#connections += 1;
      this.#open(first, other, this.#connections, atMs);
      this.#open(second, one, this.#connections, atMs);
    });
  }

  #open(endpoint: Endpoint, peer: NodeIndex, connection: number, atMs: number): void {
    const { node } = endpoint.life;
    endpoint.live[peer] = connection;
    endpoint.life.links += 1;
    // Both ends learn of the link before anything arrives on it.
    const told = atMs + instantMs;
    this.#direction(peer, node).notBefore(told);
    this.#scheduler.at(told, eventKind.connected, node, () =>
      endpoint.life.run(() => {
        if (endpoint.live[peer] === connection) {
          endpoint.listener?.onConnected(peer);
        }
      }),
    );
  }

  /** Both ends give their connection up when the silence has lasted for the transport's timeout without a break. */
  #watchSilence(from: NodeIndex, to: NodeIndex, silentSinceMs: () => number | null): void {
    if (this.#timing.silenceDetectedMs === Number.POSITIVE_INFINITY) {
      return;
    }
    const since = silentSinceMs();
    for (const [end, peer] of [
      [from, to],
      [to, from],
    ] as const) {
      const connection = this.#endpoints[end]?.live[peer] ?? 0;
      const atMs = this.#scheduler.nowMs + this.#timing.silenceDetectedMs * (1 + this.#random.unit() / 4);
      this.#scheduler.at(atMs, eventKind.link, end, () => {
        if (silentSinceMs() === since) {
          this.#close(end, peer, connection);
        }
      });
    }
  }

  #closeSoon(end: NodeIndex, peer: NodeIndex, connection: number): void {
    if (connection > 0) {
      const slowMs = this.#direction(peer, end).slowCloseMs;
      const atMs = this.#scheduler.nowMs + this.#timing.closeNoticedMs + slowMs;
      this.#scheduler.at(atMs, eventKind.link, end, () => {
        // A cut that came meanwhile keeps this news out too; its own watch closes the connection then.
        if (!this.isCut(peer, end)) {
          this.#close(end, peer, connection);
        }
      });
    }
  }

  #close(end: NodeIndex, peer: NodeIndex, connection: number): void {
    const endpoint = this.#endpoints[end];
    if (connection === 0 || endpoint == null) {
      return;
    }
    endpoint.life.run(() => {
      if (endpoint.live[peer] !== connection) {
        return;
      }
      endpoint.live[peer] = 0;
      endpoint.life.links -= 1;
      this.#direction(end, peer).forget();
      this.#scheduler.at(this.#scheduler.nowMs, eventKind.disconnected, end, () =>
        endpoint.life.run(() => endpoint.listener?.onDisconnected(peer)),
      );
      const { connections, descriptors } = endpoint.life.limits;
      if (connections === null && descriptors === null) {
        this.#reconcile(end, peer);
      } else {
        // Any peer that was refused for want of room may have it now.
        this.reconcile(end);
      }
    });
  }
}
