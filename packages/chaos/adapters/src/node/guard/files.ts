// This folder keeps cases, which repeat a request many times, from changing the machine. Before a case stores `uploads/a.png`, the
// journal notes that path, and the next reset removes the file. A change that cannot be undone, such as the start of a program, is
// refused. network/ guards connections.
import fs from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { quietly } from '../../quietly.ts';
import { files, nextTick } from '../hooks/originals.ts';
import { type Internal, wrap } from '../hooks/wrap.ts';
import { isGuarding } from '../pause/memory.ts';
import { state } from '../pause/state.ts';
import { position } from '../runners/progress.ts';
import { tell } from '../tool/channel.ts';
import { settings, sharesFiles, shortPath } from '../tool/settings.ts';
import { isJournalWorking, isOld, mayChange, noteCreated, noteMade, oldIn, save, statsOf } from './journal.ts';
import { beforeChange, type How } from './older-files.ts';
import { isCompiling, refusal, tellRefusal } from './refusal.ts';

interface Change {
  pathsOf(args: Internal[]): string[];
  /** Whether it may destroy what another worker has stored there. */
  replaces?(args: Internal[]): boolean;
  /** Its effect on the content of an existing file. Undefined: none. */
  how?(args: Internal[]): How | undefined;
  /** Runs after the change, also outside of a pause. */
  after?(result: Internal, args: Internal[]): void;
}

const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC, O_APPEND, O_EXCL } = fs.constants;

/** The files that are open for writing. */
const descriptors = new Map<number, { readonly path: string; readonly appends: boolean }>();
let nowhere: number | undefined;

const isGuarded = () => isGuarding() && !isJournalWorking();
const absolute = (path: Internal): string => resolve(path?.href ? fileURLToPath(path.href) : String(path));
const writes = (flags: unknown) =>
  typeof flags === 'number'
    ? (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) !== 0
    : typeof flags === 'string' && /[wa+]/.test(flags);

function howOf(flags: string | number): How | undefined {
  const has = (letter: string, bit: number) =>
    typeof flags === 'number' ? (flags & bit) !== 0 : flags.includes(letter);
  if (has('x', O_EXCL)) return undefined;
  return has('a', O_APPEND) && !has('w', O_TRUNC) ? 'append' : 'replace';
}

const real = (path: string): string => quietly(() => files.realpathSync.native(path)) ?? entry(path);

/** The name in its folder, which may be a link. */
const entry = (path: unknown): string => join(real(dirname(absolute(path))), basename(absolute(path)));

function contentOf(file: Internal): string[] {
  const descriptor = file?.fd ?? file;
  const named = typeof descriptor === 'number' ? descriptors.get(descriptor)?.path : absolute(file);
  if (named === undefined || /^\/dev\/(std|fd\/)/.test(named)) return [];
  const path = real(named);
  const stats = statsOf(path);
  return stats === undefined || stats.isFile() || stats.isDirectory() ? [path] : [];
}

function copiesOf(source: string, target: string): string[] {
  if (!statsOf(source)?.isDirectory() || !statsOf(target)) return contentOf(target);
  return files.readdirSync(source).flatMap((name) => copiesOf(join(source, name), join(target, name)));
}

function opened(result: Internal, [path, flags]: Internal[]): void {
  const descriptor = result.fd ?? result;
  descriptors.delete(descriptor);
  if (!writes(flags)) return;
  descriptors.set(descriptor, { path: absolute(path), appends: flags === 'a' });
  if (typeof result === 'number') return;
  result.once('close', () => descriptors.delete(descriptor));
  for (const name of ['write', 'writev', 'writeFile', 'appendFile', 'truncate', 'chmod', 'chown', 'utimes']) {
    wrap(result, name, async (call, args) => {
      check(CONTENT, [descriptor]);
      return call(...args);
    });
  }
}

function noteTemporary(folder: string): void {
  noteMade(entry(folder));
  if (state.isPaused && !isCompiling()) noteCreated(entry(folder));
}

const CONTENT: Change = { pathsOf: ([file]) => contentOf(file) };
const ENTRY: Change = { pathsOf: ([path]) => [entry(path)] };

const CHANGES: Readonly<Record<string, Change>> = {
  'write writev ftruncate chmod fchmod chown fchown utimes futimes': CONTENT,
  appendFile: { ...CONTENT, how: ([, , options]) => howOf(options?.flag ?? 'a') },
  'writeFile truncate': {
    ...CONTENT,
    replaces: ([, , options]) => !/^a/.test(options?.flag ?? ''),
    how: ([, , options]) => howOf(options?.flag ?? 'w'),
  },
  'unlink rm': { ...ENTRY, replaces: () => true, how: () => 'remove' },
  rmdir: { ...ENTRY, how: () => 'remove' },
  'lchown lutimes': ENTRY,
  'link symlink': { pathsOf: ([, path]) => [entry(path)] },
  'copyFile cp': {
    pathsOf: ([source, target]) => copiesOf(absolute(source), absolute(target)),
    replaces: () => true,
    how: () => 'replace',
  },
  rename: { pathsOf: ([from, to]) => [entry(from), entry(to)], replaces: () => true, how: () => 'replace' },
  mkdir: { pathsOf: ([path]) => [entry(path)].filter((one) => !statsOf(one)) },
  mkdtemp: { pathsOf: () => [], after: noteTemporary },
  open: {
    pathsOf: ([path, flags]) => (writes(flags) ? contentOf(path) : []),
    replaces: ([, flags]) => /^(w(?!x)|r\+)/.test(flags),
    how: ([, flags]) => howOf(flags),
    after: opened,
  },
};

/** Where workers share their files, the tool hears of each file that a case changes, or that a test replaces or removes. */
function tellWrite(path: string): void {
  if (!state.toldFiles.has(path)) tell('write', { path });
  state.toldFiles.add(path);
}

/** Returns the arguments for the call, in which /dev/null may have taken the place of the file. */
function check({ pathsOf, replaces, how }: Change, args: Internal[]): Internal[] {
  const mayMakeFile = sharesFiles && typeof args[0] !== 'number' && !isJournalWorking();
  if (!isGuarded() && !mayMakeFile) return args;
  const paths = pathsOf(args).filter((path) => path !== real(settings.stacksFile));
  if (paths.length === 0 || isCompiling()) return args;
  for (const path of paths) if (mayMakeFile && !statsOf(path)) noteMade(path);
  const isOfTest = position.test !== undefined && replaces?.(args) === true;
  if (sharesFiles && (state.isPaused || isOfTest)) paths.forEach(tellWrite);
  // After the cases, a change to a newer file is the test's own, and stays.
  const old = isGuarded() ? paths.map(state.isPaused ? save : oldIn).find(Boolean) : undefined;
  if (old !== undefined) throw refusal('file', shortPath(old));
  const effect = mayMakeFile && !state.isPaused ? how?.(args) : undefined;
  const isDropped = effect !== undefined && paths.map((path) => beforeChange(path, effect)).includes(true);
  return isDropped ? ['/dev/null', ...args.slice(1)] : args;
}

function guard(name: string, change: Change): void {
  const { after } = change;
  wrap(fs, `${name}Sync`, (call, args) => {
    const result = call(...check(change, args));
    after?.(result, args);
    return result;
  });
  wrap(fs, name, (call, args) => {
    const done = args.at(-1);
    if (typeof done !== 'function') return call(...args);
    let checked: Internal[];
    try {
      checked = check(change, args);
    } catch (error) {
      return nextTick(done, error);
    }
    if (after === undefined) return call(...checked);
    return call(...checked.slice(0, -1), (error: unknown, result: unknown) => {
      if (!error) after(result, args);
      done(error, result);
    });
  });
  if (!(name in fs.promises)) return;
  wrap(fs.promises, name, async (call, args) => {
    const result = await call(...check(change, args));
    after?.(result, args);
    return result;
  });
}

/** An error would end a logger's stream for all later tests, so the lines for a log that is out of bounds are dropped. */
function dropOldLogs(name: string): void {
  wrap(fs, name, (write, [descriptor, ...rest]) => {
    const { path = '', appends } = descriptors.get(descriptor) ?? {};
    const stats = isGuarded() && appends ? statsOf(real(path)) : undefined;
    const isDropped = stats?.isFile() && (state.isPaused ? !mayChange(real(path), stats) : isOld(stats));
    if (!isDropped) return write(descriptor, ...rest);
    if (!state.isPaused) tellRefusal('file', shortPath(path));
    nowhere ??= files.openSync('/dev/null', 'w');
    return write(nowhere, ...rest);
  });
}

export function guardFiles(): void {
  for (const [names, change] of Object.entries(CHANGES)) {
    for (const name of names.split(' ')) if (name in fs) guard(name, change);
  }
  for (const name of ['write', 'writeSync', 'writev', 'writevSync']) dropOldLogs(name);
  for (const name of ['close', 'closeSync']) {
    wrap(fs, name, (close, args) => {
      descriptors.delete(args[0]);
      return close(...args);
    });
  }
}
