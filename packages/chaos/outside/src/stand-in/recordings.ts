import { type Answer, type Call, isRead, nameOf, valuesOf } from './call.ts';
import { idLike, idsIn, lastWordOf, type Replacement, withReplaced } from './fresh.ts';

const MOST_BYTES = 128 * 2 ** 20;

interface Recording {
  /** Among all recordings. */
  readonly place: number;
  readonly values: ReadonlyMap<string, string>;
  readonly answer: Answer;
  /** The ids that this answer was the first to show. */
  readonly issued: readonly (readonly [string, string])[];
}

/** Some APIs have one path, and name the operation elsewhere. */
function shapeOf(call: Call, values: Recording['values']): string {
  const query = /^\s*(?:(?:query|mutation)\b[^{]*)?\{\s*\w+/.exec(values.get('query') ?? '')?.[0];
  const operation = [
    call.headers['x-amz-target'],
    call.headers.soapaction,
    values.get('Action'),
    query,
    values.has('jsonrpc') && values.get('method'),
  ];
  return [call.url.origin, nameOf(call), ...operation].join(' ');
}

/** The answers of the real providers. They stay in memory. */
export class Recordings {
  count = 0;
  readonly #byShape = new Map<string, Recording[]>();
  readonly #seen = new Set<string>();
  #bytes = 0;

  add(call: Call, answer: Answer): void {
    const values = valuesOf(call);
    const bytes = answer.body.length + JSON.stringify([answer.headers, ...values]).length;
    if (this.#bytes + bytes > MOST_BYTES) return;
    this.#bytes += bytes;
    const [shape, ids] = [shapeOf(call, values), idsIn(answer)];
    // Small numbers agree by chance, so only the result's own counts, unless the path or a field of its name has it.
    const isNew = ([place, id]: readonly [string, string], rank: number): boolean =>
      /^\d{1,7}$/.test(id)
        ? rank === 0 && !call.url.pathname.endsWith(`/${id}`) && values.get(place) !== id
        : !this.#seen.has(id);
    for (const value of values.values()) this.#seen.add(value);
    const issued = isRead(call) ? [] : ids.filter(isNew);
    for (const [, id] of ids) this.#seen.add(id);
    if (!this.#byShape.has(shape)) this.#byShape.set(shape, []);
    this.#byShape.get(shape)!.push({ place: this.count++, values, answer, issued });
  }

  /**
   * Any recording of the same shape serves. A card that was declined has to be declined again, so the most alike is taken.
   * @param from the number of recordings at the present checkpoint. Among equals the next one wins, or else the latest
   */
  replay(call: Call, from: number): Answer | undefined {
    const values = valuesOf(call);
    const all = this.#byShape.get(shapeOf(call, values)) ?? [];
    const ordered = [...all.filter(({ place }) => place >= from), ...all.filter(({ place }) => place < from).reverse()];
    const scores = ordered.map((one) => [...values].filter(([place, value]) => one.values.get(place) === value).length);
    const found = ordered[scores.indexOf(scores.reduce((most, one) => Math.max(most, one), 0))];
    return found && withReplaced(found.answer, [...freshIds(found, all), ...echoes(found, values)]);
  }
}

/** A later id that another answer has too is a constant, such as that of the account. */
const freshIds = (own: Recording, all: readonly Recording[]): readonly Replacement[] =>
  own.issued
    .filter(
      ([, id], rank) =>
        rank === 0 || !all.some((one) => one !== own && one.issued.length > 0 && one.answer.body.includes(id)),
    )
    .map(([place, id]) => ({ name: lastWordOf(place), from: id, to: idLike(id) }));

const echoes = (recording: Recording, values: Recording['values']): readonly Replacement[] =>
  [...recording.values].flatMap(([place, from]) => {
    const to = values.get(place) ?? from;
    return to === from ? [] : { name: place.startsWith('/') ? 'id' : lastWordOf(place), from, to };
  });
