import * as z from 'zod';
import { termsSchema } from '../terms.ts';
import { placeholders, tellsWhereToListen, unknownIn } from './placeholders.ts';
import { holesOf, requestTemplate } from './request-template.ts';
import { tlsSchema } from './tls.ts';
import { wordsOf } from './words.ts';

/** Text that `read` makes something of; what it throws is told at the place of the text. */
const readBy = <Value>(read: (text: string) => Value, wanted = 'must be text') =>
  z.string(wanted).transform((text, context) => {
    try {
      return read(text);
    } catch (thrown) {
      context.addIssue({ code: 'custom', message: (thrown as Error).message });
      return z.NEVER;
    }
  });

/** The schema that fits the kind of what was said, so that its words are told and not those of all others. */
function either<One, Other, InOne, InOther>(
  isOne: (said: unknown) => boolean,
  one: z.ZodType<One, InOne>,
  other: z.ZodType<Other, InOther>,
): z.ZodType<One | Other, InOne | InOther> {
  const forEditors = {
    get anyOf() {
      return z.toJSONSchema(z.union([one, other]), { target: 'draft-7', io: 'input', unrepresentable: 'any' }).anyOf;
    },
  };
  const read = z
    .unknown()
    .meta(forEditors)
    .transform((said, context): One | Other => {
      const found = (isOne(said) ? one : other).safeParse(said);
      if (found.success) return found.data;
      context.issues.push(...found.error.issues.map((issue) => ({ ...issue, input: said }) as never));
      return z.NEVER;
    });
  return read as z.ZodType<One | Other> as z.ZodType<One | Other, InOne | InOther>;
}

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

/** A request that has these placeholders. */
const asking = (example: string, ...needed: readonly string[]) =>
  readBy((text) => {
    const request = requestTemplate(text, example);
    const missing = needed.find((name) => !holesOf(request).includes(name));
    if (missing !== undefined) throw new SyntaxError(`must have {${missing}} in it, as in "${example}"`);
    const unknown = holesOf(request).find((name) => !needed.includes(name));
    if (unknown === undefined) return request;
    const known = needed.map((name) => `{${name}}`).join(' ') || 'no placeholders';
    throw new SyntaxError(`{${unknown}} stands for nothing here; this request takes ${known}`);
  }, `must be a request such as "${example}"`);

const headerName = z.string().regex(/^[\w!#$%&'*+.^`|~-]+$/);
const headerValue = z.string().regex(/^[\t -~\x80-\xff]*$/, 'must be one line of Latin-1 text');

const atOnce = 'must be how many nodes may be lost at once';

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
    name: z
      .string()
      .regex(/^[\w.-]+$/, 'must be one word')
      .default('own-system'),
    version: z.coerce.string().default('unknown'),
    /** How many are started, or those that run already. */
    nodes: either(
      Array.isArray,
      z.array(runningNode).min(1).max(64),
      z
        .int('must be how many nodes to start, or a list of those that run already, each with its url and pid')
        .min(1)
        .max(64),
    ),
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

    read: asking('GET /{key}', 'key'),
    write: asking('PUT /{key} {value}', 'key', 'value'),
    cas: asking('POST /{key}?from={expected} {value}', 'key', 'value', 'expected').optional(),
    /** What stands in the answer to a read where there is nothing, beside 404. */
    nothing: z.string().min(1).optional(),
    /** Part of the response to a cas where another value is there, beside 409 and 412. */
    mismatch: z.string().min(1).optional(),
    /** For HTTPS. With it, nodes that the run starts are reached over HTTPS. */
    tls: tlsSchema.optional(),
    /** Nodes that the run starts listen on ::1. */
    ipv6: z.boolean('must be true or false').optional(),
    headers: z
      .record(headerName, headerValue, 'must be names with values, as in { authorization: Bearer test }')
      .default({}),
    /** Answered by a node that is ready. Absent: by any answer at all. */
    ready: asking('GET /health').optional(),
    /** Answered with the name or an address of the node that leads, or by that node alone. */
    leader: asking('GET /leader').optional(),

    /** How many faulty nodes it promises to survive. Absent: fewer than half. */
    tolerates: z.int(atOnce).min(0, atOnce).optional(),
    ...termsSchema.shape,
    labels: z.record(z.string(), z.string()).default({}),
  })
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
