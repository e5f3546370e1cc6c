import { numbered, shared, singled } from './clients.ts';
import { eventOf, type Fields, UNTIMED, UNTOLD } from './fields.ts';
import { type History, type HistoryEvent, isOperation, type Note } from './history.ts';
import { separateKeyFields } from './key-types.ts';
import type { Lines, Notice } from './lines.ts';
import { byIndex, inTime } from './order.ts';
import { paired, withInvocations } from './pairing.ts';

/** Puts together what was read of a file in whatever form: what one of them may hold, all may. */
export interface Recording {
  /** An event in its usual form. `isKeyConverted`: its key was no string in the file. */
  event(event: HistoryEvent, line: number, isKeyConverted?: boolean): void;
  /** Any object that stands for an event. Throws `MalformedHistory`. */
  fields(fields: Fields, line: number): void;
  readonly note: Notice;
  /** How many events there are so far. */
  length(): number;
  /** The history so far. Throws `MalformedHistory`. */
  end(): History;
  /** The same with the line of each event. */
  settled(): Lines & { readonly notes: readonly Note[] };
}

export const tornAt = (line: number): string => `the file ends within line ${line}: what begins there was left out`;
export const NOT_CLOSED = 'the list of events does not end: the file may have been cut off';

export function recording(): Recording {
  const events: HistoryEvent[] = [];
  const lines: number[] = [];
  const taken: Note[] = [];
  const count = { invocations: 0, unnumbered: 0, timed: 0, untimed: 0, named: 0, unnamed: 0 };
  const convertedKeys: number[] = [];
  let latest = 0;

  const add = (event: HistoryEvent, line: number, isKeyConverted = false) => {
    if (isKeyConverted) convertedKeys.push(events.length);
    // Made by the readers a moment ago, so that nobody else knows it.
    const own = event as { index: number; time: number };
    if (event.index === UNTOLD) {
      own.index = events.length;
      count.unnumbered += 1;
    }
    const isTimed = event.time !== UNTIMED;
    if (isTimed) latest = event.time;
    else own.time = count.timed === 0 ? events.length : latest;
    events.push(event);
    lines.push(line);
    if (!isOperation(event)) return;
    if (isTimed) count.timed += 1;
    else count.untimed += 1;
    if (event.type === 'invoke') count.invocations += 1;
    if (event.process !== UNTOLD) return;
    if (event.client === undefined) count.unnamed += 1;
    else count.named += 1;
  };

  const settled = () => {
    const notes = [...taken];
    const note: Notice = (about, text) => void notes.push({ about, text });
    const separated = separateKeyFields(events, convertedKeys);
    if (separated !== undefined) notes.push(separated.note);
    let found: Lines = { events: separated?.events ?? events, lines };
    if (count.unnamed > 0) found = singled(found, count.unnamed, note);
    if (count.named > 0) found = numbered(found);
    if (count.unnumbered === 0) found = byIndex(found, note);
    else if (count.untimed === 0) found = inTime(found, note);
    if (count.unnamed > 0) found = shared(found);
    if (count.invocations === 0) found = withInvocations(found, note);
    return { ...paired(found), notes };
  };

  return {
    event: add,
    fields: (fields, line) => add(eventOf(fields, line), line, fields.key != null && typeof fields.key !== 'string'),
    note: (about, text) => void taken.push({ about, text }),
    length: () => events.length,
    settled,
    end() {
      const { events: whole, notes } = settled();
      return notes.length === 0 ? { events: whole } : { events: whole, notes };
    },
  };
}
