/** What a node may do to its disk. */
export type DiskAction = 'open' | 'append' | 'sync' | 'replace' | 'set-aside' | 'read-file';

/** How a disk is, as plain data. */
export interface DiskRule {
  /** Its size; null: without limit. What does not fit is refused with `ENOSPC`, and what was written of it is cut away. */
  readonly capacityBytes: number | null;
  /** Virtual time that each write takes, and each sync. */
  readonly writeMs: number;
  readonly syncMs: number;
  /** Share of the crashes that leave half of the next record behind the last whole one. */
  readonly tearing: number;
  /** A disk that lies: it says that a sync is done, and has done nothing. */
  readonly ignoresSync: boolean;
  readonly failure: DiskFailure | null;
}

/** What fails, how often, and with what word. */
export interface DiskFailure {
  /** The system's own: `EIO`, `ENOSPC`, `EROFS`. */
  readonly code: string;
  readonly on: readonly DiskAction[];
  /** So many more such actions still succeed. */
  readonly after: number;
  /** Share of those after them that fail. */
  readonly share: number;
  /** By the time of the world; absent: for ever. */
  readonly untilMs?: number;
  /** A write that fails has written half of its record, as when the disk dies in the middle of it. */
  readonly halfWritten: boolean;
}

export const soundDisk: DiskRule = {
  capacityBytes: null,
  writeMs: 0,
  syncMs: 0,
  tearing: 0.5,
  ignoresSync: false,
  failure: null,
};

/** @throws RangeError that names the value which no disk can have */
export function checkDiskRule(rule: DiskRule): DiskRule {
  const { capacityBytes, writeMs, syncMs, tearing, failure } = rule;
  const refuse = (name: string, value: number, bounds: string): never => {
    throw new RangeError(`A disk's ${name} has to be ${bounds}, not ${value}.`);
  };
  for (const [name, value] of Object.entries({ capacityBytes: capacityBytes ?? 0, writeMs, syncMs })) {
    if (!(value >= 0 && Number.isFinite(value))) {
      refuse(name, value, '0 or more');
    }
  }
  for (const [name, value] of Object.entries({ tearing, 'failure share': failure?.share ?? 0 })) {
    if (!(value >= 0 && value <= 1)) {
      refuse(name, value, 'from 0 to 1');
    }
  }
  if (failure !== null && !(Number.isInteger(failure.after) && failure.after >= 0)) {
    refuse('failure after', failure.after, 'a whole number from 0 on');
  }
  return rule;
}
