import type { Command } from 'commander';

export interface PlaceFlags {
  readonly config?: string;
  readonly context?: string;
  readonly namespace?: string;
}

export interface JobFlags {
  readonly image: string;
  readonly name: string;
  readonly namespace?: string;
  readonly schedule?: string;
  readonly shards?: string;
  readonly secret?: string;
}

export const namesCluster = ({ config, context, namespace }: PlaceFlags): boolean =>
  (config ?? context ?? namespace) !== undefined;

/** Adds the command `job`, and the flags that point `halt`, `resume` and `recover` at a cluster. */
export function addKubernetes(
  program: Command,
  job: (words: readonly string[], flags: JobFlags) => Promise<void>,
): void {
  for (const command of program.commands.filter((one) => ['halt', 'resume', 'recover'].includes(one.name()))) {
    command
      .option('--context <name>', 'act on this Kubernetes cluster instead of this machine')
      .option('--namespace <name>', 'with --context: only this namespace (default: all that have opted in)')
      .option('--config <file>', 'take the context and the namespace from this file');
  }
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
    .action((words: string[], flags: JobFlags) => job(words, flags));
}
