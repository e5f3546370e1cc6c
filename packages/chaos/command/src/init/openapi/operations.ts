import { marked } from '../proposal.ts';
import { fieldLike, naming, recordOf, valueFieldOf } from './fields.ts';
import { type Id, idsOf } from './identity.ts';
import { type Filling, type Request, requestOf } from './request.ts';
import type { Resource } from './resources.ts';
import { parameterPattern, type Route, shapeOf } from './routes.ts';
import { hasCodedExample, scalarFor, uniqueTextFor } from './scalars.ts';
import { bare, type FieldPath, isScalar, propertiesOf, type Schema, schemaOf, unwrapped } from './schema.ts';
import { fieldOf, inUrl } from './text.ts';

const MOST_PARENTS = 32;

/** The operations of some resources, with a step of the set-up for each item that they refer to. */
export class Operations {
  readonly setup: unknown[] = [];
  readonly operations: Record<string, unknown> = {};
  /** Counts the values that the user has to supply. */
  gaps = 0;
  readonly #all: readonly Resource[];
  readonly #query: string;
  /** Undefined while the parent's own request is being made, which ends a circle. */
  readonly #parents = new Map<Resource, readonly Id[] | undefined>();

  /** @param query credentials that each request carries in its URL */
  constructor(all: readonly Resource[], query = '') {
    this.#all = all;
    this.#query = query;
  }

  add(resource: Resource): this {
    const { name, noun, create, read, update, remove, item } = resource;
    const ids = idsOf(resource, name, false);
    const later = ids.map((id) => id.later);
    const byLocation = create.hasLocation && ids.some(({ isGuess }) => isGuess);
    const toItem = (route: Route, filling: Filling): Request => {
      const request = this.#request(route, resource, filling);
      const isLinked = byLocation && route.shape === item;
      return isLinked ? { ...request, line: request.line.replace(/ [^\s?]+/, ` {${name}.location}`) } : request;
    };
    const write = this.#create(resource, ids);
    const reading = toItem(read!, { ids: ids.map((id) => id.chosen ?? id.later) });
    const isList = read!.shape !== item;
    const hasValue = write.line.includes('{value}');
    if (!hasValue) this.gaps++;
    this.operations[name] = {
      write: marked(write.line, ...write.notes, !hasValue && 'put {value} into a field that the read shows'),
      read: marked(
        reading.line,
        ...reading.notes,
        ...(isList ? ['this list must show every item; filter it by {value} if it has pages'] : []),
        ...(isList || byLocation ? [] : guessesIn(ids)),
      ),
      headers: { ...reading.headers, ...write.headers },
    };

    // An update that renames its item would make it look lost.
    const isByName = ids.some(({ field }) => !/(id|pk|number|index)$/i.test(field));
    const isFixed = (field: string) => ids.some((id) => id.field === field) || (isByName && naming.test(field));
    const changed = update && valueFieldOf(update, resource, isFixed);
    if (update && changed) {
      const { record, path } = recordOf(update, noun);
      const returned = unwrapped(create.response, noun);
      const kept = propertiesOf(record)
        .filter(([field, one]) => isFixed(field) && !one.readOnly)
        .filter(([field]) => record.required.includes(field) || update.method !== 'PATCH')
        .flatMap(([field]) => {
          const stored = field in returned.record.properties ? fieldOf(name, [...returned.path, field]) : undefined;
          const id = ids.find((one) => one.field === field && !one.isGuess);
          const value = id?.later ?? (record.required.includes(field) ? stored : undefined);
          return value === undefined ? [] : [[[...path, field], value] as const];
        });
      this.operations[`update-${name}`] = operationOf(toItem(update, { ids: later, fields: [changed, ...kept] }));
    }
    if (remove) this.operations[`delete-${name}`] = operationOf(toItem(remove, { ids: later }));
    return this;
  }

  #create(resource: Resource, ids: readonly Id[]): Request {
    const value = valueFieldOf(resource.create, resource);
    const chosen = ids.flatMap(({ sentAt, chosen }) => (sentAt ? [[sentAt, chosen] as const] : []));
    const fields = [...chosen, ...(value ? [value] : [])];
    return this.#request(resource.create, resource, { ids: ids.map((id) => id.chosen), fields });
  }

  /** `filling` has only the ids of the item itself. */
  #request(route: Route, resource: Resource, filling: Filling): Request {
    const notes: string[] = [];
    const ids = [...route.path.matchAll(/\{[^{}]*\}(\/\{[^{}]*\})*/g)].flatMap(({ 0: run, index }) => {
      const shape = shapeOf(route.path.slice(0, index + run.length));
      if (shape === route.shape) return filling.ids;
      const names = [...run.matchAll(parameterPattern)].map(([, name]) => name!);
      const parent =
        this.#all.find(({ item }) => item === shape) ?? (names.length === 1 ? this.#named(names[0]!) : undefined);
      const ofParent = parent && this.#parent(parent);
      if (ofParent?.length === names.length) return ofParent.map(({ later }) => later);
      notes.push(`give an existing ${names.join(' and ')} in the path`);
      return names.map((name) => scalarFor(name, schemaOf(route.parameters.find((one) => one.name === name)?.schema)));
    });
    const valueFor = (path: FieldPath, schema: Schema): unknown => {
      const name = path.at(-1) ?? '';
      const reference = path.length > 0 ? this.#reference(name, schema, resource) : undefined;
      if (reference !== undefined) return reference;
      if (/(_id|[a-z]I[dD])s?$/.test(name)) notes.push(`give an existing ${name}`);
      if (name === 'id' && schema.type === 'integer') notes.push('each item needs an id of its own');
      if (!naming.test(name) || route.method === 'GET') return undefined;
      if (schema.type === 'string' && hasCodedExample(schema)) notes.push(`check that items may share their ${name}`);
      return uniqueTextFor(name, schema);
    };
    const request = requestOf(route, { ...filling, ids, valueFor });
    notes.push(...request.notes);
    this.gaps += notes.length;
    if (route.body?.schema.type === '') notes.push('check the body, which the document does not describe');
    const withQuery = (start: string): string => `${start}${start.includes('?') ? '&' : '?'}${this.#query}`;
    return { ...request, notes, line: this.#query ? request.line.replace(/^\S+ \S+/, withQuery) : request.line };
  }

  #named(field: string): Resource | undefined {
    return this.#all.find(({ noun }) => bare(noun) === bare(field).replace(/(uuid|id|pk|slug)?s?$/, ''));
  }

  /** The value of a field that refers to another resource: by its id, or by a copy of its record. */
  #reference(field: string, schema: Schema, own: Resource): unknown {
    const keysOf = ({ properties }: Schema): string => Object.keys(properties).join();
    const isId = /(id|pk)s?$/i.test(field) || schema.type === 'integer' || schema.format === 'uuid';
    const copies = this.#all.filter(
      ({ create }) => 'id' in schema.properties && keysOf(create.response) === keysOf(schema),
    );
    const parent = isScalar(schema)
      ? isId && this.#named(field)
      : (copies.find(({ noun }) => bare(noun).includes(bare(field))) ?? copies[0]);
    if (!parent || parent.noun === own.noun || this.#parent(parent) === undefined) return undefined;
    const { record, path } = unwrapped(parent.create.response, parent.noun);
    const from = (inner: FieldPath) => fieldOf(`parent-${parent.name}`, [...path, ...inner]);
    if (isScalar(schema)) return from(fieldLike('pk', '', record, parent.noun) ?? ['id']);
    const copied = propertiesOf(schema).filter(
      ([name, one]) => name === 'id' || (isScalar(one) && schema.required.includes(name)),
    );
    return Object.fromEntries(copied.map(([name]) => [name, from([name])]));
  }

  #parent(resource: Resource): readonly Id[] | undefined {
    if (this.#parents.has(resource) || this.#parents.size >= MOST_PARENTS) return this.#parents.get(resource);
    this.#parents.set(resource, undefined);
    const as = `parent-${resource.name}`;
    const ids = idsOf(resource, as, true);
    const { line, headers, notes } = this.#create(resource, ids);
    this.setup.push(marked({ send: line, as, headers }, ...notes, ...guessesIn(ids)));
    this.#parents.set(resource, ids);
    return ids;
  }
}

const guessesIn = (ids: readonly Id[]): readonly string[] =>
  ids.flatMap(({ isGuess, later }) => (isGuess ? `check that ${inUrl(later)} names the item` : []));

const operationOf = ({ line, headers, notes }: Request): unknown =>
  marked(Object.keys(headers).length === 0 ? line : { write: line, headers }, ...notes);
