const quoted = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`/.source;
const matchers = `\\{(?:${quoted}|[^}"'\`])*\\}`;
const name = /[a-z_:][\w:]*/.source;
const tokens = new RegExp(
  [
    quoted,
    /#.*/.source,
    /\[[^\]]*\]/.source,
    // A number or a duration.
    /\d[\w.]*/.source,
    /(?:by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)/.source,
    /(?<optional>or|unless|absent|absent_over_time)(?![\w:])/.source,
    /(?:and|bool|offset|atan2|group_left|group_right|inf|nan)(?![\w:])/.source,
    // A function or an aggregation.
    `${name}(?=\\s*\\(|\\s+(?:by|without)\\s*\\()`,
    `(?<selector>${name}(?:\\s*${matchers})?|${matchers})`,
  ].join('|'),
  'gi',
);

/** The series selectors of a PromQL query, without ranges and offsets, and whether the query provides for absent series. */
export function selectorsOf(query: string): { readonly selectors: readonly string[]; readonly allowsAbsence: boolean } {
  const found = [...query.matchAll(tokens)].map(({ groups }) => groups);
  return {
    selectors: [...new Set(found.flatMap((token) => token?.selector ?? []))],
    allowsAbsence: found.some((token) => token?.optional !== undefined),
  };
}
