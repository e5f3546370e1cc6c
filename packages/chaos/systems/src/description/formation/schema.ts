import * as z from 'zod';
import { commandSchema, commandsSchema } from '../../http/command-schema.ts';

const peerWanted = "must be how one peer is written, as in '{id}@{address:raft}' or '--join {address}'";

/** The keys that say how the nodes of a cluster are set up, and how they find each other. */
export const formationKeys = {
  peer: z.string(peerWanted).min(1, peerWanted).optional(),
  /** Prints the id of a node in its last line. */
  id: commandSchema.optional(),
  /** Runs once for the whole cluster, before the first start. */
  prepare: commandsSchema.optional(),
  /** Runs for each new disk: before the first start of a node, and after a wipe. */
  initialize: commandsSchema.optional(),
  /** Gives the copy of a node's data in `{data}` new keys, so that it runs as a stranger. */
  newIdentity: commandsSchema.optional(),
  /** Words that follow `start` on some occasions. */
  extraArguments: z
    .strictObject({
      bootstrap: commandSchema.optional(),
      join: commandSchema.optional(),
      newDisk: commandSchema.optional(),
      restart: commandSchema.optional(),
      afterOutage: commandSchema.optional(),
    })
    .optional(),
};

export type FormationKeys = z.output<z.ZodObject<typeof formationKeys>>;

export const formationKeysIn = (description: FormationKeys): readonly (keyof FormationKeys)[] =>
  (Object.keys(formationKeys) as (keyof FormationKeys)[]).filter((key) => description[key] !== undefined);

/** The texts of these keys in which placeholders count, each with the path of its key. */
export function formationTexts({ peer, id, prepare, initialize, newIdentity, extraArguments = {} }: FormationKeys) {
  const ofOccasions = Object.entries(extraArguments).map(([name, words]) => [`extraArguments.${name}`, words] as const);
  return [...Object.entries({ peer, id, prepare, initialize, newIdentity }), ...ofOccasions].flatMap(
    ([key, written]) => (written === undefined ? [] : { path: key.split('.'), text: [written].flat(2).join(' ') }),
  );
}

/** The placeholders that these keys add. */
export const formationPlaceholders = ({ peer, id, prepare }: FormationKeys): readonly string[] => [
  ...(peer === undefined ? [] : ['{peer-args}', '{first-node}']),
  ...(id === undefined ? [] : ['{id}']),
  ...(prepare === undefined ? [] : ['{cluster}']),
];
