import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { unless } from '../../../../../tests/support/needs.ts';
import { FuseVolume } from './fuse-volume.ts';
import { whyNoFuse } from './mount.ts';

let volume: FuseVolume;

async function python(program: string): Promise<string> {
  await volume.powerOn();
  const prelude =
    'import fcntl, mmap, socket\nfrom os import *\nnew = lambda name, flags=0: open(name, O_CREAT | O_RDWR | flags)';
  const source = `${prelude}\n${program.replace(/^ +/gm, '')}`;
  const { executable, arguments: words } = volume.wrap(
    { executable: 'python3', arguments: ['-c', source] },
    volume.path,
  );
  return (await promisify(execFile)(executable, words)).stdout.trim();
}

async function afterPowerFailure(): Promise<Record<string, string>> {
  await volume.powerOff({ keep: 'nothing', filesystem: 'xfs', seed: 1 }, async () => undefined);
  const read = (name: string) => readFileSync(join(volume.path, name), 'utf8').replaceAll('\0', '');
  return Object.fromEntries(readdirSync(volume.path).map((name) => [name, read(name)]));
}

describe('a FUSE volume', unless(whyNoFuse()), () => {
  beforeEach(() => {
    volume = new FuseVolume({
      directory: join(mkdtempSync(join(tmpdir(), 'fuse volume-')), 'data'),
      capBytes: 2 ** 20,
    });
    mkdirSync(volume.path);
  });
  afterEach(async () => {
    await volume.close();
    rmSync(join(volume.path, '..'), { recursive: true });
  });

  test('keeps the data of every way to sync a file, and no other', async () => {
    await python(`
      page = mmap.mmap(-1, 4096); page[:1] = b'x'
      write(new('plain'), page); write(new('direct', O_DIRECT), page)
      f = new('mapped'); ftruncate(f, 4096); mmap.mmap(f, 4096)[:1] = b'x'
      f = new('msync'); posix_fallocate(f, 0, 4096); m = mmap.mmap(f, 4096); m[:1] = b'x'; m.flush()
      write(new('osync', O_SYNC), page); write(new('directDsync', O_DIRECT | O_DSYNC), page)
      # Some builds of Python lack the flags of pwritev.
      import ctypes; text = ctypes.create_string_buffer(b'x'); RWF_DSYNC = 2
      vector = (ctypes.c_size_t * 2)(ctypes.addressof(text), 1)
      assert ctypes.CDLL(None).pwritev2(new('rwf'), vector, 1, ctypes.c_long(0), RWF_DSYNC) == 1
      f = new('fdatasync'); write(f, page); fdatasync(f)
      new('late')`);

    expect(await afterPowerFailure()).toEqual({
      ...{ plain: '', direct: '', mapped: '' },
      ...{ msync: 'x', osync: 'x', directDsync: 'x', rwf: 'x', fdatasync: 'x' },
    });
  });

  test('has links, locks, sockets and unlinked files, and a new boot id after a power failure', async () => {
    const bootId = "print(read(open('/proc/sys/kernel/random/boot_id', O_RDONLY), 36))";
    const before = await python(`
      f = new('ä'); write(f, b'x'); link('ä', 'hard'); symlink('ä', 'soft')
      g = new('gone'); unlink('gone'); write(g, b'y'); assert pread(g, 1, 0) == b'y'
      s = socket.socket(socket.AF_UNIX); s.bind('socket'); s.listen(); socket.socket(socket.AF_UNIX).connect('socket')
      fsync(f); ${bootId}`);
    const locksTwice = "for name in ('ä', 'hard'): fcntl.flock(new(name), fcntl.LOCK_EX | fcntl.LOCK_NB)";

    expect(await afterPowerFailure()).toEqual({ ä: 'x', hard: 'x', soft: 'x' });
    await expect(python(locksTwice)).rejects.toThrow('BlockingIOError');
    expect(await python(bootId)).not.toBe(before);
  });

  test('cuts a write short when it is full, and fails only the n-th matching call', async () => {
    await python("write(new('a.log'), b'x')");
    await volume.set({ full: true, error: { operation: 'write', files: '*.db', nth: 2, freezes: false } });
    expect(await python("print(write(new('a.log'), bytes(9000)), statvfs('.').f_bavail)")).toBe('4096 0');
    await expect(python("write(new('b.db'), b'x')")).rejects.toThrow('No space left');
    await volume.set({ full: null });

    await expect(python("write(new('b.db'), b'x')")).rejects.toThrow('Input/output error');
    expect(await python("print(write(new('b.db'), b'x'))")).toBe('1');
  });

  test('reports data past its cap', async () => {
    const broken = new Promise((resolve) => {
      volume.onBroken = resolve;
    });
    await expect(python("write(new('big'), b'x' * 2**26); new('next')")).rejects.toThrow();

    expect(await broken).toBe('the file server stopped: the data exceeds the cap of 1 MiB');
  });
});
