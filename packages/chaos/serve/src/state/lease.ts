import { randomUUID } from 'node:crypto';
import {
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ProcessIdentity } from '@qflow/core';
import { identityOf, isIdentity, stateOf } from '@qflow/host';

export interface LeaseOptions {
  /** Called at each heartbeat of another holder. It may throw, to give up waiting. */
  readonly onHeld?: (holder: string) => void;
  /** Another process has taken over, as after a long pause of this one, or the lock file was deleted. */
  readonly onLost?: () => void;
  readonly heartbeatMs?: number;
}

export interface Lease extends Disposable {
  isHeld(): boolean;
}

interface Holder {
  /** Tells a lock from a later one of the same name, in a folder that was emptied. */
  readonly id: string;
  readonly pid: number;
  /** A lock without it expires by its heartbeat when the pid is another's. */
  readonly identity?: ProcessIdentity | null;
  readonly host: string;
  readonly pidNamespace: string;
}

const MISSED_HEARTBEATS = 10;
/** The modification time of a lock that its holder has given up. Setting it works on a full disk too. */
const RELEASED = 0;

/**
 * Waits until this process alone holds `name` in a folder. Locks are numbered files, and the highest counts: of two processes
 * that find a dead holder, only one can create the next. A pid means nothing in another container, so holders also send heartbeats.
 */
export async function acquireLease(folder: string, name: string, options: LeaseOptions = {}): Promise<Lease> {
  const { heartbeatMs = 1_000, onHeld, onLost } = options;
  const pathOf = (generation: number) => join(folder, `.${name}.${generation}.lock`);
  const pattern = new RegExp(`^\\.${name}\\.(\\d{1,15})\\.lock$`);
  const generations = () => readdirSync(folder).flatMap((file) => pattern.exec(file)?.slice(1).map(Number) ?? []);

  const id = randomUUID();

  for (;;) {
    const own = Math.max(0, ...generations()) + 1;
    await untilFree(pathOf(own - 1), heartbeatMs, onHeld);
    if (!create(pathOf(own), { id, ...self() }) || Math.max(...generations()) > own) continue;
    for (const older of generations().filter((one) => one < own)) rmSync(pathOf(older), { force: true });

    const isHeld = () => holderOf(pathOf(own))?.id === id;
    const heartbeat = setInterval(() => {
      if (isHeld()) return touch(pathOf(own), new Date());
      clearInterval(heartbeat);
      onLost?.();
    }, heartbeatMs).unref();
    return {
      isHeld,
      [Symbol.dispose]() {
        clearInterval(heartbeat);
        if (isHeld()) touch(pathOf(own), RELEASED);
      },
    };
  }
}

/** Looks for a change of the file's time, and compares no clocks: the holder may be on another machine. */
async function untilFree(path: string, heartbeatMs: number, onHeld: LeaseOptions['onHeld']): Promise<void> {
  const heartbeat = () => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? RELEASED;
  const pollMs = heartbeatMs / 10;
  let last = heartbeat();
  for (let silentMs = 0; silentMs < MISSED_HEARTBEATS * heartbeatMs; silentMs += pollMs) {
    const [holder, latest] = [holderOf(path), heartbeat()];
    if (latest === RELEASED || (holder !== null && isDead(holder))) return;
    if (latest !== last) {
      [last, silentMs] = [latest, 0];
      onHeld?.(holder === null ? path : `process ${holder.pid} on ${holder.host}`);
    }
    await sleep(pollMs);
  }
}

const self = (): Omit<Holder, 'id'> => ({
  pid: process.pid,
  identity: identityOf(process.pid),
  host: hostname(),
  pidNamespace: existsSync('/proc/self/ns/pid') ? readlinkSync('/proc/self/ns/pid') : '',
});

function isDead({ pid, identity, host, pidNamespace }: Holder): boolean {
  if (host !== self().host || pidNamespace !== self().pidNamespace) return false;
  // /proc may hide the process of another user, while a signal still tells whether the pid is taken.
  if (isIdentity(identity) && identityOf(pid) !== null) return stateOf(identity) === 'gone';
  try {
    return !process.kill(pid, 0);
  } catch (thrown) {
    return (thrown as NodeJS.ErrnoException).code === 'ESRCH';
  }
}

function holderOf(path: string): Holder | null {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return null;
  }
}

function create(path: string, holder: Holder): boolean {
  try {
    writeFileSync(path, JSON.stringify(holder), { flag: 'wx' });
    return true;
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw thrown;
  }
}

function touch(path: string, time: Date | number): void {
  try {
    utimesSync(path, time, time);
  } catch {
    // A lock without heartbeats expires.
  }
}
