import { Circle, chainOf, LONGEST_CHAIN, type OperationKeys, operationsOf, parentsOf } from './operations.ts';
import {
  allHolesOf,
  fieldsIn,
  holesIn,
  holesOf,
  type RequestTemplate,
  type Step,
  sourceOf,
  unknownIn,
} from './request-template.ts';
import { type StoreOperations, storeOperationsIn } from './store-operations.ts';
import { holesOfStore, mistakesInStore } from './store-rules.ts';

interface Templates extends OperationKeys, StoreOperations {
  readonly cas?: RequestTemplate | undefined;
  readonly login?: readonly Step[] | undefined;
  readonly setup?: readonly Step[] | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly ignore?: readonly string[] | undefined;
  readonly compare?: readonly string[] | undefined;
  readonly traffic?: unknown;
  readonly tests?: unknown;
  readonly before?: unknown;
  readonly invariant?: unknown;
  readonly promises?:
    | (NonNullable<OperationKeys['promises']> & {
        readonly invariant?: unknown;
        readonly without?: Readonly<Record<string, readonly string[]>> | undefined;
      })
    | undefined;
}

type Mistake = readonly [key: string, message: string];

/** Names of other placeholders, and of the operations in a history. */
const reserved = /^(key|value|expected|uuid|write|login|cookie|before|read|count|ping|drain)$/;

const namesOf = (steps: readonly Step[] = []): readonly string[] => steps.flatMap(({ as }) => as ?? []);

/** The placeholders of all requests and headers. */
export function placeholdersOf(requests: Templates): readonly string[] {
  const { read, cas, headers, login = [], setup = [] } = requests;
  const ofOperations = [...operationsOf(requests).values()].flatMap(({ write, read, once }) => [
    write,
    read,
    once?.ask,
  ]);
  const templates = [read, cas, ...ofOperations, ...[...login, ...setup].map(({ send }) => send)];
  return [
    ...new Set([
      ...templates.flatMap(allHolesOf),
      ...holesOfStore(requests),
      ...Object.values(headers).flatMap(holesIn),
    ]),
  ];
}

/** The names that a session gives values to. */
export const sessionSourcesOf = ({ login, setup, before }: Templates): readonly string[] => [
  ...(login === undefined ? [] : ['login']),
  ...namesOf(login),
  ...namesOf(setup),
  ...(before === undefined ? [] : ['before']),
  'cookie',
];

/** The mistakes between the requests of a description, each with its key. */
export function* mistakesIn(requests: Templates): Generator<Mistake> {
  const ofNames = [...inNames(requests)];
  yield* ofNames;
  if (ofNames.length > 0) return;
  yield* inTopLevel(requests);
  yield* inPlaceholders(requests);
  yield* inOperations(requests);
  yield* mistakesInStore(
    requests,
    sessionSourcesOf(requests).map((name) => `${name}.PATH`),
  );
  if (requests.invariant !== undefined && requests.promises?.invariant !== undefined)
    yield ['invariant', 'stands under "promises" too; keep one'];
  for (const [place, name] of (requests.compare ?? []).entries()) {
    if (requests.ignore?.includes(name)) yield [`compare.${place}`, `"${name}" stands under "ignore" too; keep one`];
  }
}

function* inNames({ login = [], setup = [], operations = {} }: Templates): Generator<Mistake> {
  const ofSteps = (key: string, steps: readonly Step[]) =>
    steps.flatMap(({ as }, place) => (as === undefined ? [] : [[`${key}.${place}.as`, as] as const]));
  const named = [
    ...ofSteps('login', login).filter(([key, name]) => name !== 'login' || key !== `login.${login.length - 1}.as`),
    ...ofSteps('setup', setup),
    ...Object.keys(operations).map((name) => [name.includes('.') ? 'operations' : `operations.${name}`, name] as const),
  ];
  for (const [name, { after }] of Object.entries(operations)) {
    if (after !== undefined && (after === name || !Object.hasOwn(operations, after)))
      yield [`operations.${name}.after`, `there is no other operation "${after}"`];
  }
  for (const [place, [key, name]] of named.entries()) {
    if (!/^[A-Za-z][\w-]{0,63}$/.test(name))
      yield [key, `the name "${name}" must be up to 64 letters, digits, "_" and "-", a letter first`];
    else if (reserved.test(name)) yield [key, `the name "${name}" is reserved; choose another`];
    else if (named.findIndex(([, other]) => other === name) < place) yield [key, `the name "${name}" stands twice`];
  }
}

function* inTopLevel(requests: Templates): Generator<Mistake> {
  const { read, write, cas, headers, promises = {}, operations = {} } = requests;
  const hasOperations = Object.keys(operations).length > 0;
  const [ofStore] = storeOperationsIn(requests).filter((key) => key !== 'slow');
  if (ofStore !== undefined && (hasOperations || (requests.traffic ?? requests.tests) !== undefined))
    return yield [ofStore, 'is for stores, and cannot be combined with "operations", "traffic" or "tests"'];
  if (ofStore !== undefined && (read ?? write ?? cas) === undefined) return;
  if (
    read === undefined &&
    !hasOperations &&
    ((write ?? requests.traffic ?? requests.tests) === undefined || cas !== undefined)
  )
    return yield ['read', 'must be a request such as "GET /{key}"'];
  if (hasOperations && cas !== undefined)
    yield ['cas', 'is for key-value stores, and cannot be combined with "operations"'];
  if (write === undefined && hasOperations) {
    if (read !== undefined)
      yield ['read', 'needs a "write" beside it; or move it into the operation whose item it reads'];
    return;
  }
  const [ofRead, ofWrite, ofCas] = [allHolesOf(read), allHolesOf(write), allHolesOf(cas)];
  if (write === undefined) {
    const needs = [promises.becomes, promises.once, cas, requests.retried, ...fieldsIn('write', ofRead)];
    const isNeeded =
      needs.some((one) => one !== undefined) ||
      Object.values(promises.without ?? {})
        .flat()
        .includes('write');
    if (isNeeded) yield ['write', 'must be a request such as "PUT /{key} {value}", since other keys refer to it'];
  } else {
    if (read !== undefined && !ofWrite.includes('value'))
      yield ['write', 'must have {value} in it, as in "PUT /{key} {value}"'];
    const sent = [...ofWrite, ...Object.values(headers).flatMap(holesIn)];
    for (const id of ['key', 'uuid']) {
      if ([...ofRead, ...allHolesOf(promises.once?.ask)].includes(id) && !sent.includes(id))
        yield ['write', `must have {${id}} in it, as in "PUT /{${id}} {value}"`];
    }
  }
  const missing = cas && ['key', 'value', 'expected'].find((name) => !ofCas.includes(name));
  if (missing !== undefined) yield ['cas', `must have {${missing}} in it, as in "POST /{key}?from={expected} {value}"`];
}

function* inPlaceholders(requests: Templates): Generator<Mistake> {
  const { read, cas, headers, login, setup = [], before } = requests;
  const operations = operationsOf(requests);
  const fieldsOf = (sources: readonly string[]): readonly string[] => sources.map((name) => `${name}.PATH`);
  const ofSession = fieldsOf(sessionSourcesOf(requests));

  const own = ['key', 'value', 'uuid'];
  const always = fieldsOf([...(before === undefined ? [] : ['before']), 'cookie']);
  const ofSteps = (key: string, steps: readonly Step[], earlier: readonly string[]) =>
    steps.map(({ send }, place) => {
      const known = [...earlier, ...fieldsOf(namesOf(steps.slice(0, place))), ...always];
      return [steps.length === 1 ? key : `${key}.${place}`, allHolesOf(send), known] as const;
    });
  const ofOperations = [...operations].flatMap(([name, { write, read, once }]) => {
    const key = (part: string): string => (name === 'write' ? part : `operations.${name}.${part}`);
    const all = fieldsOf([...operations.keys()]);
    return [
      [key('write'), allHolesOf(write), [...own, ...all.filter((one) => one !== `${name}.PATH`), ...ofSession]],
      [key('read'), allHolesOf(read), [...own, ...all, ...ofSession]],
      [
        name === 'write' || once === requests.promises?.once ? 'promises.once.ask' : key('once.ask'),
        allHolesOf(once?.ask),
        [...own, ...all, ...ofSession],
      ],
    ] as const;
  });
  const places = [
    ...ofSteps('login', login ?? [], []),
    ...ofSteps('setup', setup, [...own, ...fieldsOf(login === undefined ? [] : ['login', ...namesOf(login)])]),
    ...(operations.size === 0
      ? ([['read', allHolesOf(read), ['key', 'uuid', 'write.PATH', ...ofSession]]] as const)
      : ofOperations),
    ['cas', allHolesOf(cas), ['key', 'value', 'expected', ...ofSession]] as const,
    ['headers', Object.values(headers).flatMap(holesIn), [...own, ...ofSession]] as const,
  ];
  for (const [key, holes, known] of places) {
    const [ofLogin] = login === undefined ? fieldsIn('login', holes) : [];
    if (ofLogin !== undefined) yield [key, `{${ofLogin}} needs a "login" request, such as "POST /session"`];
    const unknown = unknownIn(holes, known);
    if (unknown !== null) yield [key, unknown];
  }
}

function* inOperations(requests: Templates): Generator<Mistake> {
  const all = operationsOf(requests);
  for (const [name, { write, read, becomes, once }] of all) {
    const key = name === 'write' ? name : `operations.${name}`;
    let chain: readonly string[];
    try {
      chain = chainOf(name, all);
    } catch (thrown) {
      if (!(thrown instanceof Circle)) throw thrown;
      return yield [key, `operations name each other in a circle: ${thrown.message}`];
    }
    if (chain.length > LONGEST_CHAIN)
      yield [
        key,
        `needs ${chain.length - 1} other operations first; at most ${LONGEST_CHAIN - 1} are allowed, so move some to "setup"`,
      ];
    const hasRead = chain.some((one) => all.get(one)!.read !== undefined);
    if (!hasRead && (becomes !== undefined || (once !== undefined && once.ask === undefined)))
      yield [key, `needs a "read", in which its ${becomes === undefined ? '"once"' : '"becomes"'} can show`];
    const isAlone = read !== undefined && parentsOf(name, all).length === 0 && !holesOf(write).includes('value');
    if (
      isAlone &&
      name !== 'write' &&
      !holesOf(read).some((hole) => ['key', 'uuid'].includes(hole) || sourceOf(hole) === name)
    )
      yield [
        key,
        `has a "read" that cannot tell its item: put {value} into "write", or a field such as {${name}.id} into "read"`,
      ];
  }
  if (all.size === 0 || all.has('write') || [...all.values()].some(({ read }) => read !== undefined)) return;
  for (const promise of ['becomes', 'once'] as const) {
    if (requests.promises?.[promise] !== undefined)
      yield [
        `promises.${promise}`,
        'is about the operations with a "read", and there is none; move it into an operation',
      ];
  }
}
