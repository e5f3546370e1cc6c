import { bounded, unique, withoutIds } from '../wire/shape.ts';
import { type Description, housekeeping } from '../wire/tapped-connection.ts';
import { type Document, documentIn, isDocument, listIn, textIn } from './bson.ts';
import { nameOf } from './messages.ts';

const DEEPEST = 16;
const chores =
  /^(ping|hello|isMaster|sasl\w+|authenticate|logout|buildInfo|\w+Sessions?|killCursors|get(?!More)\w+|\w+Status|hostInfo|whatsmyuri|replSet\w+|_\w+)$/i;
const inquiries = /^(list\w+|\w+Stats|\w+Info|explain|dataSize|dbHash|validate|currentOp)$/i;

/** Sorted, since the maps of some languages have no order. */
const listed = (names: readonly string[], separator = ', '): string => unique(names.toSorted()).join(separator);
const words = (...parts: readonly unknown[]): string => parts.filter(Boolean).join(' ');
const pathsIn = (fields: unknown): string => listed(Object.keys(documentIn(fields)).map(withoutIds));

function conditionsIn(filter: unknown, depth = 0): string {
  const conditions = Object.entries(depth < DEEPEST ? documentIn(filter) : {}).map(([path, value]) => {
    if (/^\$(and|n?or)$/.test(path)) {
      const branches = listIn(value).map((one) => conditionsIn(one, depth + 1));
      return `(${listed(branches, ` ${path.slice(1)} `)})`;
    }
    const operators = Object.keys(documentIn(value)).filter((key) => key.startsWith('$'));
    return `${withoutIds(path)} ${listed(operators, ' ') || '='} ?`;
  });
  return listed(conditions, ' and ');
}

const where = (filter: unknown): string => conditionsIn(filter).replace(/^(?=.)/, 'where ');

/** The operators of an update or of its pipeline. A replacement has none. */
function editsIn(update: unknown): string {
  const operators = [update].flat().flatMap((stage) => Object.entries(documentIn(stage)));
  return listed(
    operators.flatMap(([name, fields]) => (name.startsWith('$') ? words(name, pathsIn(fields)) : [])),
    ' ',
  );
}

/** One read or write. A command may have several. */
interface Operation {
  readonly verb: string;
  readonly collection: string;
  readonly details?: string;
  readonly isRead?: true;
  readonly alsoReads?: readonly string[];
}

const update = (collection: string, filter: unknown, edits: unknown, upserts: unknown): Operation => ({
  verb: upserts ? 'update or insert' : 'update',
  collection,
  details: words(editsIn(edits), where(filter)),
});
const removal = (collection: string, filter: unknown): Operation => ({
  verb: 'delete',
  collection,
  details: where(filter),
});

const withoutDatabase = (namespace: unknown): string => textIn(namespace).replace(/^[^.]*\./, '');
const collectionIn = (target: unknown): string => textIn(isDocument(target) ? target.coll : target);

function joinedBy(pipeline: unknown, depth = 0): readonly string[] {
  return listIn(depth < DEEPEST ? pipeline : []).flatMap((stage) => {
    const { $lookup, $graphLookup, $unionWith, $facet } = documentIn(stage);
    const join = documentIn($lookup ?? $graphLookup ?? $unionWith);
    const inner = [join.pipeline, ...Object.values(documentIn($facet))];
    return [collectionIn(join.from ?? $unionWith), ...inner.flatMap((one) => joinedBy(one, depth + 1))];
  });
}

function aggregation(collection: string, pipeline: unknown): readonly Operation[] {
  const stages = listIn(pipeline).map(documentIn);
  if (stages[0]?.$changeStream) return [{ verb: 'watch', collection, isRead: true }];
  const filter = stages[0]?.$match;
  const details = words(...stages.slice(filter ? 1 : 0, 100).map(nameOf), where(filter));
  const { $out, $merge } = stages.at(-1) ?? {};
  const target = collectionIn($out ?? documentIn($merge).into ?? $merge);
  return [
    { verb: 'aggregate', collection, details, isRead: true, alsoReads: joinedBy(pipeline) },
    ...(target ? [{ verb: 'write', collection: target }] : []),
  ];
}

function bulkOperation(one: Document, namespaces: unknown): Operation {
  const place = one[nameOf(one)];
  const collection = withoutDatabase(documentIn(typeof place === 'number' && listIn(namespaces)[place]).ns);
  if ('update' in one) return update(collection, one.filter, one.updateMods, one.upsert);
  return 'delete' in one ? removal(collection, one.filter) : { verb: 'insert', collection };
}

function operationsOf(command: Document, isTailing: boolean): readonly Operation[] {
  const verb = nameOf(command);
  const collection = textIn(command[verb]);
  const each = (list: unknown) => listIn(list).map(documentIn);
  switch (verb.toLowerCase()) {
    case 'find':
    case 'count':
    case 'distinct':
      if (command.tailable) return [{ verb: 'watch', collection, isRead: true }];
      return [{ verb, collection, details: where(command.filter ?? command.query), isRead: true }];
    case 'getmore':
      return [
        {
          verb: isTailing ? 'watch' : verb,
          collection: textIn(command.collection).replace(/^\$cmd.*/, ''),
          isRead: true,
        },
      ];
    case 'aggregate':
      return aggregation(collection, command.pipeline);
    case 'update':
      return each(command.updates).map(({ q, u, upsert }) => update(collection, q, u, upsert));
    case 'delete':
      return each(command.deletes).map(({ q }) => removal(collection, q));
    case 'findandmodify': {
      const { remove, query, upsert } = command;
      const change = remove ? removal(collection, query) : update(collection, query, command.update, upsert);
      return [{ ...change, verb: `find and ${change.verb}` }];
    }
    case 'bulkwrite':
      return each(command.ops).map((one) => bulkOperation(one, command.nsInfo));
    case 'createindexes':
      return each(command.indexes).map(({ key }) => ({
        verb: 'create index on',
        collection,
        details: `(${pathsIn(key)})`,
      }));
    case 'renamecollection':
      return [collection, command.to].map((one) => ({ verb, collection: withoutDatabase(one) }));
    default:
      // The first value of an unknown command may be anything, such as the name of a user.
      return [
        {
          verb,
          collection: /^(insert|create|drop|collMod|collStats|mapReduce|\w+Indexes)$/.test(verb) ? collection : '',
          ...(inquiries.test(verb) && { isRead: true }),
        },
      ];
  }
}

export interface Described {
  readonly description: Description;
  /** The names of its writes in the shape of a commit. */
  readonly changes: readonly string[];
}

/** @param isTailing it continues a change stream or a tailable cursor */
export function describeCommand(command: Document, isTailing = false): Described {
  const name = bounded(nameOf(command));
  const plain = (shape: string, kind: Description['kind']): Described => ({
    description: { ...housekeeping('mongodb', shape), kind },
    changes: [],
  });
  if (name === 'commitTransaction') return plain('commit', 'commit');
  if (name === 'abortTransaction') return plain('abort', 'rollback');
  if (chores.test(name)) return plain(name, 'housekeeping');
  const operations = operationsOf(command, isTailing);
  const writes = operations.filter(({ isRead }) => !isRead);
  const shapes = operations.map(({ verb, collection, details }) => words(verb, collection, details));
  return {
    description: {
      protocol: 'mongodb',
      shape: bounded(listed(shapes, '; ')) || name,
      kind: writes.length > 0 ? 'write' : 'read',
      touches: unique(
        operations.flatMap(({ collection, alsoReads = [] }) => [collection, ...alsoReads]).filter(Boolean),
      ),
      writes: unique(writes.map(({ collection }) => collection).filter(Boolean)),
      isBlocking: operations[0]?.verb === 'watch',
    },
    changes: unique(writes.map(({ verb, collection }) => words(verb, collection))),
  };
}
