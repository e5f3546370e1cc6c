/** What a shell would do, and nobody does here. */
const ofShells: readonly (readonly [RegExp, string])[] = [
  // An option's value, such as --dsn=a;b; or --route=a->b, may hold these signs.
  [/^(\d?<|[|;&])|^[^=]*((?<!-)>|&&|\|\||[;&]$)|>&\d$/, 'nothing but a shell knows what it means'],
  [/^[A-Za-z_][A-Za-z0-9_]*=/, 'put variables under "env"'],
];

/** A command line that a shell would be needed for. */
export class NeedsShell extends Error {
  override readonly name = 'NeedsShell';
}

/** The words of a command line, split at spaces outside of quotes. A backslash joins two lines; nothing else is special. @throws NeedsShell */
export function wordsOf(lines: string): readonly string[] {
  const line = lines.replace(/("[^"]*"|'[^']*')|\\[ \t]*\r?\n|(?<=\s)\\(?=\s)/g, (_, inQuotes) => inQuotes ?? ' ');
  const quoted = /"[^"]*"|'[^']*'/g;
  const [open] = /["']/.exec(line.replace(quoted, '')) ?? [];
  if (open !== undefined) throw new NeedsShell(`a quote ${open} has no end`);
  return (line.match(/("[^"]*"|'[^']*'|\S)+/g) ?? []).map((written, place) => {
    const word = written.replace(quoted, (part) => part.slice(1, -1));
    const unquoted = written.replace(quoted, '.');
    const found = ofShells.find(([sign], kind) => sign.test(unquoted) && (kind === 0 || place === 0));
    if (found !== undefined) throw new NeedsShell(`it runs without a shell, and "${word}" stands in it: ${found[1]}`);
    return word;
  });
}
