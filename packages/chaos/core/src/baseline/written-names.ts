/** Whether the name of an endpoint in a baseline file means this endpoint of a run. */
export type NameMatcher = (written: string, name: string) => boolean;

const MASK = '***';

/** A file holds masked texts, and a run compares them before it masks its own. */
export function fitsMasked(written: string, text: string): boolean {
  const parts = written.split(MASK);
  return parts.length === 1 ? written === text : text.startsWith(parts[0]!) && text.endsWith(parts.at(-1)!);
}

/** A masked segment was a token, so `/reset/***` does not mean `/reset/confirm`. */
const segmentsOf = (name: string): readonly string[] =>
  name
    .replace(/\{[^{}]*\}/g, '*')
    .split(/[/ ]/)
    .flatMap((segment) => (segment === MASK ? '*' : segment || []));

/**
 * `{id}` equals `*`. Where only one side has names from `openapi`, the two may disagree on which segments are parameters. A
 * parameter then fits any word, unless each side has both names.
 */
export function nameMatcher(ofFile: readonly string[], ofRun: readonly string[]): NameMatcher {
  const isDocumented = (names: readonly string[]): boolean => names.some((name) => name.includes('{'));
  const mayDisagree = isDocumented(ofFile) !== isDocumented(ofRun);
  const [inFile, inRun] = [ofFile, ofRun].map((names) => new Set(names.map((name) => segmentsOf(name).join())));
  return (written, name) => {
    const [wanted, segments] = [segmentsOf(written), segmentsOf(name)];
    const isLoose = mayDisagree && !(inRun!.has(wanted.join()) && inFile!.has(segments.join()));
    const fits = (one: string, other: string): boolean =>
      fitsMasked(one, other) || (isLoose && [one, other].some((either) => either.startsWith('*')));
    return wanted.length === segments.length && wanted.every((one, place) => fits(one, segments[place]!));
  };
}
