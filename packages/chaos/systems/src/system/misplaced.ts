import { type Checker, fail, isOperation, type Json, pass } from '@qflow/checkers';

type Misplaced = { readonly written: string; readonly found: string };

const withoutRunId = (value: string): string => value.slice(value.indexOf('.') + 1);

/** The entry of a set for one key. Another key's value does not count as an element: swapped values would hide each other. */
export const elementOrMisplaced = (written: string, found: string): string | Misplaced =>
  found === written ? written : { written: withoutRunId(written), found: withoutRunId(found) };

export const isMisplaced = (entry: Json): entry is Misplaced =>
  typeof entry === 'object' && entry !== null && 'written' in entry && 'found' in entry;

/** No node returns, for the key of a set's element, a value that was never written to that key. */
export function noMisplacedValues(): Checker {
  return {
    name: 'no-misplaced-values',
    meaning: 'No node returns a value under a key that it was never written to.',
    category: 'safety',
    advice:
      'A read returned the value of another key. Check that checksums are turned on, and that caches and proxies keep keys apart. A connection must not be reused after a timeout, since the late response would answer the next request.',
    check({ events }) {
      for (const { type, f, value, node } of events.filter(isOperation)) {
        const misplaced = type === 'ok' && f === 'read' && Array.isArray(value) ? value.filter(isMisplaced) : [];
        const [first] = misplaced;
        if (first === undefined) continue;
        const keys = misplaced.length === 1 ? '1 key holds' : `${misplaced.length} keys hold`;
        const example = `${node} returned "${first.found}" for the key of "${first.written}"`;
        return fail(`${keys} a value that was never written there: ${example}`, misplaced.slice(0, 10));
      }
      return pass();
    },
  };
}
