import { checkRequests, either, readBy, requestsSchema } from '@qflow/systems';
import * as z from 'zod';

const oneOrMore = <Output>(one: z.ZodType<Output, string>) =>
  either(
    Array.isArray,
    z.array(one).min(1, 'must not be empty'),
    one.transform((value) => [value]),
  );

const path = z.string('must be the path of a file, such as compose.yaml').min(1);
const name = z.string('must be a name').regex(/^\w[\w.-]*$/, 'must be a name as Compose has them');

const entryWanted = 'must be a service and the port inside its container, such as web:3000';
const entry = readBy((text) => {
  const [, service, port] = /^([\w.-]+):([1-9]\d{0,4})$/.exec(text) ?? [];
  if (service === undefined || Number(port) > 65_535) throw new Error(entryWanted);
  return { service, port: Number(port) };
}, entryWanted);

const longForm = z
  .strictObject(
    {
      file: oneOrMore(path).optional(),
      profiles: oneOrMore(name).optional(),
      envFile: oneOrMore(path).optional(),
      /** One-shot services that no other waits for. Absent: told by their names. */
      jobs: z.array(name).optional(),
      /** A project that runs already. */
      project: name.optional(),
    },
    'must be a Compose file, a list of them, { file: FILE } or { project: NAME }',
  )
  .refine(({ file, project }) => file !== undefined || project !== undefined, 'needs "file" or "project"')
  .refine(
    ({ project, ...rest }) => project === undefined || Object.keys(rest).length === 0,
    '"project" attaches to a running project, and takes no other key',
  );

export type ComposeSource = z.output<typeof longForm>;

const roles = ['application', 'dependency', 'worker', 'tool'] as const;

const service = z.strictObject({
  role: z
    .enum(roles, `must be one of ${roles.join(', ')}`)
    .optional()
    .describe('Overrides the role that the run finds.'),
  allowsExits: z.boolean().optional().describe('It may exit, and its restart policy starts it again.'),
});

export const composeSchema = z
  .strictObject({
    ...requestsSchema.shape,
    compose: either(
      (said) => typeof said === 'string' || Array.isArray(said),
      oneOrMore(path).transform((file): ComposeSource => ({ file })),
      longForm,
    ),
    entry: oneOrMore(entry),
    services: z.record(name, service, 'must be like { web: { role: application } }').optional(),
    /** The jobs change only volumes, and a deployment that passed may serve the next experiment. */
    reuse: z.boolean('must be true or false').optional(),
  })
  .superRefine(checkRequests)
  .superRefine(({ outside, compose }, context) => {
    if (outside === undefined || context.issues.length > 0) return;
    const refuse = (message: string, ...path: string[]) =>
      context.addIssue({ code: 'custom', path: ['outside', ...path], message });
    const answered = outside.find(({ refuses }) => !refuses);
    if (compose.project !== undefined)
      refuse('this project runs already, so the run cannot close its networks; name its Compose file instead');
    else if (answered !== undefined)
      refuse('can only be "refuse" with Compose; add a mock service with this host as its network alias', answered.key);
  })
  .refine(({ reuse, compose }) => reuse !== true || compose.project === undefined, {
    path: ['reuse'],
    error: 'this project runs already, so the run deploys nothing; remove it',
  });

export type ComposeDescription = z.output<typeof composeSchema>;
