import {
  type FaultEvent,
  type History,
  type HistoryEvent,
  isFaultEvent,
  type Json,
  type NodeEvent,
} from '@qflow/checkers';

/** A time in which a node did not run. Positions in the history: `to` is null where it never ran again. */
export interface Absence {
  readonly node: string;
  readonly from: number;
  readonly to: number | null;
}

const ends: ReadonlySet<string> = new Set(['processes.kill', 'processes.terminate']);

/** Half of the marks ask for them. */
const known = new WeakMap<History, readonly Absence[]>();

/** When which nodes were gone: from the fault event that ended one to the first that is heard of it again. */
export function absencesOf(history: History): readonly Absence[] {
  const absences = known.get(history) ?? findAbsences(history);
  known.set(history, absences);
  return absences;
}

function findAbsences({ events }: History): readonly Absence[] {
  const open = new Map<string, number>();
  const absences: Absence[] = [];
  const back = (node: string, to: number): void => {
    const from = open.get(node);
    if (from === undefined) return;
    absences.push({ node, from, to });
    open.delete(node);
  };
  events.forEach((event, position) => {
    if (event.type === 'event') back(event.node, position);
    if (!isFaultEvent(event) || event.phase !== 'invoked') return;
    const node = nodeOf(event);
    if (node === null) return;
    if (ends.has(event.f) && !open.has(node)) open.set(node, position);
    else if (event.f === 'processes.restart') back(node, position);
  });
  for (const [node, from] of open) absences.push({ node, from, to: null });
  return absences.sort((one, other) => one.from - other.from);
}

/** Whether it lasted at a position of the history. */
export const isGoneAt = ({ from, to }: Absence, position: number): boolean =>
  from < position && (to === null || position < to);

/** The node that a control's fault event was done to. */
export function nodeOf({ value }: FaultEvent): string | null {
  const node = field(value, 'node');
  return typeof node === 'string' ? node : null;
}

export const isSaid = (event: HistoryEvent, name: string): event is NodeEvent =>
  event.type === 'event' && event.event === name;

export const field = (value: Json, name: string): Json =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? ((value as Readonly<Record<string, Json>>)[name] ?? null)
    : null;

/** A node said so while another was gone. */
export function whileGone(history: History, name: string): boolean {
  const absences = absencesOf(history);
  return history.events.some(
    (event, position) =>
      isSaid(event, name) && absences.some((absence) => absence.node !== event.node && isGoneAt(absence, position)),
  );
}
