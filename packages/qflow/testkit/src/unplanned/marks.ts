import { createHash } from 'node:crypto';

/** A swarm run has some 20,000 events. */
const EVENTS_A_MARK = 100;

/** Hashes a history piece by piece, so that a run shows early where it leaves another one. */
export function marking(onMark: (mark: string, place: number) => void) {
  const marks: string[] = [];
  let piece: unknown[] = [];
  const mark = (): void => {
    marks.push(createHash('sha256').update(JSON.stringify(piece)).digest('base64').slice(0, 8));
    piece = [];
    onMark(marks.at(-1)!, marks.length - 1);
  };
  return {
    note(event: unknown): void {
      if (piece.push(event) === EVENTS_A_MARK) mark();
    },
    end(): readonly string[] {
      mark();
      return marks;
    },
  };
}
