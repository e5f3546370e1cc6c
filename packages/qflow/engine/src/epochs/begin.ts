import type { Crypto, Storage } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import type { EngineConfiguration } from '../configuration.ts';
import { consensusLogName, genesisRecord, initializeLog, recordCodec } from '../consensus/vote-log.ts';
import type { Hash } from '../merkle/domain.ts';
import { openSound, type SetAside, snapshotLogNames } from '../sync/snapshot-store.ts';
import type { Base, Checkpoint } from './checkpoint.ts';
import { storageOf } from './storage.ts';
import { inherited } from './vouched.ts';

/** What a consensus of one epoch is made with. */
interface Place {
  /** With the number of the epoch that begins. */
  readonly configuration: EngineConfiguration;
  readonly storage: Storage;
  readonly hash: Hash;
}

/**
 * Marks a fresh disk as one on which this node has not signed anything yet, whatever seat it gets: see `initializeLog`. Done again on
 * a disk that was lost, it would let the node sign twice.
 * @param configuration with the number of the cluster's first epoch
 * @throws StorageFailed
 */
export function initializeMember(
  storage: Storage,
  configuration: EngineConfiguration,
  crypto: Pick<Crypto, 'hash'>,
  { epoch, base }: Checkpoint,
): void {
  if (base === null) {
    initializeLog(storage, configuration, crypto);
  } else {
    const place = { configuration: { ...configuration, epoch }, hash: crypto.hash };
    beginLog({ ...place, storage: storageOf(storage, configuration.epoch, epoch) }, base, true);
  }
}

/**
 * Begins the log of an epoch, which goes on from this block. One that has begun already stays as it is: the node may have signed.
 * Durable when it returns. @throws StorageFailed
 * @param isWhole whether this disk surely holds all that this node ever signed
 */
export function beginLog({ configuration, storage, hash }: Place, base: Base, isWhole: boolean): void {
  const log = storage.openLog(consensusLogName);
  try {
    const [known] = log.records();
    if (known === undefined) {
      const codec = recordCodec(hash);
      if (isWhole) {
        log.append(encode(codec, genesisRecord(configuration)));
      }
      const { height, view } = base;
      log.append(encode(codec, { type: 'base', height, view, certificate: inherited(base) }));
      log.sync();
    }
  } finally {
    log.close();
  }
}

/** Whether a node needs this epoch still to know the state with which the next one began. */
export function isKept(storage: Storage, onDamage: (found: SetAside) => void): boolean {
  // Where it is damaged, the peers have the state.
  return holdsAny(storage, consensusLogName, onDamage);
}

const logNames = [consensusLogName, ...snapshotLogNames];

/** Whether an epoch takes room on disk. A damaged log of it is set aside. */
export function takesRoom(storage: Storage, onDamage: (found: SetAside) => void): boolean {
  // Each is looked at, so that `forgetEpoch` finds none damaged.
  return logNames.filter((name) => holdsAny(storage, name, onDamage)).length > 0;
}

function holdsAny(storage: Storage, name: string, onDamage: (found: SetAside) => void): boolean {
  const log = openSound(storage, name, onDamage);
  const [known] = log.records();
  log.close();
  return known !== undefined;
}

/** Frees what an epoch that is over holds on disk: its votes can do no harm any more. @throws StorageFailed */
export function forgetEpoch(storage: Storage): void {
  for (const name of logNames) {
    const log = storage.openLog(name);
    try {
      log.replace([]);
    } finally {
      log.close();
    }
  }
}
