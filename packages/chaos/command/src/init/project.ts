import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Misuse } from '@qflow/core';
import { textOf } from './parse.ts';

const MOST_FILES = 20_000;
const MOST_DEPTH = 5;
const LARGEST_FILE_BYTES = 1_000_000;
const skipped =
  /^(\..*|node_modules|vendor|venv|env|site-packages|dist|build|target|tests?|__\w+__|e2e|spec|docs?|examples?|static|public|chaos-results)$/;

/** A folder that `init` reads, and never runs. An unreadable file counts as empty, since a guess can do without it. */
export class Project {
  readonly root: string;
  /** A line for each file that was read and is no UTF-8. The folders of a project share them. */
  readonly refusals: Set<string>;
  #files: readonly string[] | undefined;

  constructor(root: string, refusals = new Set<string>()) {
    this.root = root;
    this.refusals = refusals;
  }

  /** The first of these paths that exists. */
  first(...paths: readonly string[]): string | undefined {
    return paths.find((path) => existsSync(join(this.root, path)));
  }

  text(...paths: readonly string[]): string {
    const read = (path: string): string => {
      try {
        const stats = statSync(path);
        return stats.isFile() && stats.size <= LARGEST_FILE_BYTES
          ? textOf(readFileSync(path), path).replaceAll('\u00a0', ' ')
          : '';
      } catch (thrown) {
        if (thrown instanceof Misuse) this.refusals.add(thrown.message);
        return '';
      }
    };
    return paths.map((path) => read(join(this.root, path))).join('\n');
  }

  /** Only plain names, which may stand in a command as they are. */
  entries(folder: string): readonly { readonly path: string; readonly isFolder: boolean }[] {
    try {
      return readdirSync(join(this.root, folder), { withFileTypes: true })
        .filter((one) => /^[\w.@+-]+$/.test(one.name) && !(one.isDirectory() && skipped.test(one.name)))
        .map((one) => ({ path: join(folder, one.name), isFolder: one.isDirectory() }));
    } catch {
      return [];
    }
  }

  /** The project's own files, without libraries and tests. Those near the root come first. */
  files(pattern: RegExp): readonly string[] {
    if (this.#files === undefined) {
      const all = [...this.entries('')];
      for (const { path, isFolder } of all) {
        if (isFolder && all.length < MOST_FILES && path.split('/').length <= MOST_DEPTH)
          all.push(...this.entries(path).slice(0, MOST_FILES));
      }
      this.#files = all.flatMap(({ path, isFolder }) => (isFolder || /[._](test|spec)\./.test(path) ? [] : path));
    }
    return this.#files.filter((path) => pattern.test(path));
  }
}
