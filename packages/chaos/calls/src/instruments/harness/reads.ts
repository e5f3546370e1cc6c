import { type Fact, STEP } from '../effects/facts.ts';
import { columnName } from '../effects/names.ts';
import { type Entry, isRecordedWrite, type Read, type Scenario, type Written } from './entry.ts';

// A case reads more often than a run without a fault, so the changes of its reads cannot be compared. A mask on them would also hide a lost
// update of the same column. So a read is not sent where it changes the same data as the requests of a case.

const overlap = (one: Written, other: Written): boolean =>
  one.table === other.table && (one.column === undefined || other.column === undefined || one.column === other.column);

const writes = (entry: Entry, part: Written): boolean =>
  isRecordedWrite(entry) && entry.written.some((own) => overlap(own, part));

/** A habit of all requests, such as the count of a session's hits, would otherwise leave no read to send. */
const disturbs = ({ written = [], isHabit }: Read, entries: readonly Entry[]): boolean =>
  written.some((part) => {
    const writers = entries.filter((entry) => writes(entry, part));
    return writers.length > 0 && !(isHabit && writers.length === entries.length);
  });

/** The reads of the entries of a scenario. */
export function readsOf({ entries }: Scenario) {
  const reads = entries.filter(isRecordedWrite).flatMap((entry) => entry.reads);
  const all = [...new Map(reads.map((one) => [one.name, one])).values()];
  const sent = all.filter((one) => !one.isDropped?.() && !disturbs(one, entries));
  const isOfEntry = (part: Written): boolean => entries.some((entry) => writes(entry, part));
  // A read may add a row only where none exists, as with a cart. Only a learnt mask may hide such a table of an entry.
  const written = sent.flatMap((one) => one.written ?? []).filter((part) => part.column || !isOfEntry(part));
  return {
    sent,
    hasDropped: sent.length < all.length,
    /** The sent reads change these, so the comparison leaves them out. */
    written,
    /** The entries change these columns too. */
    hidden: written.filter(isOfEntry),
  };
}

/** The facts without these tables and columns. */
export const without = (facts: readonly Fact[], parts: readonly Written[]): readonly Fact[] =>
  facts.flatMap((fact) => {
    const own = parts.filter(({ table }) => table === fact.subject);
    if (own.length === 0) return fact;
    if (own.some(({ column }) => column === undefined)) return [];
    const isKept = (path: string): boolean => own.every(({ column }) => column !== columnName(path.replace(STEP, '')));
    return { ...fact, fields: new Map([...fact.fields].filter(([path]) => isKept(path))) };
  });
