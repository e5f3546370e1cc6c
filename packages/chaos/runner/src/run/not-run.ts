/** Kinds of obstacle, told by the wording of their reasons; the first match counts. */
const causes: readonly (readonly [RegExp, string])[] = [
  [/ a blast radius of /, 'too large for the blast radius'],
  [/ the rules /, 'forbidden by the safety rules'],
  [/ environment does not offer|this machine/i, 'not possible in this environment'],
  [/target "/i, 'not applicable to this target'],
];

export const causeOf = (reason: string): string =>
  causes.find(([wording]) => wording.test(reason))?.[1] ?? 'for other reasons';

/** The last line of a run: how many experiments did not run, and why. Null if all did. */
export function notRunLine(reasons: readonly string[], total: number): string | null {
  if (reasons.length === 0) return null;
  const counts = new Map<string, number>();
  for (const reason of reasons) {
    const cause = causeOf(reason);
    counts.set(cause, (counts.get(cause) ?? 0) + 1);
  }
  const why = [...counts].sort(([, one], [, other]) => other - one).map(([cause, count]) => `${count} ${cause}`);
  return `${reasons.length} of ${total} did not run: ${why.join(', ')}. --dry-run --details gives each reason.`;
}
