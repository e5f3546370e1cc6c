import { dirname, resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { type Catalogues, readConfiguration, refuseNesting } from '@qflow/runner';
import { type Io, type RunFlags, shellWord } from '@qflow/runner/terminal';
import { targetOfTests } from '../init/tests.ts';
import { run } from './run.ts';
import { withNamedConfiguration } from './run-files.ts';
import { withImages } from './test-stores.ts';

export type TestFlags = RunFlags & { readonly with?: string; readonly entry?: readonly string[] };

/** `run` for a project's own tests, which need no file. Resolves with the exit code. @throws Misuse */
export async function test(
  words: readonly string[],
  command: readonly string[],
  given: TestFlags,
  io: Io,
  catalogues: Catalogues,
): Promise<number> {
  // The search for stores prints a line, and may give advice that does not help here.
  refuseNesting(given, io);
  const { names, flags } = withNamedConfiguration(words, given, io);
  const { config } = flags;
  const { entry: entries = [] } = given;
  if (entries.some((name) => !/\w/.test(name)))
    throw new Misuse('--entry', '--entry needs the name of a function, as in --entry shop.orders.place');
  const ofEntries = entries.map((name) => `--entry ${shellWord(name)}`);
  if (config === undefined) {
    if (!command[0])
      throw new Misuse('--', 'name the command of your tests after "--", as in: qflow-chaos test -- pytest');
    const found = targetOfTests(io.workingDirectory, command, given.with?.split(','));
    const stores = Object.values(found.services)
      .map((one) => (typeof one === 'string' ? one : `${one.preset}=${one.image}`))
      .join(',');
    if (given.with === undefined) io.error(`Stores, by the project's files: --with ${stores}\n`);
    const services = await withImages(found.services, io.workingDirectory, flags, io);
    const target = { services, tests: { ...found.tests, entries } };
    return run(
      names,
      { ...flags, ownTests: { command, target, flags: [`--with ${stores}`, ...ofEntries] } },
      io,
      catalogues,
    );
  }
  const { tests, ...keys } = Object(readConfiguration(config, io.workingDirectory, io.environment).target);
  if (tests === undefined)
    throw new Misuse(config, `${config} has no "target.tests"; add it, or use "qflow-chaos run"`);
  if (given.with !== undefined)
    throw new Misuse('--with', `${config} names the stores under "services"; leave out --with`);
  const root = resolve(io.workingDirectory, dirname(config), String(keys.directory ?? '.'));
  const services = await withImages(Object(keys.services), root, flags, io);
  const hasNewImage = Object.entries(services).some(
    ([name, one]) => Object(one).image !== Object(keys.services[name]).image,
  );
  if (command.length + entries.length === 0 && !hasNewImage) return run(names, flags, io, catalogues);
  const written = tests.run ? tests : { run: tests };
  const added = { ...(command.length > 0 && { run: command }), entries: [written.entries ?? [], entries].flat() };
  const target = { ...keys, ...(hasNewImage && { services }), tests: { ...written, ...added } };
  return run(
    names,
    { ...flags, ownTests: { command, target, flags: [`--config ${shellWord(config)}`, ...ofEntries] } },
    io,
    catalogues,
  );
}
