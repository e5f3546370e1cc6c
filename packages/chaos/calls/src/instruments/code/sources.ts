import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { isAbsolute, join, relative } from 'node:path';
import type { FailedCall, SourceFrame } from '@qflow/adapters';
import type { DataLibrary, Frame } from '@qflow/core';
import { pathInRepository } from '@qflow/host';
import { getOrInsert } from '../get-or-insert.ts';
import { statementAround, statementAt } from './excerpt.ts';
import { libraryAmong } from './library.ts';
import { packageOf } from './manifests.ts';
import { Packages } from './packages.ts';
import {
  followsSort,
  isInCoroutine,
  isLauncher,
  isRelay,
  isTestFile,
  runsHandler,
  spellsSql,
  withoutExecuteWrappers,
} from './plumbing.ts';
import { hasSwitchForTests, isInBranchForTests } from './test-switches.ts';

const MOST_ENTRIES = 50_000;
const LONGEST_EXCERPT = 600;
const packageFolders = /(?:^|\/)(?:node_modules|site-packages|dist-packages|gems|vendor|vendor_ruby|pkg\/mod)\//;
const runtimes =
  /^node:|^<|\/lib(64)?\/(python\d|ruby\/)|^\/usr\/(local\/)?(s?bin|share\/(php|nodejs))\/|\/(go[\d.-]*|libexec|x64)\/src\/[a-z]+\//;

/** Declarations of types and migrations only repeat the names of other files. */
const isWrittenSource = (path: string): boolean =>
  /\.(py|[cm]?[jt]s|[jt]sx|prisma)$/.test(path) && !/\.d\.[cm]?ts$|\/migrations\//.test(path);

export interface SourceText {
  readonly path: string;
  readonly text: string;
  readonly isTest: boolean;
}

export interface Line {
  readonly frame: Frame;
  /** Its statement. Empty where it cannot be read. */
  readonly source: string;
  /** It belongs to a middleware or a decorator. */
  readonly runsHandler: boolean;
  /** It stands in a coroutine of Python. */
  readonly isAsync: boolean;
}

/** The files of the application, which tell its own frames from those of libraries. */
export class Sources {
  readonly #directory: string;
  readonly #packages = new Packages();
  readonly #files: readonly string[];
  readonly #name: string | undefined;
  /** The files of own frames, by their paths in the repository. */
  readonly #paths = new Map<string, string>();
  /** By the folder of the project, or of an installed package. */
  readonly #texts = new Map<string, Promise<readonly SourceText[]>>();
  #hasSwitch: Promise<boolean> | undefined;
  #phpFunctions: Promise<ReadonlyMap<string, readonly Frame[]>> | undefined;

  /** @param name of the application. An installed package of this name is no library. */
  static async in(directory: string, name?: string): Promise<Sources> {
    const files: string[] = [];
    const folders = [directory];
    for (const folder of folders) {
      if (files.length + folders.length > MOST_ENTRIES) break;
      for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
        if (entry.name.startsWith('.') || packageFolders.test(`${entry.name}/`)) continue;
        if (entry.isDirectory()) folders.push(join(folder, entry.name));
        if (entry.isFile()) files.push(join(folder, entry.name));
      }
    }
    return new Sources(directory, files, name);
  }

  private constructor(directory: string, files: readonly string[], name: string | undefined) {
    this.#directory = directory;
    this.#files = files;
    this.#name = name;
  }

  /** Rails and Laravel log into files. */
  get logs(): readonly string[] {
    return this.#files.filter((file) => file.endsWith('.log'));
  }

  /** The application's frames, with the paths that they have in its repository. */
  async own(frames: readonly Frame[]): Promise<readonly Frame[]> {
    const found = await Promise.all(frames.map((frame) => this.#resolved(frame)));
    const inPackage = found.some(Boolean) ? [] : frames.filter(({ file = '' }) => this.#isOfOwnPackage(file));
    return [...found, ...inPackage].flatMap((frame) =>
      frame === undefined ? [] : { ...frame, file: frame.file && this.#shown(frame.file) },
    );
  }

  /** Own frames from the innermost one that spells out SQL on one of these tables. Undefined: none does, as with a mapper. */
  async fromStatement(frames: readonly Frame[], tables: readonly string[]): Promise<readonly Frame[] | undefined> {
    for (const [depth, frame] of frames.entries()) {
      const call = await this.#textAt(frame);
      const names = [...call.toLowerCase().matchAll(/\b(?:from|into|update) ["`]?(\w+)/g)];
      if (names.some(([, name]) => tables.includes(name!))) return frames.slice(depth);
    }
    return undefined;
  }

  /** The library in whose terms an own frame sends its call. @param whole the stack of that call, as an adapter gives it */
  async libraryAt(frame: Frame, whole: readonly SourceFrame[]): Promise<DataLibrary> {
    if (spellsSql(await this.excerptAt(frame))) return 'sql';
    const path = this.#paths.get(frame.file ?? '');
    const depth = whole.findIndex(({ file, line }) => file === path && line === frame.line);
    return libraryAmong(depth < 0 ? whole : whole.slice(0, depth));
  }

  get isOfDjango(): boolean {
    return this.#files.some((file) => file.endsWith('/manage.py'));
  }

  /** An own frame with the facts of its source. */
  async lineAt(frame: Frame): Promise<Line> {
    const { file = '', line = 0 } = frame;
    return {
      frame,
      source: await this.excerptAt(frame),
      runsHandler: runsHandler(await this.#textAt(frame), file),
      isAsync: isInCoroutine(await this.#linesOf(frame), line),
    };
  }

  /** The first of these own frames whose statement has a changed line. */
  async changedAmong(
    frames: readonly Frame[],
    changedLinesOf: (file: string) => Promise<readonly number[]>,
  ): Promise<Frame | undefined> {
    for (const frame of frames) {
      const { first, last } = statementAround(await this.#linesOf(frame), frame.line ?? 0);
      const changed = await changedLinesOf(this.#paths.get(frame.file ?? '') ?? '');
      const line = changed.find((one) => first <= one && one <= last);
      if (line !== undefined) return { ...frame, line };
    }
    return undefined;
  }

  /** The code to which an own frame belongs: that of the project, or of its installed package. */
  textsAround({ file = '' }: Frame = {}): Promise<readonly SourceText[]> {
    const folder = packageOf(this.#paths.get(file) ?? '')?.folder ?? this.#directory;
    return getOrInsert(this.#texts, folder, async () => {
      const all = folder === this.#directory ? this.#files : (await Sources.in(folder)).#files;
      const texts: SourceText[] = [];
      for (const path of all.filter(isWrittenSource)) {
        const text = await readFile(path, 'utf8').catch(() => '');
        texts.push({ path, text, isTest: this.#isOfTests(path) });
      }
      return texts;
    });
  }

  /** Own frames without the hooks, patches and decorators, which only pass a call on. */
  async withoutRelays(frames: readonly Frame[]): Promise<readonly Frame[]> {
    const texts = await Promise.all(frames.map((frame) => this.#textAt(frame)));
    const others = frames.filter((_, depth) => !isRelay(texts[depth]!));
    return others.length > 0 ? others : frames;
  }

  /** The source of an own frame, on one line. Empty where it cannot be read. */
  async excerptAt(frame: Frame): Promise<string> {
    const text = frame.line === undefined ? '' : statementAt(await this.#linesOf(frame), frame.line);
    // A cut might split a secret, whose rest no mask would find. So long a line is minified anyway.
    return text.length > LONGEST_EXCERPT ? '' : text;
  }

  /** Whether any file of the application asks if it runs in a test. Few do, and the others need no stack for that question. */
  hasSwitchForTests(): Promise<boolean> {
    this.#hasSwitch ??= this.textsAround().then((all) =>
      all.some(({ text, isTest }) => !isTest && hasSwitchForTests(text)),
    );
    return this.#hasSwitch;
  }

  /** The first of these own frames that stands in a branch for tests. */
  async switchForTestsAmong(frames: readonly Frame[]): Promise<Frame | undefined> {
    for (const frame of frames) if (isInBranchForTests(await this.#linesOf(frame), frame.line ?? 0)) return frame;
    return undefined;
  }

  /** Whether the function of any of these own frames has sorted something before that line. */
  async hasSortAmong(frames: readonly Frame[]): Promise<boolean> {
    for (const frame of frames) if (followsSort(await this.#linesOf(frame), frame.line ?? 0)) return true;
    return false;
  }

  /** As `own`, for the whole stack that an adapter gives. That also shows which installed package is the application. */
  async ofCall({ frames: all, isInTests }: Pick<FailedCall, 'frames' | 'isInTests'>): Promise<readonly Frame[]> {
    const frames = withoutExecuteWrappers(all).filter(
      ({ file }) => !isLauncher(file) && !(isInTests && this.#isOfTests(file)),
    );
    const found = await Promise.all(frames.map((frame) => this.#resolved(frame)));
    const ownAt = found.findIndex(Boolean);
    const installed = await (ownAt < 0
      ? this.#packages.topOf(frames)
      : this.#packages.mountedIn(frames.slice(0, ownAt)));
    if (installed === undefined) return this.own(frames);
    return frames
      .flatMap((frame, depth) => (packageOf(frame.file)?.folder === installed ? frame : (found[depth] ?? [])))
      .map((frame) => ({ ...frame, file: this.#shown(frame.file!) }));
  }

  #isOfTests(file: string): boolean {
    return isTestFile(relative(packageOf(file)?.folder ?? this.#directory, file));
  }

  async #linesOf({ file = '' }: Frame): Promise<readonly string[]> {
    return (await readFile(this.#paths.get(file) ?? '', 'utf8').catch(() => '')).split('\n');
  }

  async #textAt(frame: Frame): Promise<string> {
    const [text = '', next = ''] = (await this.#linesOf(frame)).slice((frame.line ?? 1) - 1);
    return text.trimEnd().endsWith('(') ? text.trimEnd() + next.trim() : text;
  }

  #shown(file: string): string {
    const path = pathInRepository(file, process.cwd());
    this.#paths.set(path, file);
    return path;
  }

  async #resolved(frame: Frame): Promise<Frame | undefined> {
    const { file } = frame;
    if (file === undefined) return { ...frame, ...(await this.#definitionOf(frame.function)) };
    if (this.#files.includes(file)) return frame;
    if (packageFolders.test(file) || runtimes.test(file)) return undefined;
    if (isAbsolute(file) && existsSync(file)) return frame;
    // A container has the same files under another root. A relative path, such as the package of a Java class, has to match whole.
    const parts = file.split('/').filter((part) => part !== '' && part !== '.');
    for (let skipped = 0; skipped < (isAbsolute(file) ? parts.length : 1); skipped++) {
      const tail = `/${parts.slice(skipped).join('/')}`;
      const [match, other] = this.#files.filter((one) => one.endsWith(tail));
      if (match !== undefined && other === undefined && skipped <= Math.max(1, parts.length - 2))
        return { ...frame, file: match };
    }
    return isAbsolute(file) ? frame : undefined;
  }

  #isOfOwnPackage(file: string): boolean {
    const parts = file.split(packageFolders);
    return parts.length > 1 && parts.at(-1)!.split('/')[0]!.replace(/^@/, '') === this.#name;
  }

  /** Only a name that is defined once tells a place. */
  async #definitionOf(name = ''): Promise<Frame | undefined> {
    this.#phpFunctions ??= phpFunctionsIn(this.#files.filter((file) => file.endsWith('.php')));
    const [only, other] = (await this.#phpFunctions).get(name.replace('->', '::')) ?? [];
    return other === undefined ? only : undefined;
  }
}

/** Methods stand under `Class::name`. */
async function phpFunctionsIn(files: readonly string[]): Promise<ReadonlyMap<string, readonly Frame[]>> {
  const functions = new Map<string, readonly Frame[]>();
  for (const file of files) {
    let owner = '';
    for (const [place, text] of (await readFile(file, 'utf8').catch(() => '')).split('\n').entries()) {
      owner = /^\s*(?:abstract |final )?class (\w+)/.exec(text)?.[1] ?? owner;
      const [, indent, name] = /^(\s*)(?:\w+ )*function &?(\w+) ?\(/.exec(text) ?? [];
      if (name === undefined) continue;
      const key = indent && owner ? `${owner}::${name}` : name;
      functions.set(key, [...(functions.get(key) ?? []), { file, line: place + 1 }]);
    }
  }
  return functions;
}
