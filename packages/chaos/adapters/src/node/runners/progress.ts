// This folder tells the tool which test runs, skips the others, and keeps the runners serial. Under `jest --maxWorkers=4` one process
// runs the chosen tests, each between the messages `begin` and `end`. No pause counts against a timeout.
import { join, normalize } from 'node:path';
import type { Chosen } from '../../contract.ts';
import { files } from '../hooks/originals.ts';
import { contexts } from '../pause/applications.ts';
import { state } from '../pause/state.ts';
import { tell } from '../tool/channel.ts';
import { projectPath, settings } from '../tool/settings.ts';

export type Outcome = 'passed' | 'failed' | 'skipped';

const SEPARATOR = ' > ';

const { only, chosenFile } = settings.tests;
const chosen: Chosen | undefined = chosenFile && JSON.parse(files.readFileSync(chosenFile, 'utf8'));
const chosenTests = chosen && new Set(chosen.tests);

export const hasChoice = chosen !== undefined || only.length > 0;

export const position: { test?: string | undefined; group?: string | undefined } = {};

/** The absolute path of the file whose test or set-up runs. */
export const presentFile = (): string =>
  join(settings.directory, (position.test ?? position.group ?? '').split(SEPARATOR)[0]!);

export const nameOf = (file: string, titles: readonly string[] = []): string =>
  [projectPath(file), ...titles].join(SEPARATOR);

const isBelow = (name: string, path: string) => join(name.split(SEPARATOR)[0]!, '/').startsWith(join(path, '/'));
const framed = (name: string) => SEPARATOR + name + SEPARATOR;

export const isChosen = (test: string): boolean =>
  chosenTests?.has(test) ??
  (only.length === 0 || only.some((one) => framed(test).includes(framed(one)) || isBelow(test, one)));

export const mayHoldChosen = (file: string): boolean => chosen?.files.includes(nameOf(file)) ?? mayHoldNamed(file);

/** A name without its file may stand in any. */
const mayHoldNamed = (file: string): boolean =>
  only.length === 0 ||
  only
    .map((one) => normalize(one.split(SEPARATOR)[0]!))
    .some(
      (path) => isBelow(nameOf(file), path) || !/[./]/.test(path) || !files.existsSync(join(settings.directory, path)),
    );

export function noteSelection(runner: string): void {
  if (settings.tests.isObserving) tell('selecting', { runner });
}

export function begin(test: string): void {
  position.test = test;
  state.toldRefusals.clear();
  tell('begin', { test, file: test.split(SEPARATOR)[0]! });
}

/** Runners keep an error as it was thrown, or as a plain object with its name and its message. */
export function summaryOf(error: unknown): string {
  const { name, message } = Object(error);
  return message === undefined ? String(error) : `${name ?? 'Error'}: ${message}`;
}

export function end(test: string, outcome: Outcome, error?: unknown): void {
  position.test = undefined;
  contexts.clear();
  state.toldRefusals.clear();
  state.toldFiles.clear();
  tell('end', { test, outcome, error: outcome === 'failed' && error ? summaryOf(error) : undefined });
}
