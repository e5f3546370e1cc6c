import type { Json, Log, Network, Ports, Timer, TrafficClass } from '@qflow/ports';
import { type Codec, decode, encode, readMessage } from '../codec/codec.ts';
import { Malformed } from '../codec/malformed.ts';
import { askAgainMs, missedLinks, RetriedWrites, refusalOfWrite } from '../retried-writes.ts';
import type { GossipCore, GossipEffect, GossipInput, GossipTimer } from './gossip.ts';

interface Failed {
  readonly outcome: 'fail' | 'info';
  readonly reason: 'storage-failed';
}

export interface GossipDriverParts<Asked, Record, Message, Answer> {
  readonly ports: Pick<Ports, 'clock' | 'trace'>;
  /** Only what is said about this state. */
  readonly network: Network;
  readonly log: Log;
  readonly logName: string;
  readonly core: GossipCore;
  step(input: GossipInput<Message> | Asked): readonly GossipEffect<Record, Message, Answer>[];
  readonly recordCodec: Codec<Record>;
  readonly messages: {
    readonly codec: Codec<Message>;
    readonly greatestBytes: number;
    trafficOf(message: Message): TrafficClass;
  };
  /** What is told of a log that was made shorter. */
  compacted(records: readonly Record[]): { readonly event: string; readonly value: Json };
  /** All that the core knows is on the disk. */
  onStored?(): void;
}

/** Such a state on the ports of one node. */
export interface GossipDriver<Asked, Answer> {
  /** Whether the disk refuses a write now: until it takes it, nothing is written or said about this state. */
  readonly isFailing: boolean;
  start(): void;
  stop(): void;
  /** Has something done for a client. */
  ask(asked: (ticket: number) => Asked, heard: (answer: Answer | Failed) => void): void;
}

/** Stores what a core wants durable before it says anything, and keeps still while the disk refuses that. */
export function createGossip<Asked, Record, Message, Answer extends { readonly outcome: string }>(
  parts: GossipDriverParts<Asked, Record, Message, Answer>,
): GossipDriver<Asked, Answer> {
  const { network, log, logName, core, recordCodec, messages } = parts;
  const { clock, trace } = parts.ports;
  type Effects = readonly GossipEffect<Record, Message, Answer>[];
  const timers = new Map<GossipTimer, Timer>();
  const answers = new Map<number, (answer: Answer | Failed) => void>();
  let tickets = 0;
  let isRunning = false;
  /** Written since the last sync. A disk that refuses a write takes all of these back: they are written again with it. */
  let unsynced: Uint8Array[] = [];
  let isTakenBack = false;

  const writes = new RetriedWrites({
    clock,
    whenDiskRefuses: 'waits',
    onRefused: ({ code }) => trace.emit('storage-failed', { code, log: logName }),
    onTaken() {
      trace.emit('storage-recovered', { log: logName });
      clock.after(0, () => missedLinks(core.connected, network).forEach(take));
    },
  });

  /** Messages that come while the disk refuses are lost; peers compare what they have from time to time. */
  const take = (input: GossipInput<Message> | Asked): void => {
    if (!isRunning || writes.areRefused) {
      return;
    }
    const effects = parts.step(input);
    for (const effect of effects) {
      if (effect.type === 'warn') trace.emit(effect.event, effect.value);
    }
    // A failpoint on a warning may have stopped the node.
    if (!isRunning) {
      return;
    }
    writes.make([() => store(effects), () => compact(effects)], () => {
      parts.onStored?.();
      for (const effect of effects) {
        if (isRunning) {
          perform(effect);
        }
      }
    });
    if (writes.areRefused) {
      leaveInDoubt(effects);
    }
  };

  const store = (effects: Effects): void => {
    const own: Uint8Array[] = [];
    try {
      for (const record of isTakenBack ? unsynced : []) {
        log.append(record);
      }
      for (const effect of effects) {
        if (effect.type === 'append') {
          const record = encode(recordCodec, effect.record);
          log.append(record);
          own.push(record);
        } else if (effect.type === 'sync') {
          log.sync();
          unsynced = [];
          own.length = 0;
        }
      }
    } catch (thrown) {
      isTakenBack = true;
      throw thrown;
    }
    isTakenBack = false;
    unsynced.push(...own);
  };

  /** Nobody waits for a shorter log: where the disk has no room for it, the long one will do until the next time. */
  const compact = (effects: Effects): void => {
    for (const effect of effects) {
      if (effect.type === 'compact') {
        refusalOfWrite(() => {
          log.replace(effect.records.map((record) => encode(recordCodec, record)));
          unsynced = [];
          const { event, value } = parts.compacted(effect.records);
          trace.emit(event, value);
        });
      }
    }
  };

  /** The disk has refused these effects for now. Nobody is made to wait for it. */
  const leaveInDoubt = (effects: Effects): void => {
    for (const effect of effects) {
      if (effect.type === 'answer') {
        const isDone = effect.answer.outcome === 'ok';
        answer(effect.ticket, isDone ? { outcome: 'info', reason: 'storage-failed' } : effect.answer);
      }
    }
    // These were not begun, and never will be.
    for (const { ticket } of core.waiting.splice(0)) {
      answer(ticket, { outcome: 'fail', reason: 'storage-failed' });
    }
  };

  const answer = (ticket: number, given: Answer | Failed): void => {
    const heard = answers.get(ticket);
    answers.delete(ticket);
    heard?.(given);
  };

  const perform = (effect: Effects[number]): void => {
    switch (effect.type) {
      case 'trace':
        trace.emit(effect.event, effect.value);
        break;
      case 'answer':
        answer(effect.ticket, effect.answer);
        break;
      case 'send':
        network.send(effect.to, encode(messages.codec, effect.message), messages.trafficOf(effect.message));
        break;
      case 'set-timer':
        setTimer(effect.timer, effect.delayMs);
        break;
      case 'warn':
      case 'append':
      case 'sync':
      case 'compact':
        break;
    }
  };

  const setTimer = (timer: GossipTimer, delayMs: number): void => {
    const due = (): void => (writes.areRefused ? setTimer(timer, askAgainMs) : take({ type: 'timer', timer }));
    timers.set(timer, clock.after(delayMs, due));
  };

  const receive = (from: number, bytes: Uint8Array): void => {
    const message = readMessage(`message about ${logName}`, messages.greatestBytes, bytes, () =>
      decode(messages.codec, bytes),
    );
    if (message instanceof Malformed) {
      trace.emit('bad-message', { from, reason: message.message });
      return;
    }
    take({ type: 'message', from, message });
  };

  return {
    get isFailing() {
      return writes.areRefused;
    },

    start() {
      isRunning = true;
      network.listen({
        onMessage: receive,
        onConnected: (peer) => take({ type: 'connected', peer }),
        onDisconnected: (peer) => take({ type: 'disconnected', peer }),
      });
      take({ type: 'started' });
      for (const peer of network.connected()) {
        take({ type: 'connected', peer });
      }
    },

    stop() {
      isRunning = false;
      answers.clear();
      for (const timer of timers.values()) {
        timer.cancel();
      }
      timers.clear();
      writes.stop();
      log.close();
    },

    ask(asked, heard) {
      if (!isRunning || writes.areRefused) {
        heard({ outcome: 'fail', reason: 'storage-failed' });
        return;
      }
      const ticket = tickets;
      tickets += 1;
      answers.set(ticket, heard);
      take(asked(ticket));
    },
  };
}
