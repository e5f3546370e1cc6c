import type { Reply } from '@qflow/systems';
import { type Alarm, compared } from '../cases/alarm.ts';
import { areEqual, compare, linesIn, pairsIn, pathsThatDiffer, storedIn } from '../effects/compare.ts';
import type { Line } from '../effects/masks.ts';
import { isMessage } from '../effects/relevance.ts';
import { LETTERS, type Request } from '../harness/execution.ts';
import { isServerError } from '../harness/requester.ts';

/** The end of a race, or of a run without one. A request that was not sent has no reply. */
export interface Ending {
  readonly lines: readonly Line[];
  readonly replies: readonly (Pick<Reply, 'kind' | 'status'> | undefined)[];
}

export interface Expected {
  readonly requests: readonly Request[];
  /** Both orders, each request alone, and neither. Each has a name such as `A, then B`. */
  readonly endings: readonly (Ending & { readonly name: string })[];
  /** The tables that both requests write, which name the cause. */
  readonly contested: string;
  /** Whether only a job inside the server writes it. No reference can put such a job off, although that order is sound. */
  isOfUnpausedJob(line: Line): boolean;
}

const isAccepted = ({ replies }: Ending, index: number): boolean => replies[index]?.kind === 'accepted';
const isSerial = ({ replies }: Ending): boolean => replies[0] !== undefined && replies[1] !== undefined;

/** The state has to be that of a run which has acknowledged every request that the race has. */
export function judgeState(
  race: Ending,
  { requests, endings, contested, isOfUnpausedJob }: Expected,
): readonly Alarm[] {
  // A table that no fault-free run writes holds notes about the conflict, or the work of a timer.
  const known = new Set(endings.flatMap(({ lines }) => lines.map(({ fact }) => fact.subject)));
  const found = race.lines.filter(({ fact }) => known.has(fact.subject));
  const permits = (ending: Ending, index: number): boolean => {
    const { isRead, operation } = requests[index]!;
    // The item is gone either way, unless the description counts on the refusal.
    const isSecondDelete =
      operation.write.method === 'DELETE' &&
      [404, 410].includes(ending.replies[index]?.status ?? 0) &&
      ending.replies[index]?.kind !== 'refused';
    return isRead === true || isSecondDelete || isAccepted(ending, index) || !isAccepted(race, index);
  };
  const possible = endings.filter((ending) => permits(ending, 0) && permits(ending, 1));
  if (possible.some(({ lines }) => areEqual(lines, found))) return [];

  const distanceOf = ({ lines }: Ending): number =>
    pairsIn(compare(lines, found)).reduce(
      (sum, pair) =>
        sum + (storedIn(pair.flatMap((one) => one ?? [])).length > 0 ? 1_000 : 1) + pathsThatDiffer(...pair).length,
      0,
    );
  const nearest = (possible.length > 0 ? possible : endings.filter(isSerial)).toSorted(
    (one, other) => distanceOf(one) - distanceOf(other),
  )[0]!;
  const mismatch = compare(nearest.lines, found);
  const evidence = { ...compared(mismatch, nearest.name), subject: contested };
  if (possible.length === 0) {
    const loser = isAccepted(nearest, 0) ? 1 : 0;
    const [expected, status] = [nearest.replies[loser]!.status, race.replies[loser]!.status];
    return [
      {
        rule: 'both-accepted',
        loser: LETTERS[loser],
        isOtherAccepted: isAccepted(race, 1 - loser),
        expected,
        status,
        ...evidence,
      },
    ];
  }
  const stored = storedIn(linesIn(mismatch));
  if (mismatch.missing.length === 0 && mismatch.extra.every(({ fact }) => isMessage(fact)))
    return [{ rule: 'repeated-message', repeats: mismatch.extra, ...evidence }];
  if (stored.length > 0 && stored.every(isOfUnpausedJob)) return [{ rule: 'late-job', ...evidence }];
  if (stored.length === 0 && storedIn(found).length > 0) return [{ rule: 'stale-read', after: 'race', ...evidence }];
  return [{ rule: 'no-serial-order', ...evidence }];
}

/** Bodies are not compared: a response that is read after the commit may rightly show the other request. */
export function judgeResponses(
  { replies }: Pick<Ending, 'replies'>,
  { requests, endings, contested: subject }: Expected,
): readonly Alarm[] {
  return replies.flatMap((reply, index): Alarm[] => {
    const usual = endings.flatMap((ending) => ending.replies[index]?.status ?? []);
    const sender = LETTERS[index]!;
    if (reply?.kind === 'silent') return [{ rule: 'hang', subject, sender }];
    if (reply === undefined || usual.includes(reply.status)) return [];
    if (isServerError(reply)) return [{ rule: 'error-in-race', subject, sender, status: reply.status }];
    const hasVanished = requests[index]!.isRead && reply.status === 404 && usual.every((status) => status < 300);
    return hasVanished ? [{ rule: 'vanishing-item', subject }] : [];
  });
}
