import * as z from 'zod';
import { commandSchema, processKeys } from '../../http/command-schema.ts';
import { asking } from '../../http/requests.ts';
import { either } from '../../http/schema-parts.ts';
import { presets } from '../../presets/catalogue.ts';
import { imageName, platformName } from '../../presets/image.ts';
import { termsSchema } from '../../system/terms.ts';
import { mistakeInUrl } from './external.ts';

const { startsWithin } = termsSchema.shape;
const presetNames = Object.keys(presets) as (keyof typeof presets)[];
const listed = presetNames.join(', ');
const presetName = z.enum(presetNames, `must be one of ${listed}`);

const IMAGE = 'must be the name of a Docker image, such as postgres:17';
const PLATFORM = 'must be a platform of Docker, such as linux/amd64';

const commandService = z.strictObject(
  {
    start: commandSchema,
    ...processKeys,
    /** Absent: a dependency is ready when its port is open. */
    ready: asking('GET /health').optional(),
    startsWithin,
  },
  `must be a command, ${listed}, or a map with "start", "preset" or "url"`,
);

const presetService = z.strictObject({
  preset: presetName,
  /** Only beside `tests`: the server runs in Docker, from this image. */
  image: z.string(IMAGE).regex(imageName, IMAGE).optional(),
  /** Of that image. */
  platform: z.string(PLATFORM).regex(platformName, PLATFORM).optional(),
  /** The port that its callers have built in. */
  port: processKeys.port,
  /** Configuration of the server, by its own names. */
  settings: z
    .record(
      z.string().regex(/^[A-Za-z][\w.-]*$/),
      z.union([z.string(), z.number(), z.boolean()], 'must be text, a number, true or false'),
      'must be settings of the server, as in { max_connections: 20 }',
    )
    .default({}),
  startsWithin,
});

const externalService = z
  .strictObject({
    url: z.string('must be a URL such as postgresql://postgres@127.0.0.1:5432/test'),
    /** Consent that `before` and the load write to a server beyond loopback. */
    allowRemoteWrites: z.boolean('must be true or false').default(false),
  })
  .superRefine(({ url, allowRemoteWrites }, context) => {
    const message = mistakeInUrl(url, allowRemoteWrites);
    if (message !== null) context.addIssue({ code: 'custom', path: ['url'], message });
  });

/** The texts of `files`, once they are read. */
export type Templates = Readonly<Record<string, string>>;
export type CommandService = z.output<typeof commandService> & { readonly templates?: Templates | undefined };
export type PresetService = z.output<typeof presetService>;

const has = (key: string) => (written: unknown) => typeof written === 'object' && written !== null && key in written;

const shortForm = either(
  (written) => presetName.safeParse(written).success,
  presetName.transform((preset): PresetService => ({ preset, settings: {} })),
  commandSchema
    .refine(([program]) => !program?.includes('://'), 'is a URL; write { url: … } for a service that runs already')
    .refine(
      (words) =>
        !/^(postgres(ql)?|pg|redis|valkey|mysql|mariadb|mongo(db)?|rabbitmq|kafka)([:@]\S+)?$/i.test(words.join(' ')),
      `the presets are ${listed}, in the installed version; give any other server a command or a "url"`,
    )
    .transform((start): CommandService => ({ start, env: {} })),
);

const service = either(
  (written) => typeof written === 'string' || Array.isArray(written),
  shortForm,
  either(has('url'), externalService, either(has('preset'), presetService, commandService)),
);

export type WrittenService = CommandService | PresetService | z.output<typeof externalService>;

export const servicesSchema = z
  .record(z.string(), service, 'must be names with services, as in { db: postgres, worker: node worker.js }')
  .refine((services) => Object.keys(services).length <= 16, 'must be at most 16 services');
