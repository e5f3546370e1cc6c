import type { Catalogues } from '@qflow/runner';
import { credentialsOfVariables, maskedIo, maskOf } from '@qflow/runner/secrets';
import type { Io, RunFlags } from '@qflow/runner/terminal';
import { exitCodes, suggestion, version, WrongValue } from '@qflow/runner/terminal';
import { Argument, Command, CommanderError } from 'commander';
import { addClusterFlags, type PlaceFlags } from './cluster-flags.ts';
import type { AgainFlags } from './commands/again.ts';
import type { CompareFlags } from './commands/compare.ts';
import type { DoctorFlags } from './commands/doctor.ts';
import type { HaltFlags } from './commands/halt.ts';
import type { HistoryFlags } from './commands/history.ts';
import type { InitFlags } from './commands/init.ts';
import type { JobFlags } from './commands/job.ts';
import type { ListFlags } from './commands/list.ts';
import type { MergeFlags } from './commands/merge.ts';
import type { ProxyFlags } from './commands/proxy.ts';
import type { RecoverFlags } from './commands/recover.ts';
import type { ReplayFlags } from './commands/replay.ts';
import type { ReportFlags } from './commands/report.ts';
import type { ShrinkFlags } from './commands/shrink.ts';
import type { TestFlags } from './commands/test.ts';
import type { TrendFlags } from './commands/trend.ts';
import { completionScript } from './completion.ts';
import {
  addExploreFlags,
  addRunFlags,
  addTestFlags,
  baselineHelp,
  failOnHelp,
  plainSwitch,
  updateBaselineHelp,
} from './flags.ts';
import { description, groupCommands, help, testHelp } from './help.ts';
import type { ServeFlags } from './serve/flags.ts';

/**
 * The `qflow-chaos` command. Resolves with its exit code; never throws. Everything heavy is loaded only by what needs it.
 * `given` brings the catalogues of a test.
 */
export async function main(
  argumentsGiven: readonly string[],
  streams: Io,
  given?: () => Promise<Catalogues>,
): Promise<number> {
  const io = maskedIo(streams, maskOf(credentialsOfVariables(streams.environment)));
  let exitCode: number = exitCodes.done;
  // Commander would mix the command after the dashes with the names before it.
  const hasCommand = ['test', 'again'].includes(argumentsGiven[0] ?? '') && argumentsGiven.includes('--');
  const end = hasCommand ? argumentsGiven.indexOf('--') : Infinity;
  const program = programOf(io, {
    testCommand: argumentsGiven.slice(end + 1),
    given,
    again: (words, own) => main(words, { ...streams, ...own }, given),
    exit: (code) => {
      exitCode = code;
    },
  });

  try {
    const plain = argumentsGiven.slice(0, end).map((argument) => {
      const value = plainSwitch(argument);
      if ('argument' in value) return value.argument;
      throw new WrongValue(`${value.flag} takes true or false, not "${value.bad}"`);
    });
    await program.parseAsync(plain[0] === 'proxy' ? plain.map(withTwoDashes) : plain, { from: 'user' });
    return exitCode;
  } catch (thrown) {
    return report(thrown, program, io);
  }
}

/** Toxiproxy's flags have one dash: `-config FILE`. */
const withTwoDashes = (argument: string): string => argument.replace(/^-(?=[a-z]{2})/, '--');

interface Invocation {
  /** The words after `--`. */
  readonly testCommand: readonly string[];
  /** Catalogues in place of the built-in ones. */
  readonly given: (() => Promise<Catalogues>) | undefined;
  /** Runs another command line, and returns its exit code. */
  again(words: readonly string[], own: Partial<Io>): Promise<number>;
  exit(code: number): void;
}

function programOf(io: Io, { testCommand, given, again, exit }: Invocation): Command {
  const load = given ?? (async () => (await import('./commands/run.ts')).catalogues());
  const startRun = async (names: string[], flags: RunFlags) =>
    exit(await (await import('./commands/run.ts')).run(names, flags, io, await load()));

  const program = new Command('qflow-chaos')
    .description(description)
    .helpOption('--help, -h', 'print this help')
    .addHelpText('after', help)
    // Misuse is one line of our own, with the nearest valid name.
    .configureOutput({
      writeOut: (text) => io.out(text),
      writeErr: () => undefined,
      getOutHasColors: () => io.colors,
      getOutHelpWidth: () => io.columns() ?? 80,
    })
    .showSuggestionAfterError(false)
    .exitOverride()
    .enablePositionalOptions();

  const test = program
    .command('test')
    .description('find races and half-done writes from your own tests, in Python and Node.js')
    .usage('[options] [names...] [-- <command of your tests>]')
    .argument('[names...]', 'races (concurrent requests) or calls (failed calls to a store); without names, both')
    .addHelpText('after', testHelp)
    .action(async (names: string[], flags: TestFlags) =>
      exit(await (await import('./commands/test.ts')).test(names, testCommand, flags, io, await load())),
    );

  const among = ['--in <directory>', 'the directory that holds the runs', 'results'] as const;
  program
    .command('again')
    .description("test the fix of one finding: its case, all cases of its paths, and the project's tests")
    .usage('[options] <finding> [-- <the run of its paths, for a folder without results>]')
    .argument('<finding>', 'its id, or the beginning of that')
    .option(...among)
    .action(async (id: string, flags: AgainFlags) =>
      exit(await (await import('./commands/again.ts')).again(id, testCommand, flags, io, again)),
    );

  const run = program
    .command('run')
    .description('run experiments and judge them')
    .argument(
      '[names...]',
      'your chaos.yaml, and suites (nodes), experiments (nodes/leader-failure) or their YAML files; without names, all',
    )
    .action(startRun);
  addRunFlags(run);
  addTestFlags(test, run);

  program
    .command('init')
    .description('write a commented file that describes a system of your own')
    .argument('[file]', 'the file to write', 'chaos.yaml')
    .option('--openapi <file|url>', 'take the operations and the login from this OpenAPI document')
    .option('--resources <names>', 'with --openapi: the resources to test, by name or path, with commas between')
    .option('--no-compose', 'run the application as processes, although a Compose file has it')
    .action(async (file: string, flags: InitFlags) =>
      exit(await (await import('./commands/init.ts')).init(file, io, flags)),
    );

  program
    .command('replay')
    .description('repeat a simulated run from its journal, and compare the two')
    .argument('<file>', 'a failing run of a range (failures/*.json), or run.json of a single run')
    .option('--target <file>', 'the module of your own with which the run was made')
    .option('--config <file>', 'the file that names the plugins with which the run was made')
    .action(async (file: string, flags: ReplayFlags) =>
      exit(await (await import('./commands/replay.ts')).replay(file, flags, io, await load())),
    );
  program
    .command('shrink')
    .description('reduce a failing run to the smallest one that fails in the same way')
    .argument('<file>', 'a journal, as for replay; the smallest run is written beside it')
    .option('--within <time>', 'how long to look for a smaller run: 60s, 5m; a bare number is seconds (60s)')
    .option('--target <file>', 'the module of your own with which the run was made')
    .option('--config <file>', 'the file that names the plugins with which the run was made')
    .action(async (file: string, flags: ShrinkFlags) =>
      exit(await (await import('./commands/shrink.ts')).shrink(file, flags, io, await load())),
    );

  const explore = program
    .command('explore')
    .description('search for failures with generated faults, on your system or in simulation')
    .argument('[names...]', 'suites or experiments; without names, all')
    .action((names: string[], { for: searchFor, ...flags }: RunFlags & { readonly for?: string }) =>
      startRun(names, { ...flags, searchFor: searchFor ?? (flags.runs === undefined && '10m') }),
    );
  addExploreFlags(explore);

  program
    .command('merge')
    .description('make one result and report from the shards of a run')
    .argument('<sources...>', 'directories that hold shards, or logs of runs with --print-shard; - is standard input')
    .option('--out <directory>', 'write the result to this directory (default: results/<run>)')
    .option('--report <formats>', 'for experiments, write these beside JSON: html, junit, markdown, csv, sarif (html)')
    .option('--fail-on <what>', failOnHelp)
    .option('--baseline <file>', baselineHelp)
    .option('--update-baseline', updateBaselineHelp)
    .action(async (sources: string[], flags: MergeFlags) =>
      exit(await (await import('./commands/merge.ts')).merge(sources, flags, io)),
    );

  program
    .command('coverage')
    .description("run experiments, then print what of the system's code never ran")
    .argument('[words...]', 'names and flags, as for run; --all lists every file and line')
    .allowUnknownOption()
    .passThroughOptions()
    .action(async (words: string[]) => exit(await (await import('./commands/coverage.ts')).coverage(words, io)));

  const recover = program
    .command('recover')
    .description('undo what earlier runs left on this machine')
    .argument('[directories...]', 'look only here, also for runs that left no record elsewhere')
    .option('--check', 'only list what is left; exit with 5 when something is')
    .option('--json', 'print the list of --check as JSON')
    .option('--force', 'give up what cannot be undone or verified, and list it')
    .option('--env <environment>', 'docker: also find by label what any run left on the Docker engine')
    .action(async (directories: string[], flags: RecoverFlags) =>
      exit(await (await import('./commands/recover.ts')).recover(directories, flags, io)),
    );

  const halt = program
    .command('halt')
    .description('stop and heal your runs (as root: all runs on this machine), and block new ones until "resume"')
    .argument('[reason]', 'shown to everybody whose run it stops')
    .option('--check', 'only tell whether runs are halted; exit with 4 when they are')
    .option(
      '--wait <seconds>',
      'how long to wait until the faults are gone; exit with 5 when a run is left (default: 60)',
    )
    .option('--json', 'print JSON')
    .action(async (reason: string | undefined, flags: HaltFlags) =>
      exit(await (await import('./commands/halt.ts')).halt(reason, flags, io)),
    );
  const resume = program
    .command('resume')
    .description('allow runs again after a halt; only root lifts the halt of root')
    .action(async (flags: PlaceFlags) => exit(await (await import('./commands/halt.ts')).resume(io, flags)));

  program
    .command('serve')
    .description('run schedules, with an API and a dashboard; QFLOW_CHAOS_TOKEN sets the token')
    .option('--config <file>', 'the target, its experiments and the schedules', 'chaos.yaml')
    .option('--port <number>', '0 takes any free one', '8475')
    .option('--host <address>', 'listen on this address', '127.0.0.1')
    .option('--allow-host <names...>', 'accept these names in the Host header too')
    .option('--out <directory>', 'holds the runs and the audit log (default: "out" of the file, or results)')
    .option('--keep <number>', "delete the server's runs but the newest ones (default: keep all)")
    .option('--dry-run', 'print the next ten times of each schedule; start nothing')
    .action(async (flags: ServeFlags) => exit(await (await import('./commands/serve.ts')).serve(flags, io)));

  program
    .command('proxy')
    .description("run faulty links alone, for test suites that speak Toxiproxy's HTTP API")
    .option('--port <number>', 'the port of the API; 0 takes any free one (8474)')
    .option(
      '--host <address>',
      'listen on this address, so that other machines can connect: the API, and proxies that name no host',
    )
    .option('--config <file>', 'create the proxies in this JSON at the start, as POST /populate does')
    .option('--seed <number>', 'decides which connections a toxicity hits (1)')
    .option('--proxy-metrics', 'count the bytes of each proxy at GET /metrics')
    .option('--runtime-metrics', 'show memory and processor time there')
    .action(async (flags: ProxyFlags) => exit(await (await import('./commands/proxy.ts')).proxy(flags, io)));

  program
    .command('doctor')
    .description('check what this machine can do, and tell how to get the rest')
    .option('--env <environment>', 'exit with 3 unless this environment runs here (processes)')
    .option('--json', 'print JSON')
    .option('--config <file>', 'check the cluster that this file describes, and print the Role for it')
    .option('--sidecar-image <image>', 'try this ready image for the containers that inject faults')
    .action(async (flags: DoctorFlags) => exit(await (await import('./commands/doctor.ts')).doctor(flags, io)));

  program
    .command('report')
    .description('open the report of the last run in a browser, and print its path')
    .option(...among)
    .option('--no-open', 'only print the path, as without a terminal')
    .action(async (flags: ReportFlags) => (await import('./commands/report.ts')).report(flags, io));
  program
    .command('history')
    .description('list earlier runs, the newest last')
    .argument('[directory]', 'the directory that holds them', 'results')
    .option('--keep <number>', 'first delete all runs but the newest ones')
    .option('--json', 'print JSON')
    .action(async (directory: string, flags: HistoryFlags) =>
      (await import('./commands/history.ts')).history(directory, flags, io),
    );
  program
    .command('compare')
    .description('show what changed between two runs')
    .argument('<run>', 'last, previous, or an identifier of the history or its beginning')
    .argument('<run>', 'the same')
    .option(...among)
    .option('--json', 'print JSON')
    .action(async (before: string, later: string, flags: CompareFlags) =>
      (await import('./commands/compare.ts')).compare([before, later], flags, io),
    );
  program
    .command('trend')
    .description('show how experiments went over time, and which got worse or are flaky')
    .argument('[names...]', 'suites or experiments; without names, all that have run')
    .option(...among)
    .option('--json', 'print JSON')
    .action(async (names: string[], flags: TrendFlags) =>
      (await import('./commands/trend.ts')).trend(names, flags, io),
    );

  program
    .command('list')
    .description('list all experiments with their questions')
    .option('--config <file>', "with the experiments of this file's plugins and target")
    .option('--target <name or file>', 'with the experiments of this target')
    .option('--json', 'print JSON')
    .action(async (flags: ListFlags) => {
      const { list } = await import('./commands/list.ts');
      const isBuiltIn = given === undefined && flags.config === undefined && flags.target === undefined;
      if (isBuiltIn) return list((await import('./listed.ts')).experiments, io, flags);
      const { experimentsFor } = await import('./commands/list-target.ts');
      list(await experimentsFor(flags, io, await load()), io, flags);
    });

  program
    .command('job')
    .description('print a Kubernetes Job or CronJob that runs this tool, with its Role')
    .argument('<words...>', '"run" or "explore", with its names and flags')
    .requiredOption('--image <name>', "the image that you built from the tool's Dockerfile")
    .option('--name <name>', 'the name of all printed objects', 'qflow-chaos')
    .option('--namespace <name>', "where the Job runs (default: the target's namespace)")
    .option('--schedule <cron>', 'print a CronJob with this schedule')
    .option('--shards <number>', 'print an Indexed Job that splits the work')
    .option('--secret <name>', 'set the keys of this Secret as variables')
    .passThroughOptions()
    .action(async (words: string[], flags: JobFlags) => (await import('./commands/job.ts')).job(words, flags, io));

  program
    .command('completion')
    .description('print a script for your shell: source <(qflow-chaos completion bash)')
    .addArgument(new Argument('<shell>', 'your shell').choices(['bash', 'zsh']))
    .action((shell: string) => io.out(completionScript(program, shell)));

  groupCommands(program);

  for (const command of [recover, halt, resume]) addClusterFlags(command);

  const known = version();
  for (const command of [program, ...program.commands]) command.version(known, '--version, -v', 'print the version');
  return program;
}

/** Why the system does not write: no space, none for this user, or none at all. */
const refusals = ['ENOSPC', 'EDQUOT', 'EROFS', 'EACCES', 'EPERM'];
const codeOf = (thrown: Error): unknown => ('code' in thrown ? thrown.code : undefined);

/** One line that says what went wrong, and the exit code for it. */
function report(thrown: unknown, program: Command, io: Io): number {
  if (thrown instanceof CommanderError && thrown.exitCode === 0) return exitCodes.done;

  if (thrown instanceof CommanderError) {
    io.error(`qflow-chaos: ${misuseOf(thrown, program)}\n`);
    return exitCodes.misuse;
  }
  if (thrown instanceof Error && thrown.name === 'Misuse') {
    io.error(`qflow-chaos: ${thrown.message.replace(/\s*\n\s*/g, ' ')}\n`);
    return exitCodes.misuse;
  }
  // What the system refuses is no bug whose place anybody would look for.
  if (thrown instanceof Error && (thrown.name === 'Unwritten' || refusals.includes(String(codeOf(thrown))))) {
    io.error(`qflow-chaos: ${thrown.message}\n`);
    return thrown.name === 'Unwritten' ? exitCodes.open : exitCodes.brokenTool;
  }
  io.error(`qflow-chaos broke down: ${thrown instanceof Error ? (thrown.stack ?? thrown.message) : String(thrown)}\n`);
  return exitCodes.brokenTool;
}

function misuseOf(error: CommanderError, program: Command): string {
  const [, quoted = ''] = /'([^']*)'/.exec(error.message) ?? [];
  const flags = program.commands
    .flatMap(({ options }) => options.map(({ long }) => long ?? ''))
    .concat('--help', '--version');

  const commands = program.commands.map((command) => command.name());
  switch (error.code) {
    case 'commander.help':
      return 'no command given; try qflow-chaos --help';
    case 'commander.unknownOption': {
      const given = quoted.split('=')[0] ?? quoted;
      // Another command may have a flag of this very name.
      const others = flags.filter((flag) => flag !== given);
      return `unknown flag ${quoted}${suggestion(given, others)}`;
    }
    case 'commander.unknownCommand':
      return `unknown command "${quoted}"${suggestion(quoted, commands)}`;
    case 'commander.optionMissingArgument':
      return `${quoted.split(' ')[0]} needs a value`;
    case 'commander.excessArguments':
      return `${error.message.replace(/^error: /, '').replace(/\.$/, '')}; try qflow-chaos --help`;
    case 'commander.missingArgument':
      return `${error.message.replace(/^error: /, '')}; try qflow-chaos --help`;
    default:
      return error.message.replace(/^error: /, '');
  }
}
