import * as z from 'zod';
import { placeholders, tellsWhereToListen, unknownIn } from './placeholders.ts';
import { checkRequests, requestsSchema } from './requests.ts';
import { either, readBy } from './schema-parts.ts';
import { wordsOf } from './words.ts';

const template = readBy((text) => {
  const [unknown] = unknownIn(text);
  if (unknown === undefined) return text;
  throw new SyntaxError(`${unknown} stands for nothing; known are ${Object.keys(placeholders).join(' ')}`);
});

/** A line, which no shell reads, or its words. */
const command = either(
  Array.isArray,
  z.array(template).min(1),
  template.pipe(readBy(wordsOf)).refine((words) => words.length > 0, 'must name a program'),
);

/** In YAML, `PORT: {port}` is a map that has nothing under `port`: what its writer meant is plain. */
const variable: z.ZodType<string, string | number | boolean> = z.preprocess((said) => {
  if (typeof said === 'number' || typeof said === 'boolean') return String(said);
  const [only, ...others] = typeof said === 'object' && said !== null ? Object.entries(said) : [];
  return only?.[1] === null && others.length === 0 ? `{${only[0]}}` : said;
}, template);

const portWanted = 'must be the number of a port';

const runningNode = z.strictObject({
  url: z.url({ protocol: /^https?$/, error: 'must be an address such as http://10.0.0.1:8080' }),
  /** Whom to harm: the number of a process, or a file that it stands in. */
  pid: z.union([z.int().positive(), z.string().min(1)], 'must be the number of a process, or a file that it stands in'),
  /** How it is started again once it was killed. Absent: it is never ended. */
  start: command.optional(),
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
    start: command.optional(),
    /** The one that it always takes. Absent: a free one, which `start` or `env` tell it. */
    port: z.int(portWanted).min(1, portWanted).max(65_535, portWanted).optional(),
    /** The same nodes with another build. */
    upgrade: command.optional(),
    /** Whether the first build reads what the next one wrote. */
    downgrade: z.boolean('must be true or false: whether nodes may go back to "start" after "upgrade"').optional(),
    /** Where they are started. */
    directory: z.string().min(1).optional(),
    env: z.record(z.string().min(1), variable, "must be names with values, as in { PORT: '{port}' }").default({}),

    /** Nodes that the run starts listen on ::1. */
    ipv6: z.boolean('must be true or false').optional(),
    labels: z.record(z.string(), z.string()).default({}),
  })
  .superRefine(checkRequests)
  .superRefine(({ nodes, start, upgrade, downgrade, env, port, ipv6 }, context) => {
    const refuse = (path: string, message: string): void => context.addIssue({ code: 'custom', path: [path], message });
    if (downgrade !== undefined && upgrade === undefined)
      refuse('downgrade', 'says whether nodes change back after "upgrade", which is not there');
    if (Array.isArray(nodes)) {
      if (start !== undefined) refuse('start', 'these nodes run already; say it at each node, where it may be killed');
      if (ipv6 !== undefined) refuse('ipv6', 'these nodes run already; write their "url" as http://[::1]:8080');
      if (upgrade !== undefined)
        refuse('upgrade', 'these nodes run already, and only those that a run starts are upgraded');
      return;
    }
    if (start === undefined) return refuse('nodes', 'how are they started? Add "start: COMMAND"');
    const said = [...start, ...Object.values(env)];
    if (port === undefined && !said.some(tellsWhereToListen)) {
      refuse(
        'start',
        'must tell each node where to listen: put {port} or {address} in it, or in "env"; or say which port it always takes, as in "port: 8080"',
      );
    }
  });

export type WrittenSystem = z.output<typeof writtenSystemSchema>;
