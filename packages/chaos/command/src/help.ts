import { endings } from '@qflow/runner/terminal';
import { type Command, Help } from 'commander';

const groups = {
  'Test a system:': ['test', 'again', 'init', 'run', 'list', 'explore', 'coverage'],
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

export const description = `Finds races and failure bugs by injecting real faults. Start with your tests:

  $ qflow-chaos test -- pytest`;

export const help = `
Examples:
  $ qflow-chaos test -- npm test                     find races from your own tests, without a file
  $ qflow-chaos test --since main -- pytest          test only the endpoints that a change touches
  $ qflow-chaos init                                 in any language: describe your system in chaos.yaml,
  $ qflow-chaos run chaos.yaml --quick               test it (docs/testing/getting-started.md),
  $ qflow-chaos report                               and open the report
  $ qflow-chaos run chaos.yaml --dry-run             print the plan; start nothing
  $ qflow-chaos explore --config chaos.yaml          search your system for failures, for ten minutes
  $ qflow-chaos run --quick                          without a file: test Qflow, the bundled engine
  $ qflow-chaos run nodes --env simulation           one suite in virtual time, where one seed gives one run
  $ qflow-chaos halt "customers complain"            stop and heal your runs; with sudo, those of all users

Exit codes:
${endings.map(({ code, means }) => `  ${code.padEnd(13)}  ${means}`).join('\n')}
`;

/** Called last, since a command that is added later would inherit the format of the overview. */
export function groupCommands(program: Command): void {
  for (const [heading, names] of Object.entries(groups)) {
    for (const command of program.commands) if (names.includes(command.name())) command.helpGroup(heading);
  }
  program.commandsGroup('Set up:').helpCommand('help [command]', 'print the help of a command');
  program.configureHelp({ formatHelp: helpWithGroups });
}
