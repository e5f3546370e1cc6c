import { type Command, Option } from 'commander';

export const failOnHelp =
  'what makes the run fail: fail, regression, inconclusive (the default), only wrong-data, or also each warning';
export const baselineHelp = 'a YAML file of known findings; only other findings fail the run';
export const updateBaselineHelp = 'write the findings into the baseline file, and remove its entries that are fixed';

/** Names of the settings that are switches: `--no-NAME` and `--NAME=false` turn one off. */
const switches = [
  ['safety-checks', 'abort and heal when a stop condition holds'],
  ['auto-recovery', 'remove the faults when their phase ends'],
  ['metrics-collection', 'collect metrics, and the series behind the charts'],
] as const;

/** Collects the values of a flag that may be repeated. */
const repeated = (value: string, earlier: readonly string[] = []) => [...earlier, value];

export function addRunFlags(run: Command): void {
  const option = (flags: string, description: string): void => void run.addOption(new Option(flags, description));

  run.optionsGroup('What to run:');
  option('--config <file>', 'your system and the settings, in YAML or JSON; flags and variables win over the file');
  option('--try', 'start the system, send each step and operation once, and print the responses');
  option('--dry-run', 'print what the run would do, to whom and how hard; start nothing');
  option('--details', 'with --dry-run: print the whole plan of each experiment');
  option('--quick', 'run a short set of the most telling experiments, and state its time beforehand');
  option('--for <time>', 'run the most telling experiments that fit into this time, such as 60s, and name the rest');
  option('--since <ref>', 'test only the endpoints whose code has changed since the merge base with this branch');
  option('--last-failed', 'run the experiments that have failed and not passed since');
  option(
    '--env <name>',
    'where the cluster runs: processes (the default), namespaces (real packets), docker, kubernetes, simulation (virtual time), or one of a plugin',
  );
  option(
    '--simulation-fallback',
    'on Qflow: use the simulation where this machine is too busy for real processes, or cannot run the quick set',
  );
  option(
    '--target <name or file>',
    'the system to test: qflow (the default), postgres, nats, etcd, redis, or a module of your own; --config takes one described in a file',
  );
  option('--sidecar-image <image>', 'a ready image for the containers that inject faults in Docker and Kubernetes');
  option('--seed <number>', 'decides every random choice; in simulation one seed gives one run (default: random)');
  addShardFlags(run);
  option(
    '--jobs <number>',
    'how many workers run your tests, or simulated runs of a range (all cores); otherwise, experiments at once (1)',
  );
  option('--case <id>', 'run one case of an experiment of races or calls');
  run.option(
    '--endpoint <pattern>',
    "test these endpoints of the traffic, such as 'POST /orders*'; may be repeated",
    repeated,
  );
  run.option('--test <name>', 'with "tests": run only this test, file or group; may be repeated', repeated);
  option('--all-tests', 'with the full names of tests after --test: run the others once too, and list those that fail');
  option('--all-cases', 'with races and calls: also run the cases that are equivalent to others');

  option('--recover', 'first undo what earlier runs left on this machine, instead of refusing to start');

  run.optionsGroup('How hard:');
  option(
    '--failure-rate <share>',
    'how many faults the run injects, from 0 to 1: 0.3 three times as many as the default, and 0 none (0.1)',
  );
  option(
    '--duration <time>',
    'how long each experiment injects faults: 300, 90s, 5m, 1500ms; a bare number is seconds (default: its own)',
  );
  option('--intensity <share>', 'how hard faults hit, from 0 to 1 (0.5, for which the experiments were designed)');
  option(
    '--blast-radius <share>',
    "the largest share of nodes that may be faulty at once, from 0 to 1 (default: the experiment's own)",
  );
  option(
    '--end-on-failure',
    'end an experiment as soon as a check has failed for good; the others may have too little to judge then',
  );
  for (const [name, description] of switches) {
    option(`--${name}`, `${description} (on)`);
    option(`--no-${name}`, 'turn that off');
  }

  run.optionsGroup('What to do with the result:');
  option('--out <directory>', 'write results, histories and logs to this directory (default: results/<run>)');
  option(
    '--report <formats>',
    'write these beside JSON: html, junit, markdown, csv, sarif, with commas between (html)',
  );
  option('--fail-on <what>', failOnHelp);
  option('--baseline <file>', baselineHelp);
  option('--update-baseline', updateBaselineHelp);
  option('--keep <number>', 'afterwards delete all runs but the newest ones (default: keep all)');
  option('--verbose', 'print each phase and each fault as it happens, all findings in full, and the tables of cases');
  option('--keep-data', 'keep the data folders of stores and nodes, which are not masked');
  option('--compress', 'store histories and logs with gzip, as history.jsonl.gz');
  option('--strict', 'exit with 3 instead of 0 when an experiment could not run here');
  option('--json', 'print the result, or the plan of --dry-run, as JSON; all other output goes to standard error');

  run.optionsGroup('Many seeds, and simulation:');
  option('--seeds <range>', 'run every seed of a range such as 1..100, and sum up');
  option('--draw', 'let the seed choose links, limits, load, size and further faults too (on with --seeds)');
  option('--no-draw', 'turn that off');
  addScenarioFlags(run);
  option(
    '--shrink-within <time>',
    'with --seeds: how long to look for the smallest run behind each distinct failure (60s; 5m on a real system)',
  );
  option('--no-shrink', 'with --seeds: do not look for smaller runs');
  option('--run-configuration <file>', 'run one experiment with this configuration, as a result prints it in JSON');
  option(
    '--against <build>',
    'with --seeds: run each seed in simulation with that build of Qflow too, and fail for what got worse since',
  );
}

/** The flags of `run` that the help of `test` shows, by heading, with their meaning there. */
const flagsOfTest: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'What to test:': {
    '--endpoint': "test only these endpoints, such as 'POST /orders*'; may be repeated",
    '--test': 'run only this test, file or group; may be repeated',
    '--since': 'test only the endpoints whose code has changed since the merge base with this branch',
    '--last-failed': 'test only the endpoints that have failed and not passed since',
    '--case': 'run only the case with this id',
    '--config': 'read the command, the stores and further settings from this YAML file',
  },
  'How long it takes:': {
    '--try': 'run the tests, and list the endpoints with the expected time; run no case',
    '--quick': 'run only the cases that most often find a bug, races first',
    '--for': 'run as many cases as fit into this time, such as 5m; goes on from earlier runs',
    '--all-cases': 'also run the cases that are equivalent to others',
    '--jobs': 'how many workers run your tests at once (default: by the cores and the free memory)',
    '--shard': 'run one of N parts, such as 3/8, for "merge" to join',
  },
  'What to do with the result:': {
    '--baseline': baselineHelp,
    '--update-baseline': updateBaselineHelp,
    '--fail-on': 'wrong data and errors fail the run; "wrong-data" asks for less, and "warning" adds the notes',
    '--out': 'write the result, the reports and the logs to this directory (default: results/<run>)',
    '--report': 'write these beside JSON: html, junit, markdown, csv, sarif, with commas between (html)',
    '--verbose': 'print all findings in full, and the tables of cases',
    '--json': 'print the result as JSON; all other output goes to standard error',
  },
};

/** `test` takes the flags of `run` that apply to cases. A printed command may have any other, so those are only hidden. */
export function addTestFlags(test: Command, run: Command): void {
  test.optionsGroup('What to test:');
  test.option(
    '--with <stores>',
    "postgres, mysql, redis or mongodb, with commas between; postgres=IMAGE runs one in Docker (default: by the project's files)",
  );
  test.option(
    '--entry <function>',
    'also test this function where your tests call it, as in shop.orders.place; may be repeated',
    repeated,
  );
  const others = new Map(run.options.map((option) => [option.long, Object.create(option) as Option]));
  others.delete('--target');
  for (const [heading, descriptions] of Object.entries(flagsOfTest)) {
    for (const [flag, description] of Object.entries(descriptions)) {
      test.addOption(Object.assign(others.get(flag)!, { description }).helpGroup(heading));
      others.delete(flag);
    }
  }
  for (const option of others.values()) test.addOption(option.hideHelp());
  test.optionsGroup('Options:');
}

/** What `explore` takes of them, beside its own. */
export function addExploreFlags(explore: Command): void {
  explore
    .option('--config <file>', 'read the system, plugins and settings from YAML or JSON')
    .option('--for <time>', 'how long to search: 10m, 90s; a bare number is seconds (10m, unless --runs is given)')
    .option('--runs <number>', 'end after so many runs')
    .option('--target <name or file>', 'the system to test: qflow (the default), a preset such as etcd, or a module')
    .option('--env <name>', 'where it runs (default: simulation for Qflow, otherwise as for "run")')
    .option('--sidecar-image <image>', 'a ready image for the containers that inject faults in Docker and Kubernetes')
    .option(
      '--strategy <name>',
      'on a real system: random (the default), or bandit, which prefers faults that show something new',
    )
    .option('--corpus <file>', 'begin with what earlier searches learnt, and keep it in this file')
    .option('--no-corpus', 'begin with nothing, and keep nothing')
    .option('--seed <number>', 'decides every random choice of the search (default: random)')
    .option('--jobs <number>', 'how many simulated runs go on at once (default: one a core)')
    .option('--shrink-within <time>', 'how long to shrink each distinct failure (60s; 5m on a real system)')
    .option('--no-shrink', 'do not look for smaller runs')
    .option('--blast-radius <share>', 'the largest share of nodes with a fault at once, from 0 to 1')
    .option('--dry-run', 'on a real system: print the workloads, checks and faults; start nothing')
    .option('--recover', 'first undo what earlier runs left on this machine, instead of refusing to start')
    .option('--strict', 'exit with 3 if any run is inconclusive')
    .option('--out <directory>', 'write results and failing runs to this directory (default: results/<run>)');
  addScenarioFlags(explore);
  addShardFlags(explore);
}

function addScenarioFlags(command: Command): void {
  command.option('--stop-on-failure', 'end a search or a range of seeds at the first run that fails');
  command.option('--faults <names>', 'on a real system: generate only these faults, such as crash,pause');
  command.option('--skip-faults <names>', 'on a real system: generate none of these faults');
}

function addShardFlags(command: Command): void {
  command.option('--shard <I/N>', 'run one of N parts, such as 3/8, for "merge" to join; index/8 in an Indexed Job');
  command.option('--print-shard', 'also write the shard to standard output, so that "merge" can read it from a log');
}

/** A switch with a value, or the value that is none. */
export type SwitchValue = { readonly argument: string } | { readonly flag: string; readonly bad: string };

/** `--safety-checks=false` as the plain flag that it means; other arguments as they are. */
export function plainSwitch(argument: string): SwitchValue {
  const found = switches.find(([name]) => argument.startsWith(`--${name}=`));
  if (found === undefined) return { argument };

  const [name] = found;
  const value = argument.slice(`--${name}=`.length);
  if (value === 'true') return { argument: `--${name}` };
  if (value === 'false') return { argument: `--no-${name}` };
  return { flag: `--${name}`, bad: value };
}
