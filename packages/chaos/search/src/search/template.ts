const MOST_CHARACTERS = 160;
const MOST_READ = 2_000;
/** Fields of a structured line that hold its message. */
const message = /"(?:msg|message|event)": ?"((?:[^"\\]|\\.)+)"|\b(?:msg|message)="([^"]+)"/;
const calendar = /\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g;
const colour = /\p{Cc}\[[\d;]*m|\p{Cc}/gu;

/** A log line with `*` for its variable parts: numbers, identifiers, paths and dates. It matches the line as a pattern. */
export function templateOf(line: string): string | null {
  const [, json, logfmt] = message.exec(line.slice(0, MOST_READ)) ?? [];
  const template = (json ?? logfmt ?? line.slice(0, MOST_READ))
    .replace(colour, '*')
    .replace(calendar, '*')
    .replace(/[^\s"'=,;()[\]{}*]+/g, (word) => (/[\d/@$]|^[a-f]{6,}$|.{25}/.test(word) ? '*' : word))
    .replace(/\*\P{L}*\*/gu, '*')
    .slice(0, MOST_CHARACTERS)
    .replace(/^\P{L}+|\P{L}+$/gu, '');
  return template.length < 3 ? null : template;
}
