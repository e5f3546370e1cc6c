import type { NodeIndex } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import { type Clock, clockOf, covers, raise } from './clock.ts';
import { append, refusalOf, refusalOfClock } from './deliver.ts';
import { type BroadcastEvent, eventCodec, isAmong } from './event.ts';
import { type BroadcastMessage, messageBounds } from './message.ts';
import { type Exchange, exchangeWith, lastPlace, noteClock, ownClock } from './state.ts';
import type { BroadcastTurn } from './turn.ts';

/** Asks a peer for what this node lacks, one answer at a time: the next question is the credit for another. */
export function ask(turn: BroadcastTurn, peer: NodeIndex): void {
  turn.send(peer, { type: 'events-wanted', clock: ownClock(turn.core) });
}

/** Gives a peer what comes next after its clock, as much as one message takes. */
export function onWanted(turn: BroadcastTurn, from: NodeIndex, clock: Clock): void {
  const { core } = turn;
  const refused = refusalOfClock(core, clock);
  if (refused !== null) {
    turn.trace('event-refused', { from, reason: refused });
    return;
  }
  noteClock(core, from, clock);
  const theirs = new Map(clock.map(({ writer, count }) => [writer, count]));
  const forgotten = clockOf(core.forgotten);
  const isBehind = !covers(theirs, forgotten);
  raise(theirs, forgotten);
  const events: BroadcastEvent[] = [];
  let bytes = 0;
  for (const event of core.events) {
    if (!isAmong(theirs, event)) {
      bytes += encode(eventCodec, event).length;
      if (events.length === messageBounds.events || (events.length > 0 && bytes > messageBounds.eventBytes)) {
        break;
      }
      events.push(event);
    }
  }
  turn.send(from, { type: 'events-given', forgotten: isBehind ? forgotten : [], events });
}

/** What was asked for. It is delivered with the next write. */
export function onGiven(
  turn: BroadcastTurn,
  from: NodeIndex,
  { forgotten, events }: Extract<BroadcastMessage, { type: 'events-given' }>,
): void {
  const { core } = turn;
  const exchange = exchangeWith(core, from);
  // One that was repeated, or came too late.
  if (exchange.pull === null || exchange.pull.page !== null) {
    return;
  }
  const refusals = [refusalOfClock(core, forgotten), ...events.map((event) => refusalOf(core, event))];
  const refused = refusals.find((refusal) => refusal !== null);
  if (refused !== undefined) {
    distrust(turn, from, exchange, refused);
    return;
  }
  exchange.pull.silentTurns = 0;
  exchange.pull.page = { forgotten, events };
  turn.setTimer('write', core.settings.writeMs);
}

/** Of what peers have no more, this node will never hear: it goes on after it. */
export function takeForgotten(turn: BroadcastTurn): void {
  const { core } = turn;
  for (const [peer, { pull }] of core.exchanges) {
    const forgotten = pull?.page?.forgotten ?? [];
    if (!covers(core.counts, forgotten)) {
      raise(core.counts, forgotten);
      raise(core.forgotten, forgotten);
      append(turn, { type: 'forgotten', clock: forgotten, place: lastPlace(core) });
      turn.do({ type: 'sync' });
      turn.do({ type: 'warn', event: 'events-missed', value: { peer, after: lastPlace(core) } });
      turn.setTimer('compare', core.settings.compareMs);
    }
  }
}

/** What came was delivered with this write: asks for more, where there is more. */
export function takePages(turn: BroadcastTurn): void {
  const { core } = turn;
  for (const [peer, exchange] of core.exchanges) {
    const { pull, theirClock } = exchange;
    const page = pull?.page ?? null;
    if (pull === null || page === null) {
      continue;
    }
    pull.page = null;
    pull.delivered += page.events.length;
    if (!page.events.every((event) => isAmong(core.counts, event))) {
      distrust(turn, peer, exchange, 'gave events without those that came before them');
    } else if (covers(core.counts, theirClock ?? [])) {
      exchange.pull = null;
      core.hasPulled = true;
      if (pull.delivered > 0) {
        turn.trace('events-caught-up', { peer, events: pull.delivered });
      }
    } else if (page.events.length + page.forgotten.length === 0) {
      distrust(turn, peer, exchange, 'gave nothing, and says that it has more');
    } else {
      ask(turn, peer);
    }
  }
}

/** Others are asked instead, until the link is made anew. */
function distrust(turn: BroadcastTurn, from: NodeIndex, exchange: Exchange, reason: string): void {
  exchange.isDistrusted = true;
  exchange.pull = null;
  turn.trace('event-refused', { from, reason });
}
