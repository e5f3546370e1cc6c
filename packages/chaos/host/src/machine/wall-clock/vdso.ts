/**
 * Programs on Linux read the time through the vDSO, static Go programs too. A write to /proc/PID/mem gives one process a private
 * copy of that page, as a debugger's breakpoint does.
 */
import { closeSync, openSync, readFileSync, readSync, writeSync } from 'node:fs';

/** x86-64, with the offset in nanoseconds in its first eight bytes. */
const CODE = Buffer.from(
  [
    '0000000000000000',
    // clock_gettime(clock, timespec)
    'b8e4000000 0f05', // syscall 228
    '85c0 7534', // return an error unchanged
    '83ff0b 772f b921090000 0fa3f9 7325', // return unless the clock is 0, 5, 8 or 11: the wall clocks
    '48690600ca9a3b 48034608 480305ccffffff', // rax = tv_sec * 1e9 + tv_nsec + offset
    '31d2 b900ca9a3b 48f7f1 488906 48895608', // tv_sec, tv_nsec = rax divmod 1e9
    '31c0 c3',
    // gettimeofday(timeval, zone)
    'b860000000 0f05 4885ff 741b', // syscall 96 fills in the zone; return if timeval is null
    '4889fe 31ff e8aaffffff', // clock_gettime(0, timeval)
    '89d0 31d2 b9e8030000 f7f1 48894608', // tv_usec = tv_nsec / 1000
    '31c0 c3',
    // time(pointer)
    '57 50 50 4889e6 31ff e88bffffff 58 5f 5f', // clock_gettime(0, stack); rax = tv_sec
    '4885ff 7403 488907 c3', // store unless the pointer is null
  ]
    .join('')
    .replaceAll(' ', ''),
  'hex',
);
const ENTRIES = new Map([
  ['__vdso_clock_gettime', 0x08],
  ['__vdso_gettimeofday', 0x48],
  ['__vdso_time', 0x70],
]);
const JUMP = { opcode: 0xe9, bytes: 5 };
const ELF = { headerBytes: 64, sectionBytes: 64, symbolBytes: 24, dynamicSymbols: 11, allocated: 2 };

interface Layout {
  readonly original: Buffer;
  /** Position of `CODE`: at the end, past every section that is used at run time. */
  readonly home: number;
  readonly jumps: readonly { readonly from: number; readonly to: number }[];
}

let known: Layout | undefined;

/** All 64-bit processes of a kernel start with the same vDSO, and ours is never patched. */
function layout(): Layout {
  if (known !== undefined) return known;
  const original = readVdso(process.pid);
  const word = (at: number): number => original.readUInt32LE(at);
  const sections = Array.from({ length: original.readUInt16LE(60) }, (_, index) => {
    const at = word(40) + ELF.sectionBytes * index;
    return { type: word(at + 4), flags: word(at + 8), start: word(at + 24), size: word(at + 32), link: word(at + 40) };
  });
  const home = original.length - Math.ceil(CODE.length / 16) * 16;
  const symbols = sections.find(({ type }) => type === ELF.dynamicSymbols);
  if (
    symbols === undefined ||
    sections.some(({ flags, start, size }) => flags & ELF.allocated && start + size > home)
  ) {
    throw new Error("this kernel's vDSO has no room for the patch");
  }
  const jumps = [];
  for (let at = symbols.start; at < symbols.start + symbols.size; at += ELF.symbolBytes) {
    const name = sections[symbols.link]!.start + word(at);
    const entry = ENTRIES.get(original.toString('latin1', name, original.indexOf(0, name)));
    if (entry !== undefined) jumps.push({ from: word(at + 8), to: home + entry });
  }
  known = { original, home, jumps };
  return known;
}

/** The process must be stopped. An offset of 0 restores the functions, and leaves `CODE` for threads that are inside it. */
export function writeOffset(pid: number, aheadMs: number): void {
  const { original, home, jumps } = layout();
  if (readVdso(pid).compare(original, 0, ELF.headerBytes, 0, ELF.headerBytes) !== 0) {
    throw new Error(`process ${pid} is no x86-64 program, so its clock cannot jump`);
  }
  const image = Buffer.from(original);
  CODE.copy(image, home);
  image.writeBigInt64LE(BigInt(Math.round(aheadMs)) * 1_000_000n, home);
  for (const { from, to } of aheadMs === 0 ? [] : jumps) {
    image[from] = JUMP.opcode;
    image.writeInt32LE(to - from - JUMP.bytes, from + 1);
  }
  withMemory(pid, 'r+', (memory) => writeSync(memory, image, 0, image.length, mappingOf(pid).start));
}

export function readOffset(pid: number): number {
  const { home } = layout();
  const code = readVdso(pid).subarray(home, home + CODE.length);
  return code.subarray(8).equals(CODE.subarray(8)) ? Number(code.readBigInt64LE() / 1_000_000n) : 0;
}

/** Whether a thread at this address would resume in the middle of a jump. */
export function isInsideJump(pid: number, address: number): boolean {
  const at = address - mappingOf(pid).start;
  return layout().jumps.some(({ from }) => at > from && at < from + JUMP.bytes);
}

/** Rewrites one unused byte of our own vDSO with itself. @throws Error where the kernel refuses such writes */
export function tryWrite(): void {
  const { original, home } = layout();
  withMemory(process.pid, 'r+', (memory) => writeSync(memory, original, home, 1, mappingOf(process.pid).start + home));
}

function readVdso(pid: number): Buffer {
  const { start, end } = mappingOf(pid);
  const image = Buffer.alloc(end - start);
  withMemory(pid, 'r', (memory) => readSync(memory, image, 0, image.length, start));
  return image;
}

function mappingOf(pid: number): { readonly start: number; readonly end: number } {
  const [, start, end] = /^(\w+)-(\w+) .* \[vdso\]$/m.exec(readFileSync(`/proc/${pid}/maps`, 'latin1')) ?? [];
  // A process that is exiting has no mappings left.
  if (!start || !end) throw Object.assign(new Error(`process ${pid} has no vDSO`), { code: 'ESRCH' });
  return { start: Number.parseInt(start, 16), end: Number.parseInt(end, 16) };
}

function withMemory(pid: number, flags: string, use: (descriptor: number) => void): void {
  const descriptor = openSync(`/proc/${pid}/mem`, flags);
  try {
    use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
