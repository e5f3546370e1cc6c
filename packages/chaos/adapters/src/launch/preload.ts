import { readFileSync, type Stats, statSync } from 'node:fs';
import { basename, delimiter, resolve } from 'node:path';
import { quietly } from '../quietly.ts';

export interface Launch {
  readonly executable: string;
  readonly arguments: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly directory?: string | undefined;
}

const MOST_SCRIPT_BYTES = 16_384;
const MOST_WORDS = 500;
/** A program that has Node.js packed into it is larger. */
const PACKAGED_BYTES = 20 * 2 ** 20;
/** An interpreter that is linked statically is as large, and can load the adapter. */
const interpreters = /^(?:node(?:js)?|python)[\d.-]*t?$/;
const restrictingOptions = /^--(?:(?:experimental-)?permission|experimental-(?:policy|(?:default-)?config-file))$/;
const restrictingPrograms =
  /^(?:su|sudo|doas|gosu|su-exec|runuser|setpriv|chpst|(?:s6-)?setuidgid|start-stop-daemon|supervisord|chroot|unshare|nsenter|bwrap|firejail|sandbox-exec)$/;

export const preloadOption = (file: string): string => `--require=${JSON.stringify(file)}`;

/**
 * Node.js exits if it cannot read a file of `--require`: as another user, in a sandbox, or within a packaged program.
 * `--import` could catch that error, but old versions refuse the option, and it breaks `-r ts-node/register`.
 * So this looks for such causes in the command, and in the shell scripts that it names.
 */
export function canPreload({ executable, arguments: given, environment, directory = '.' }: Launch): boolean {
  const folders = ['.', ...(environment.PATH ?? '').split(delimiter)];
  const words = new Set([executable, ...[...given, environment.NODE_OPTIONS ?? ''].flatMap(wordsOf)]);
  for (const word of words) {
    if (restrictingOptions.test(word) || restrictingPrograms.test(basename(word))) return false;
    if (interpreters.test(basename(word))) continue;
    const candidates = (word === executable ? folders : ['.']).map((folder) => resolve(directory, folder, word));
    const path = candidates.find((one) => statsOf(one)?.isFile());
    if (path === undefined) continue;
    const { size = 0, mode = 0 } = statsOf(path) ?? {};
    if (size > PACKAGED_BYTES && (mode & 0o111) !== 0) return false;
    if (size > MOST_SCRIPT_BYTES || words.size > MOST_WORDS) continue;
    for (const further of wordsOf(commandsIn(path))) words.add(further);
  }
  return true;
}

const wordsOf = (text: string): readonly string[] => text.match(/[^\s"'`=;&|()<>]+/g) ?? [];

const statsOf = (path: string): Stats | undefined => quietly(() => statSync(path));

/** All of a shell script but its comments, and the `#!` line of any other. */
function commandsIn(path: string): string {
  const text = quietly(() => readFileSync(path, 'utf8')) ?? '';
  const [, interpreter = ''] = /^#!(.*)/.exec(text) ?? [];
  return path.endsWith('.sh') || /sh\b/.test(interpreter) ? text.replace(/^\s*#.*/gm, '') : interpreter;
}
