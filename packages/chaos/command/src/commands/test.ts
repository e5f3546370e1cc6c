import { dirname, resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { type Catalogues, readConfiguration, refuseNesting } from '@qflow/runner';
import type { Io, RunFlags } from '@qflow/runner/terminal';
import { usualTestCommand } from '../init/test-command.ts';
import { targetOfTests } from '../init/tests.ts';
import { run } from './run.ts';
import { fileWithTests, usualFileIn, withNamedConfiguration } from './run-files.ts';
import { withImages } from './test-stores.ts';

export type TestFlags = RunFlags & { readonly with?: string; readonly entry?: readonly string[] };

/** `run` for a project's own tests, which need no file. Resolves with the exit code. @throws Misuse */
export async function test(
  words: readonly string[],
  typed: readonly string[],
  given: TestFlags,
  io: Io,
  catalogues: Catalogues,
): Promise<number> {
  // The search for stores prints a line, and may give advice that does not help here.
  refuseNesting(given, io);
  const { names, flags } = withNamedConfiguration(words, given, io);
  const { entry: entries = [] } = given;
  if (entries.some((name) => !/\w/.test(name)))
    throw new Misuse('--entry', '--entry needs the name of a function, as in --entry shop.orders.place');
  const ofEntries = entries.flatMap((name) => ['--entry', name]);
  const { config, command } =
    flags.config === undefined ? testsWithoutFile(names, typed, io) : { config: flags.config, command: typed };
  if (config === undefined) {
    const found = targetOfTests(io.workingDirectory, command, given.with?.split(','));
    const stores = Object.values(found.services)
      .map((one) => (typeof one === 'string' ? one : `${one.preset}=${one.image}`))
      .join(',');
    if (given.with === undefined) io.error(`Stores, by the project's files: --with ${stores}\n`);
    const services = await withImages(found.services, io.workingDirectory, flags, io);
    const target = { services, tests: { ...found.tests, entries } };
    return run(
      names,
      { ...flags, ownTests: { command, target, flags: ['--with', stores, ...ofEntries] } },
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
  const hasNewImage = Object.entries(services).some(([name, one]) =>
    ['image', 'platform'].some((key) => Object(one)[key] !== Object(keys.services[name])[key]),
  );
  if (command.length + entries.length === 0 && !hasNewImage) return run(names, { ...flags, config }, io, catalogues);
  const written = tests.run ? tests : { run: tests };
  const added = { ...(command.length > 0 && { run: command }), entries: [written.entries ?? [], entries].flat() };
  const target = { ...keys, ...(hasNewImage && { services }), tests: { ...written, ...added } };
  return run(
    names,
    { ...flags, config, ownTests: { command, target, flags: ['--config', config, ...ofEntries] } },
    io,
    catalogues,
  );
}

/** The typed command, or else the tests of chaos.yaml, or else the project's usual ones. Prints its choice. @throws Misuse */
function testsWithoutFile(
  names: readonly string[],
  typed: readonly string[],
  io: Io,
): { readonly config?: string; readonly command: readonly string[] } {
  // As in "test pytest", which lacks the two dashes, or in "test tests/api -- pytest".
  const stray = names.find((name) => !/^(races|calls)\b|\.(ya?ml|json)$/.test(name));
  if (stray !== undefined || typed[0] === '') {
    const cause = stray === undefined ? 'the command is empty' : `"${stray}" is neither races nor calls`;
    throw new Misuse('--', `${cause}; name the command of your tests after "--", as in: qflow-chaos test -- pytest`);
  }
  if (typed.length > 0) {
    const unused = usualFileIn(io);
    if (unused !== undefined) io.error(`Note: this run does not use ${unused}, since the command does not name it.\n`);
    return { command: typed };
  }
  const config = fileWithTests(io);
  if (config !== undefined) {
    io.error(`Tests, by the project's files: --config ${config}\n`);
    return { config, command: [] };
  }
  const command = usualTestCommand(io.workingDirectory);
  io.error(`Tests, by the project's files: -- ${command}\n`);
  return { command: command.split(' ') };
}
