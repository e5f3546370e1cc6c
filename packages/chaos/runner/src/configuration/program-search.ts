import { dirname, resolve } from 'node:path';
import { findProgram } from '@qflow/host';
import type { Io } from '../terminal/io.ts';
import type { Path } from './document.ts';
import { type Fields, isFields } from './fields.ts';
import { expandedQuietly } from './variables.ts';

/** Looks for a program in the folder, and with the `PATH`, that the command at this place of the file will get. */
export type IsProgram = (name: string, place: Path) => boolean;

export function programSearch(file: Fields, base: string, variables: Io['environment']): IsProgram {
  const textsOf = (values: readonly unknown[]): string[] =>
    values.flatMap((value) => (typeof value === 'string' ? expandedQuietly(value, variables) : []));

  return (name, place) => {
    const owners = place.map((_, depth) => place.slice(0, depth).reduce((part, key) => Object(part[key]), file));
    const composeFiles = textsOf(owners.flatMap(({ compose }) => (isFields(compose) ? compose.file : compose)));
    const folders = [...composeFiles.slice(0, 1).map(dirname), ...textsOf(owners.map(({ directory }) => directory))];
    // The command of the traffic does not get the server's variables.
    const scopes = place[1] === 'traffic' ? owners.slice(2) : owners;
    const paths = [variables.PATH, ...textsOf(scopes.map(({ env }) => Object(env).PATH))];
    return paths.some((path) => findProgram(name, path, resolve(base, ...folders)) !== undefined);
  };
}
