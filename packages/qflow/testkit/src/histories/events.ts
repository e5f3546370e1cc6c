import { type History, type HistoryEvent, historyFrom, type Json } from '@qflow/checkers';

type Unplaced = HistoryEvent extends infer Event
  ? Event extends HistoryEvent
    ? Omit<Event, 'index' | 'time'>
    : never
  : never;
export type At = readonly [atMs: number, event: Unplaced];

/** A history of events at these milliseconds, in this order. */
export const historyAt = (...events: readonly At[]): History =>
  historyFrom(events.map(([atMs, event], index) => ({ ...event, index, time: atMs * 1e6 }) as HistoryEvent));

export const phase = (name: string): Unplaced => ({ type: 'phase', phase: name });
export const said = (node: string, event: string, value: Json = null): Unplaced => ({
  type: 'event',
  node,
  event,
  value,
  honest: true,
});
export const faultEvent = (f: string, stage: 'invoked' | 'proved' | 'healed', value: Json): Unplaced => ({
  process: 'nemesis',
  type: 'info',
  f,
  value,
  phase: stage,
});

type Asked = {
  readonly f?: string;
  readonly key?: string;
  readonly value?: Json;
  readonly node?: string;
  readonly error?: string;
};
export const invoke = (process: number, { f = 'read', key = 'k', value = null, ...more }: Asked = {}): Unplaced => ({
  process,
  type: 'invoke',
  f,
  key,
  value,
  due: 0,
  ...more,
});
export const end = (
  process: number,
  type: 'ok' | 'fail' | 'info',
  { f = 'read', key = 'k', value = null, ...more }: Asked = {},
): Unplaced => ({ process, type, f, key, value, ...more });
