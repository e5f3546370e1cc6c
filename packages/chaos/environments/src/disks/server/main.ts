// Serves one disk from power-on to power-off, in a mount namespace of its own. Touching its own mount would deadlock it.
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { openSync, read, rmSync, writeFileSync, writeSync, writevSync } from 'node:fs';
import { serve } from '@qflow/host/child';
import { crash } from '../model/crash.ts';
import type { Commands } from './commands.ts';
import { FaultyFileSystem } from './faulty-file-system.ts';
import { load, save } from './image.ts';
import { MAX_WRITE_BYTES, Request } from './protocol.ts';

const MEBIBYTE = 2 ** 20;
/** A fast writer could exhaust the memory between two ticks. */
const CHECK_EVERY_BYTES = 32 * MEBIBYTE;

if (process.send === undefined) throw new Error('Only qflow-chaos starts the file server');
const [directory = '', capBytes] = process.argv.slice(2);

/** `process.exit` would wait for the thread that reads the device. */
const end = (): void => void process.kill(process.pid, 'SIGKILL');
function fail(message: string): void {
  try {
    writeSync(2, message);
  } finally {
    end();
  }
}
process.on('uncaughtException', ({ message }) => fail(message));

function enforceCap(storedBytes: number): void {
  if (storedBytes <= Number(capBytes)) return;
  throw new Error(`the data exceeds the cap of ${Number(capBytes) / MEBIBYTE} MiB`);
}

const disk = load(directory, enforceCap);
const device = openSync('/dev/fuse', 'r+');
const mount = (...words: readonly string[]) =>
  execFileSync('mount', ['-i', '-n', ...words], { stdio: ['ignore', 'ignore', 'pipe', device] });

// A machine that lost power has a new boot id. With the old one, LMDB trusts pages that it never synced.
const bootId = `${directory}.boot-id`;
writeFileSync(bootId, `${randomUUID()}\n`);
mount('--bind', bootId, '/proc/sys/kernel/random/boot_id');
rmSync(bootId);
const options = 'fd=3,rootmode=40000,user_id=0,group_id=0,default_permissions,allow_other,nosuid,nodev,noatime';
mount('-t', 'fuse', '-o', options, 'qflow-chaos', directory);

/** ENOENT: the caller was interrupted, and the kernel has withdrawn its request. */
const isTransient = (error: unknown): boolean =>
  ['ENOENT', 'EINTR', 'EAGAIN'].includes((error as NodeJS.ErrnoException).code ?? '');

const files = new FaultyFileSystem(disk, (request, response) => {
  const parts = request.encode(response);
  try {
    if (parts !== null) writevSync(device, parts);
  } catch (error) {
    if (!isTransient(error)) throw error;
  }
});

const buffer = Buffer.alloc(MAX_WRITE_BYTES + 4_096);
function listen(uncheckedBytes: number): void {
  if (uncheckedBytes >= CHECK_EVERY_BYTES) enforceCap(disk.storedBytes());
  read(device, buffer, 0, buffer.length, null, (error, length = 0) => {
    if (error === null) files.serve(new Request(buffer.subarray(0, length)));
    else if (!isTransient(error)) throw error;
    listen((uncheckedBytes % CHECK_EVERY_BYTES) + length);
  });
}
listen(0);

setInterval(() => {
  enforceCap(disk.storedBytes());
  if (!files.isFrozen) disk.tick();
}, 1_000);

const commands: Commands = {
  set: (rules) => files.set(rules),
  activity: () => files.activity(),
  ready({ syncs }) {
    if (syncs) disk.syncAll();
    files.forgetCalls();
  },
  freeze() {
    files.isFrozen = true;
  },
  crash(how, to) {
    files.isFrozen = true;
    const losses = crash(disk, how);
    save(disk.root, Buffer.from(to));
    return losses;
  },
};
// A command that fails may leave half a crash state, so the server ends with it.
serve(commands, { exit: end, onError: fail });
