import * as z from 'zod';
import { commandSchema, commandsSchema, processKeys } from '../http/command-schema.ts';
import { refusesOutsideCalls } from '../http/refusal.ts';
import { checkRequests, requestsSchema } from '../http/requests.ts';
import { either } from '../http/schema-parts.ts';
import { testsSchema } from '../http/traffic.ts';
import { formationKeys, formationKeysIn } from './formation/schema.ts';
import { keepsData } from './services/external.ts';
import { mistakeInProcesses } from './services/mistakes.ts';
import { servicesSchema } from './services/schema.ts';

const runningNode = z.strictObject({
  url: z.url({ protocol: /^https?$/, error: 'must be an address such as http://10.0.0.1:8080' }),
  /** Whom to harm: the number of a process, or a file that it stands in. */
  pid: z.union([z.int().positive(), z.string().min(1)], 'must be the number of a process, or a file that it stands in'),
  /** How it is started again once it was killed. Absent: it is never ended. */
  start: commandSchema.optional(),
});

/** The `target:` part of a configuration file: a system that is asked over HTTP. */
export const writtenSystemSchema = z
  .strictObject({
    ...requestsSchema.shape,
    /** How many are started, or those that run already. */
    nodes: either(
      Array.isArray,
      z.array(runningNode).min(1).max(64),
      z
        .int('must be how many nodes to start, or a list of those that run already, each with its url and pid')
        .min(1)
        .max(64),
    ).default(1),
    start: commandSchema.optional(),
    ...processKeys,
    ...formationKeys,
    /** A node may come back with an empty disk, so built-in experiments wipe nodes. */
    mayLoseDisk: z.boolean('must be true or false').optional(),
    /** A node may come back from an old copy of its disk. */
    mayRestoreBackup: z.boolean('must be true or false').optional(),
    /** Run in turn, once in each deployment, after the dependencies are ready. */
    before: commandsSchema.optional(),
    /** `before` changes only `{data}` and the presets, and a deployment that passed may serve the next experiment. */
    reuse: z.boolean('must be true or false').optional(),
    services: servicesSchema.optional(),
    /** In place of `start`. */
    tests: testsSchema.optional(),
    /** The same nodes with another build. */
    upgrade: commandSchema.optional(),
    /** Whether the first build reads what the next one wrote. */
    downgrade: z.boolean('must be true or false: whether nodes may go back to "start" after "upgrade"').optional(),

    /** Nodes that the run starts listen on ::1. */
    ipv6: z.boolean('must be true or false').optional(),
    labels: z.record(z.string(), z.string()).default({}),
  })
  .superRefine(checkRequests)
  .superRefine((description, context) => {
    const { nodes, start, upgrade, downgrade, ipv6 } = description;
    const refuse = (path: string, message: string): void => context.addIssue({ code: 'custom', path: [path], message });
    const ofStarted = ['services', 'before', 'files', 'stopSignal', 'outside', 'commands'] as const;
    for (const key of [...ofStarted.filter((one) => description[one] !== undefined), ...formationKeysIn(description)]) {
      if (Array.isArray(nodes))
        return refuse(key, 'needs a server that the run starts; replace the list of "nodes" by "start"');
      if (upgrade !== undefined) return refuse('upgrade', `cannot be combined with "${key}"; remove one of them`);
    }
    if (description.reuse === true && Array.isArray(nodes))
      return refuse('reuse', 'these nodes run already, so the run deploys nothing; remove it');
    const count = Array.isArray(nodes) ? nodes.length : nodes;
    if ((description.tolerates ?? 0) > count) {
      return refuse('tolerates', `is more than the ${count} of "nodes"; it says how many of them may be lost at once`);
    }
    // A key that failed to parse has no value to look into.
    const mistake = context.issues.length === 0 ? mistakeInProcesses(description) : undefined;
    if (mistake !== undefined) return context.addIssue({ code: 'custom', ...mistake });
    if (description.traffic !== undefined && context.issues.length === 0) {
      const [store] =
        Object.entries(description.services ?? {}).find(([, one]) => 'url' in one && keepsData(one.url)) ?? [];
      if (store !== undefined)
        return refuse(
          'traffic',
          `overwrites stored data, and the run has not created ${store}; replace its "url" by a preset, such as postgres`,
        );
      if (upgrade !== undefined) return refuse('upgrade', 'cannot be combined with "traffic"; remove one of them');
    }
    const isStarted = !Array.isArray(nodes) && context.issues.length === 0;
    if (upgrade !== undefined && isStarted && refusesOutsideCalls(description, false))
      return refuse(
        'upgrade',
        'with this key nothing refuses the outside calls of an application; remove it, or consent to many real calls with "allowOutsideCalls: true"',
      );
    if (downgrade !== undefined && upgrade === undefined)
      refuse('downgrade', 'says whether nodes change back after "upgrade", which is not there');
    if (Array.isArray(nodes)) {
      if (start !== undefined) refuse('start', 'these nodes run already; say it at each node, where it may be killed');
      for (const key of ['mayLoseDisk', 'mayRestoreBackup'] as const)
        if (description[key]) refuse(key, 'these nodes run already, and their disks are never wiped');
      if (ipv6 !== undefined) refuse('ipv6', 'these nodes run already; write their "url" as http://[::1]:8080');
      if (upgrade !== undefined)
        refuse('upgrade', 'these nodes run already, and only those that a run starts are upgraded');
      return;
    }
    if ((start ?? description.tests) === undefined)
      return refuse('nodes', 'how are they started? Add "start: COMMAND"');
  });

export type WrittenSystem = z.output<typeof writtenSystemSchema>;
