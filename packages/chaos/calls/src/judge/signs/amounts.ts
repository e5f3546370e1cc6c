import { isNumber, withoutKeys } from '../../instruments/effects/amounts.ts';
import { type LinePair, pathsThatDiffer } from '../../instruments/effects/compare.ts';
import { type Fact, STEP } from '../../instruments/effects/facts.ts';
import type { Fields } from '../../instruments/effects/fields.ts';
import { hasTime } from '../../instruments/effects/generated.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isSent } from '../../instruments/effects/roles.ts';

/** A value of a form, of a query, of XML, or of JSON that was clipped. */
const NUMBER_IN_TEXT = /(?<=[=>]|": ?"?)-?\d+(\.\d+)?(?=[&<,}"]|$)/g;

const numbersIn = (fields: Fields): readonly string[] =>
  [...fields].flatMap(([path, values]) => (path.endsWith(STEP) ? [] : values.filter(isNumber)));

/** The amounts that a row has got. */
export const amountsIn = ({ fields, keys = [] }: Fact): readonly string[] => withoutKeys(numbersIn(fields), keys);

/** Whether a row holds an amount, also in a column that has not changed. */
export const holdsAmount = (fact: Fact): boolean =>
  amountsIn({ ...fact, fields: new Map([...(fact.before ?? []), ...fact.fields]) }).length > 0;

/**
 * The amounts of a call to another service: its numbers other than the keys of the rows that its request writes.
 * Beside a new order with the key 7, `{"order": 7}` has none, and `{"order": 7, "fee": 500}` has one.
 * @param effect of that request
 */
export function amountsOfCall({ fact }: Line, effect: readonly Line[]): readonly string[] {
  if (!isSent(fact)) return [];
  const texts = ['target', 'body'].flatMap((path) => fact.fields.get(path) ?? []);
  const numbers = [...numbersIn(fact.fields), ...texts.flatMap((text) => text.match(NUMBER_IN_TEXT) ?? [])];
  const keys = new Set(effect.flatMap((line) => (line.fact.keys ?? []).map((key) => `${line.fact.subject} ${key}`)));
  const values = [...keys].map((key) => key.slice(key.lastIndexOf(' ') + 1));
  return withoutKeys(numbers, values).filter((one) => Number(one) !== 0);
}

/** Whether a number of an old row has moved otherwise, or a new row or call has an amount. */
export function movesNumber([before, after]: LinePair): boolean {
  if (after === undefined) return false;
  const { fact, fields } = after;
  if (before === undefined && fact.kind === 'added') return amountsIn(fact).length > 0;
  return pathsThatDiffer(before, after).some(
    (path) => fields.get(path)?.startsWith(STEP) === true && !hasTime(fact.fields.get(path)!.join()),
  );
}
