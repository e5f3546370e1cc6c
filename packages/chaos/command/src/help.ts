import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { endings } from '@qflow/runner/terminal';
import { type Command, Help } from 'commander';

const groups = {
  'Find bugs from your tests:': ['test', 'again'],
  'Test a running system:': ['init', 'run', 'list', 'explore', 'coverage'],
  'Read results:': ['report', 'history', 'compare', 'trend', 'merge'],
  'Repeat a simulated run:': ['replay', 'shrink'],
  'Stop and clean up:': ['halt', 'resume', 'recover'],
  'Run as a service:': ['serve', 'job', 'proxy'],
  'Set up:': ['doctor', 'completion'],
};

/** Scripts read the commands from one block that begins with "Commands:", so the groups stand inside it. */
function helpWithGroups(command: Command, helper: Help): string {
  let opening = '\n\nCommands:';
  return Help.prototype.formatHelp.call(helper, command, helper).replace(/\n\n(.+)/g, (part, heading: string) => {
    if (!(heading in groups)) return part;
    const line = `${opening}\n ${heading}`;
    opening = '';
    return line;
  });
}

export const description = `A chaos-engineering framework. It injects real faults, and judges from evidence whether a system survived.

Run five suites of experiments on Qflow, the bundled engine, or on your own system:

  $ qflow-chaos run --quick

Find race conditions and half-done writes in your backend, from the tests that you already have:

  $ qflow-chaos test -- pytest`;

/** The folder lies two levels up in a package, and four in a checkout. Messages name its pages as docs/…. */
const manual = ['../../docs', '../../../../docs']
  .map((path) => fileURLToPath(new URL(path, import.meta.url)))
  .find((path) => existsSync(path));

export const help = `
Examples:
  $ qflow-chaos test                                 find races from the project's usual tests
  $ qflow-chaos test --since main -- npm test        test only the endpoints that a change touches
  $ qflow-chaos report                               open the report of the last run
  $ qflow-chaos init                                 in any language: describe your system in chaos.yaml,
  $ qflow-chaos run chaos.yaml --quick               and test it
  $ qflow-chaos run chaos.yaml --dry-run             print the plan; start nothing
  $ qflow-chaos explore --config chaos.yaml          search your system for failures, for ten minutes
  $ qflow-chaos run --quick                          without a file: test Qflow (needs the npm package)
  $ qflow-chaos run network --intensity 0.8          one suite, with harder faults
  $ qflow-chaos halt "customers complain"            stop and heal your runs; with sudo, those of all users

Exit codes:
${endings.map(({ code, means }) => `  ${code.padEnd(13)}  ${means}`).join('\n')}

In the manual, begin with docs/testing/suites.md for "run", and with
docs/testing/tutorial.md for "test".${manual === undefined ? '' : ` Its folder is:\n  ${manual}`}
`;

export const testHelp = `
Examples:
  $ qflow-chaos test
      Runs the project's usual tests, and prints their command.
  $ qflow-chaos test --with postgres,redis -- pytest tests/api
      Runs these tests, with these stores.
  $ qflow-chaos test --since main --baseline chaos-baseline.yaml -- npm test
      Tests only the endpoints that a change touches, and fails only on new findings.

"qflow-chaos --help" explains the exit codes, and tells where the manual is.
`;

/** Called last, since a command that is added later would inherit the format of the overview. */
export function groupCommands(program: Command): void {
  for (const [heading, names] of Object.entries(groups)) {
    for (const command of program.commands) if (names.includes(command.name())) command.helpGroup(heading);
  }
  program.commandsGroup('Set up:').helpCommand('help [command]', 'print the help of a command');
  program.configureHelp({ formatHelp: helpWithGroups });
}
