import type { End, Ending } from '../record.ts';

const DEEPEST = 8;
const code = /^(?=.*\d)[\w-]{5,}$/;
const timeOrDuration = /^(\d{10}|\d{13}|\d+m?s)$/;

type Code = { readonly name: string; readonly value: string };

function codesIn(value: unknown, name = '', depth = 0): readonly Code[] {
  if (typeof value === 'string') return code.test(value) && !timeOrDuration.test(value) ? [{ name, value }] : [];
  if (typeof value !== 'object' || value === null || depth > DEEPEST) return [];
  return Object.entries(value).flatMap(([key, inner]) => codesIn(inner, Array.isArray(value) ? name : key, depth + 1));
}

const codesOf = (reply: End | undefined): readonly Code[] => codesIn(reply?.body);

/**
 * Whether each request of a race has been given a code of its own, whatever the name of that field.
 *
 * Two claims of one prize get `"ticket": "T-48213"` and `"ticket": "T-90117"`, and no other run has got either. A `zipcode` is the same
 * in every run. The id of a request is new each time too, but a refusal has one as well.
 */
export function haveOwnCodes(race: Pick<Ending, 'replies'>, references: readonly Pick<Ending, 'replies'>[]): boolean {
  const usual = references.flatMap(({ replies }) => replies);
  const known = new Set(usual.flatMap(codesOf).map(({ value }) => value));
  const ofRefusals = new Set(
    usual.flatMap((reply) => (reply?.outcome === 'accepted' ? [] : codesOf(reply))).map(({ name }) => name),
  );
  const [ofA = [], ofB = []] = race.replies.map((reply) =>
    codesOf(reply).filter(({ name, value }) => !known.has(value) && !ofRefusals.has(name)),
  );
  const namesOnlyIn = (own: readonly Code[], other: readonly Code[]): readonly string[] =>
    own.flatMap(({ name, value }) => (other.some((one) => one.value === value) ? [] : name));
  const onlyOfB = namesOnlyIn(ofB, ofA);
  return namesOnlyIn(ofA, ofB).some((name) => onlyOfB.includes(name));
}
