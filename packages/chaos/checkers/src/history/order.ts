import { freshNumbers } from './clients.ts';
import { type HistoryEvent, isOperation, type OperationEvent } from './history.ts';
import type { Lines, Notice } from './lines.ts';
import { MalformedHistory } from './malformed.ts';

/** Clocks of one machine may step back by so much; more is another run or another clock. */
const LATE_NS = 1e9;

/** Where every event has an index, that is their order, whatever their times say. */
export function byIndex(found: Lines, note: Notice): Lines {
  const { events, lines } = found;
  const isInOrder = events.every(({ index }, at) => at === 0 || index > events[at - 1]!.index);
  if (isInOrder) return found;
  const places = events.map((_, at) => at).sort((one, other) => events[one]!.index - events[other]!.index);
  for (let at = 1; at < places.length; at += 1) {
    const { index } = events[places[at]!]!;
    if (index !== events[places[at - 1]!]!.index) continue;
    const line = lines[places[at]!]!;
    throw new MalformedHistory(line, `index ${index} does not follow ${index}; number the events upwards`);
  }
  note('order', 'the lines were put in the order of their index');
  return { events: places.map((at) => events[at]!), lines: places.map((at) => lines[at]!) };
}

/**
 * Where no index says so, an operation lasts from its own first to its own last time, wherever its lines stand: many
 * recorders write both lines when it has ended. Lines whose times never go back keep their order.
 */
export function inTime(found: Lines, note: Notice): Lines {
  const { events, lines } = found;
  const latestOf = new Map<number, number>();
  let latest = Number.NEGATIVE_INFINITY;
  let isInOrder = true;
  for (const event of events) {
    if (!isOperation(event)) continue;
    if (event.time < latest) {
      isInOrder = false;
      break;
    }
    latest = event.time;
  }
  if (isInOrder) return found;

  for (const [at, event] of events.entries()) {
    if (!isOperation(event)) continue;
    const { process, client = process, time } = event;
    const before = latestOf.get(process);
    latestOf.set(process, time);
    if (before === undefined || time >= before) continue;
    if (before - time > LATE_NS) {
      const advice = 'use one monotonic clock, or leave out all times';
      throw new MalformedHistory(
        lines[at]!,
        `time goes back from ${before} to ${time} in process ${client}; ${advice}`,
      );
    }
    note('order', `time goes back in process ${client} (line ${lines[at]}): the order of the lines counts`);
    return found;
  }
  note('order', 'the lines were put in the order of their times');
  return sorted(found);
}

function sorted({ events, lines }: Lines): Lines {
  const places = events.map((_, at) => at).sort((one, other) => events[one]!.time - events[other]!.time || one - other);
  const settled: HistoryEvent[] = [];
  const from: number[] = [];
  const put = (event: HistoryEvent, place: number) => {
    settled.push({ ...event, index: settled.length });
    from.push(lines[place]!);
  };
  const again = renewals(events);
  for (let at = 0; at < places.length;) {
    const { time } = events[places[at]!]!;
    let behind = at + 1;
    while (behind < places.length && events[places[behind]!]!.time === time) behind += 1;
    // What shares a moment may have overlapped: whatever begins in it comes before whatever ends in it.
    const moment = again(places.slice(at, behind).map((place) => [events[place]!, place] as const));
    for (const [event, place] of moment) if (event.type === 'invoke' || !isOperation(event)) put(event, place);
    for (const [event, place] of moment) if (event.type !== 'invoke' && isOperation(event)) put(event, place);
    at = behind;
  }
  return { events: settled, lines: from };
}

type Placed = readonly [event: HistoryEvent, place: number];

/**
 * A client that ends one operation and begins another at the same moment goes on under a new number: else the two
 * could not be put before what ends then.
 */
function renewals(events: readonly HistoryEvent[]): (moment: readonly Placed[]) => readonly Placed[] {
  const fresh = freshNumbers(events);
  const numberOf = new Map<number, number>();
  return (moment) => {
    const ended = new Set<number>();
    return moment.map(([event, place]): Placed => {
      if (!isOperation(event)) return [event, place];
      const { process, client = String(process), type } = event;
      if (type === 'invoke' && ended.has(process)) numberOf.set(process, fresh());
      if (type !== 'invoke') ended.add(process);
      const number = numberOf.get(process);
      const renewed: OperationEvent = number === undefined ? event : { ...event, process: number, client };
      return [renewed, place];
    });
  };
}
