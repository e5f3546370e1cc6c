import type { Network, NodeIndex, Ports, Timer } from '@qflow/ports';
import { decode, encode, readMessage } from '../codec/codec.ts';
import { Malformed } from '../codec/malformed.ts';
import { defaultBlocks, type EngineConfiguration } from '../configuration.ts';
import type { HeldBlock } from '../consensus/chain.ts';
import type { BlocksView } from '../contract.ts';
import type { Request } from '../ledger/request.ts';
import type { LedgerState } from '../ledger/state.ts';
import { get, values } from '../merkle/map.ts';
import type { BlockRules } from '../rules.ts';
import { blockBounds, type KeepAnswer, nameOf, type ReadAnswer } from './block.ts';
import { readCid } from './cid.ts';
import { nextCollectionMs } from './collect.ts';
import { type BlockDisk, openBlockDisk } from './disk.ts';
import { awaitsCopies } from './fetch.ts';
import { createGiving } from './giving.ts';
import type { MemoryBlocks } from './memory.ts';
import { blockMessageCodec, messageBounds, trafficOf } from './message.ts';
import { pinPath, rootOfPin, summaryOf } from './pin.ts';
import { isShortOfRoom } from './reclaim.ts';
import { type BlockEffect, type BlockInput, createBlockCore, type DiskPressure } from './state.ts';
import { stepBlocks } from './step.ts';

export interface BlockDriverParts {
  readonly ports: Ports;
  /** Only what is said about blocks. */
  readonly network: Network;
  readonly configuration: EngineConfiguration;
  readonly rules: BlockRules;
  /** Blocks that this node can make again. */
  readonly memory: MemoryBlocks;
  /** The last final block's. */
  head(): { readonly height: number; readonly state: LedgerState };
  /** Requests that wait for a place in the chain. */
  pending(): readonly Request[];
  readonly diskPressure?: (() => DiskPressure) | undefined;
  /** Whether later blocks of the chain are final than this node has: they may hold pins. */
  isBehind?(): boolean;
}

/** Blocks on the ports of one node. */
export interface BlockDriver {
  readonly view: BlocksView;
  /** Whether it is fetching its copies. Those that stand in for an absent peer count only after a start without data. */
  isRefilling(startedEmpty: boolean): boolean;
  start(): void;
  /** These blocks of the chain are final now, in order of height. */
  onFinalized(blocks: readonly HeldBlock<LedgerState>[]): void;
  /** The node goes on from the state of a snapshot. */
  onInstalled(state: LedgerState): void;
  stop(): void;
}

export function createBlocks(parts: BlockDriverParts): BlockDriver {
  const { ports, network, configuration, rules, memory, head } = parts;
  const { clock, trace } = ports;
  const { hash } = ports.crypto;
  const settings = { ...defaultBlocks, ...configuration.blocks };
  const disk = openBlockDisk({ ...ports, hash, rules, writeMs: settings.writeMs });
  const { self, validators } = configuration;
  const core = createBlockCore({ self, validators, settings, rules, hash, nowMs: clock.monotonicMs() });
  const keepers = new Map<number, (answer: KeepAnswer) => void>();
  const readers = new Map<number, (answer: ReadAnswer) => void>();
  let tickets = 0;
  let timer: Timer | null = null;
  let isRunning = false;

  const take = (input: BlockInput, nowMs = clock.monotonicMs()): void => {
    if (isRunning) {
      for (const effect of stepBlocks(core, nowMs, input)) {
        perform(effect);
      }
    }
  };

  /** The sound content of a block that is here; null when it is not. */
  const readHere: BlockDisk['read'] = (block) => {
    const remembered = memory.get(block);
    if (remembered !== null) {
      return remembered;
    }
    const found = core.held.has(block) ? disk.read(block) : null;
    if (found === null && core.held.has(block)) {
      take({ type: 'checked', block, size: null });
    }
    return found;
  };
  const giving = createGiving(network, clock, readHere);

  const perform = (effect: BlockEffect): void => {
    switch (effect.type) {
      case 'send':
        network.send(effect.to, encode(blockMessageCodec, effect.message), trafficOf(effect.message));
        break;
      case 'give':
        giving.give(effect.to, effect.block);
        break;
      case 'check': {
        const found = disk.read(effect.block);
        if (found !== 'unreadable') {
          take({ type: 'checked', block: effect.block, size: found?.length ?? null });
        }
        break;
      }
      case 'store': {
        const { block, content } = effect;
        if (parts.diskPressure?.() === 'overloaded') {
          // The ledger needs the rest of the disk, or no file could be unpinned any more.
          take({ type: 'stored', block, size: 0, isDone: false });
          break;
        }
        disk.write(block, content, (isDone) => take({ type: 'stored', block, size: content.length, isDone }));
        break;
      }
      case 'remove':
        disk.remove(effect.block);
        break;
      case 'kept':
        answer(keepers, effect.ticket, effect.answer);
        break;
      case 'show':
        answer(readers, effect.ticket, { outcome: 'ok', content: effect.content });
        break;
      case 'miss':
        answer(readers, effect.ticket, { outcome: 'fail', reason: effect.reason });
        break;
      case 'trace':
        trace.emit(effect.event, effect.value);
        break;
      case 'set-timer':
        timer?.cancel();
        timer = clock.after(effect.delayMs, onTimer);
        break;
    }
  };

  const readPressure = (): void => {
    if (parts.diskPressure !== undefined) {
      core.diskPressure = parts.isBehind?.() ? 'low' : parts.diskPressure();
    }
  };

  const onTimer = (): void => {
    const nowMs = clock.monotonicMs();
    readPressure();
    // Only then is it worth reading them.
    const pending = nextCollectionMs(core) <= nowMs || isShortOfRoom(core) ? parts.pending() : [];
    const named = pending.flatMap(({ operation }) => (operation.kind === 'pin' ? operation.blocks : []));
    take({ type: 'timer', awaitPins: named.map(({ digest }) => nameOf(digest)) }, nowMs);
  };

  const receive = (from: NodeIndex, bytes: Uint8Array): void => {
    const message = readMessage('message about blocks', messageBounds.messageBytes, bytes, () =>
      decode(blockMessageCodec, bytes),
    );
    if (message instanceof Malformed) {
      trace.emit('bad-message', { from, reason: message.message });
      return;
    }
    take({ type: 'message', from, message });
  };

  const takeAllPins = (state: LedgerState): void => {
    const now = new Map([...values(state.pins)].map((pin) => [nameOf(rootOfPin(pin)), pin]));
    const gone = [...core.pins.keys()].filter((root) => !now.has(root)).map((root) => [root, null] as const);
    take({ type: 'pins', changed: [...now, ...gone] });
  };

  return {
    isRefilling: (startedEmpty) => (startedEmpty || core.gone.size === 0) && awaitsCopies(core),

    start() {
      isRunning = true;
      readPressure();
      take({ type: 'started', blocks: disk.names() });
      takeAllPins(head().state);
      network.listen({
        onMessage: receive,
        onConnected: (peer) => take({ type: 'connected', peer }),
        onDisconnected(peer) {
          giving.forget(peer);
          take({ type: 'disconnected', peer });
        },
      });
      for (const peer of network.connected()) {
        take({ type: 'connected', peer });
      }
    },

    onFinalized(blocks) {
      const changed = new Map(
        blocks.flatMap(({ executed }) => executed?.state.block.pins ?? []).map((root) => [nameOf(root), root]),
      );
      const pins = blocks.at(-1)?.executed?.state.pins ?? null;
      if (changed.size > 0) {
        take({
          type: 'pins',
          changed: [...changed].map(([name, root]) => [name, get(pins, pinPath(hash, root)) ?? null]),
        });
      }
    },

    onInstalled: takeAllPins,

    stop() {
      isRunning = false;
      timer?.cancel();
      giving.stop();
      disk.stop();
      keepers.clear();
      readers.clear();
    },

    view: {
      put(content, heard) {
        if (content.length > blockBounds.bytes) {
          throw new Malformed('', `has ${content.length} bytes, and a block may have ${blockBounds.bytes}`);
        }
        const ticket = tickets;
        tickets += 1;
        keepers.set(ticket, heard);
        const block = nameOf(hash(content));
        disk.write(block, content, (isDone) => {
          if (isDone) {
            take({ type: 'put', block, size: content.length, ticket });
          } else {
            take({ type: 'put-refused', block });
            answer(keepers, ticket, { outcome: 'fail', reason: 'storage-failed' });
          }
        });
      },

      read(cid, heard) {
        const block = nameOf(digestOf(cid));
        const here = readHere(block);
        if (here !== null && here !== 'unreadable') {
          heard({ outcome: 'ok', content: here });
          return;
        }
        const ticket = tickets;
        tickets += 1;
        readers.set(ticket, heard);
        take({ type: 'read', block, ticket });
      },

      pins() {
        const { height, state } = head();
        const pins = [...values(state.pins)].map(summaryOf);
        return { height, pins: pins.sort((one, other) => (one.cid < other.cid ? -1 : 1)) };
      },

      copies() {
        const wanted = [...core.fetches.values()].filter(({ block, keeps }) => keeps && core.pinned.has(block));
        return {
          held: core.held.size,
          missing: wanted.length + [...core.storing.keys()].filter((block) => core.pinned.has(block)).length,
          lost: wanted.filter(({ isLost }) => isLost).length,
        };
      },
    },
  };
}

function answer<Answer>(waiting: Map<number, (answer: Answer) => void>, ticket: number, given: Answer): void {
  const heard = waiting.get(ticket);
  waiting.delete(ticket);
  heard?.(given);
}

/** @throws Malformed */
function digestOf(cid: string): Uint8Array {
  const identified = readCid(cid);
  if (identified === null) {
    throw new Malformed('cid', 'is no content identifier');
  }
  if (identified.digest === null) {
    throw new Malformed('cid', 'is of another hash function: nodes keep blocks by their SHA-256 alone');
  }
  return identified.digest;
}
