/**
 * What flows of the workload `flows` that talk have received, by what they write into their logs: `MARK<EVENT`, one after the other.
 * Events are published in threes, which take place together: the first three since a flow began are those of one flow.
 * @returns the first flow that missed one, or had one twice or too soon, in words
 */
export function wrongEvents(log: string): string | null {
  const received = new Map<string, string[]>();
  for (const [, mark, event] of log.matchAll(/(\S+)<(\S+)/g)) {
    received.set(mark!, [...(received.get(mark!) ?? []), event!]);
  }
  for (const [mark, events] of received) {
    const [publisher] = events[0]!.split('/');
    const due = [1, 2, 3].map((nth) => `${publisher}/heard-${nth}`);
    if (events.join() !== due.join())
      return `"${mark}" has received ${events.join(', ')}, not what was published in turn,`;
  }
  return null;
}
