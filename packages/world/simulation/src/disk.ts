import type { Random, Storage } from '@qflow/ports';
import { StorageFailed } from '@qflow/ports';
import { checkDiskRule, type DiskAction, type DiskRule, soundDisk } from './disk-rule.ts';
import type { Fingerprint } from './fingerprint.ts';
import { fastHash } from './hash.ts';
import type { Incarnation } from './incarnation.ts';
import { openStoredFolder } from './stored-folder.ts';
import { firstHalf, openStoredLog, type StoredLog } from './stored-log.ts';
import { StoredRecords } from './stored-records.ts';

/** What becomes of writes that were not synced. `lost`: power failed; `kept`: only the process died, the system lives. */
export type UnsyncedFate = 'lost' | 'kept';

/** When a sync began and ended, as virtual time went by for its node. */
export interface Synced {
  readonly beganMs: number;
  readonly endedMs: number;
}

const keptSyncs = 100;

/** One node's disk: the only thing of a node that outlives its crash. */
export class Disk {
  readonly #random: Random;
  readonly #failures: Random;
  readonly #fingerprint: Fingerprint;
  #logs = new Map<string, StoredLog>();
  #rule: DiskRule = soundDisk;
  /** Of the actions that the rule lets fail, those that were done since it came. */
  #actions = 0;
  #usedBytes = 0;
  /** When the latest ones began and ended, in turns: each takes the place of the one that was so many before it. */
  readonly #syncs = new Float64Array(2 * keptSyncs);
  #syncsSoFar = 0;

  constructor(random: Random, fingerprint: Fingerprint) {
    this.#random = random;
    this.#failures = random.stream('failures');
    this.#fingerprint = fingerprint;
  }

  get rule(): DiskRule {
    return this.#rule;
  }

  /** Changes how the disk is from now on; what is not named stays. @throws RangeError */
  set(change: Partial<DiskRule>): void {
    this.#rule = checkDiskRule({ ...this.#rule, ...change });
    this.#actions = 'failure' in change ? 0 : this.#actions;
  }

  /** Unsynced records are lost, all or from a seeded place on: a system may have written some of them in time. */
  crash(unsynced: UnsyncedFate): void {
    for (const log of this.#logs.values()) {
      const { records, synced } = log;
      const count = records.length - synced;
      if (count > 0) {
        const survivors = unsynced === 'kept' ? count : this.#random.unit() < 0.5 ? 0 : this.#random.between(0, count);
        const next = records.at(synced + survivors);
        records.remove(synced + survivors);
        if (next !== undefined && this.#random.unit() < this.#rule.tearing) {
          records.push(firstHalf(next), 'damaged');
        }
        log.synced = records.length;
      }
    }
    this.#measure();
  }

  /** Loses everything, as a replaced disk does. */
  wipe(): void {
    this.#logs = new Map();
    this.#usedBytes = 0;
  }

  /** Leaves half of one more record at the end of a log, as a crash in the middle of a write does. */
  leaveTornRecord(name: string): void {
    const log = this.#logs.get(name);
    const last = log?.records.at(log.synced - 1);
    if (log === undefined || last === undefined) {
      throw new RangeError(`Log "${name}" has no durable record to tear another like it.`);
    }
    log.records.insert(log.synced, firstHalf(last), 'damaged');
    log.synced += 1;
    this.#measure();
  }

  /** Flips a bit of a durable record, counted from 0: its checksum no longer holds. */
  damage(name: string, position: number): void {
    const log = this.#logs.get(name);
    if (log === undefined || position < 0 || position >= log.synced) {
      throw new RangeError(`Log "${name}" has no durable record ${position} to damage.`);
    }
    log.records.damage(position);
  }

  /** Takes a log away, as if it had never been there. */
  remove(name: string): void {
    this.#logs.delete(name);
    this.#measure();
  }

  /** Gives each of two logs the content of the other. */
  swap(one: string, other: string): void {
    const [first, second] = [this.#logs.get(one), this.#logs.get(other)];
    if (first === undefined || second === undefined) {
      throw new RangeError(`There is no log "${first === undefined ? one : other}" to swap.`);
    }
    this.#logs.set(one, second);
    this.#logs.set(other, first);
  }

  /** From now on every write fails with this code (`ENOSPC`, `EIO`); null lets them through again. */
  failWrites(code: string | null): void {
    const on = ['append', 'sync', 'replace'] as const;
    this.set({ failure: code === null ? null : { code, on, after: 0, share: 1, halfWritten: false } });
  }

  /** The names of its logs, sorted, and how many durable records each holds. */
  contents(): ReadonlyMap<string, number> {
    const names = [...this.#logs.keys()].sort();
    return new Map(names.map((name) => [name, this.#logs.get(name)?.synced ?? 0]));
  }

  /** How many durable records of a log come before what was torn or damaged at its end. */
  wholeRecords(name: string): number {
    const { records, synced } = this.#logs.get(name) ?? nothingStored();
    let whole = synced;
    while (whole > 0 && records.conditionOf(whole - 1) !== 'sound') {
      whole -= 1;
    }
    return whole;
  }

  /** Stands for the durable records of a log as a reading of the disk would find them, without a half that the next write cuts away. */
  digest(name: string): string {
    const { records, synced } = this.#logs.get(name) ?? nothingStored();
    const each = records.first(synced).flatMap((bytes, position) => {
      const condition = records.conditionOf(position);
      return condition === 'half' ? [] : [fastHash(bytes, [Number(condition === 'sound'), 0, 0, 0], new Uint8Array(8))];
    });
    const all = new Uint8Array(8 * each.length);
    for (const [place, digest] of each.entries()) {
      all.set(digest, 8 * place);
    }
    return fastHash(all).join(' ');
  }

  /** How many bytes all records have together, synced or not. */
  usedBytes(): number {
    return this.#usedBytes;
  }

  /** The latest hundred syncs that were done, in their order. */
  syncs(): readonly Synced[] {
    const first = Math.max(0, this.#syncsSoFar - keptSyncs);
    return Array.from({ length: this.#syncsSoFar - first }, (_, index) => {
      const place = 2 * ((first + index) % keptSyncs);
      return { beganMs: this.#syncs[place] as number, endedMs: this.#syncs[place + 1] as number };
    });
  }

  storage(life: Incarnation): Storage {
    return {
      openLog: (name) => {
        const { descriptors } = life.limits;
        if (descriptors !== null && life.openLogs + life.links >= descriptors) {
          throw new StorageFailed(name, 'EMFILE');
        }
        this.#refuse(name, 'open', life);
        const found = this.#logs.get(name);
        const log = found ?? nothingStored();
        if (found === undefined && life.mayAct()) {
          this.#logs.set(name, log);
        }
        const opened = openStoredLog(name, log, found !== undefined, life, {
          fingerprint: this.#fingerprint,
          refuse: (action) => this.#refuse(name, action, life),
          takes: (ms) => life.spend(ms),
          syncs: (ms) => this.#sync(life, ms),
          rule: () => this.#rule,
          hasRoom: (bytes) => this.#rule.capacityBytes === null || this.#usedBytes + bytes <= this.#rule.capacityBytes,
          grow: (bytes) => {
            this.#usedBytes += bytes;
          },
        });
        this.#measure();
        return opened;
      },
      setAside: (name) => this.#setAside(name, life),
      openFolder: (name) =>
        openStoredFolder(`${name}/`, this.#logs, {
          create: (path) => this.storage(life).openLog(path),
          drop: (path) => this.#drop(path, life),
          refuseRead: (path) => this.#refuse(path, 'read-file', life),
        }),
    };
  }

  #drop(name: string, life: Incarnation): void {
    const log = this.#logs.get(name);
    if (log !== undefined && life.mayAct()) {
      this.#fingerprint.synced(life.node, log.records.length);
      this.#usedBytes -= log.records.bytesFrom(0);
      this.#logs.delete(name);
    }
  }

  #setAside(name: string, life: Incarnation): string {
    this.#refuse(name, 'set-aside', life);
    let count = 1;
    while (this.#logs.has(`${name}.damaged-${count}`)) {
      count += 1;
    }
    const aside = `${name}.damaged-${count}`;
    const log = this.#logs.get(name);
    if (log !== undefined && life.mayAct()) {
      this.#fingerprint.synced(life.node, count);
      this.#logs.delete(name);
      this.#logs.set(aside, log);
    }
    return aside;
  }

  #sync(life: Incarnation, ms: number): void {
    const place = 2 * (this.#syncsSoFar % keptSyncs);
    this.#syncs[place] = life.nowMs;
    life.spend(ms);
    this.#syncs[place + 1] = life.nowMs;
    this.#syncsSoFar += 1;
  }

  #measure(): void {
    this.#usedBytes = 0;
    for (const { records } of this.#logs.values()) {
      this.#usedBytes += records.bytesFrom(0);
    }
  }

  /** @throws StorageFailed when the rule has this action fail */
  #refuse(log: string, action: DiskAction, life: Incarnation): void {
    const { failure } = this.#rule;
    if (failure?.on.includes(action) && life.nowMs < (failure.untilMs ?? Number.POSITIVE_INFINITY)) {
      this.#actions += 1;
      if (this.#actions > failure.after && (failure.share === 1 || this.#failures.unit() < failure.share)) {
        throw new StorageFailed(log, failure.code);
      }
    }
  }
}

const nothingStored = (): StoredLog => ({ records: new StoredRecords(), synced: 0 });
