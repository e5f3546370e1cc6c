import type { Grammar } from '../wire/framer.ts';

const MAX_LINES = 100;
const verbs = ['EHLO', 'HELO', 'STARTTLS', 'AUTH', 'MAIL', 'RCPT', 'DATA', 'BDAT', 'RSET', 'NOOP', 'QUIT'] as const;

export type Verb = (typeof verbs)[number] | 'other';

/** Any other line may be a password, so none of its text is kept. */
export function verbOf(line: string): Verb {
  const word = line.split(' ', 1)[0]!.toUpperCase();
  return verbs.find((verb) => verb === word) ?? 'other';
}

/** A hyphen behind the code announces a further line (RFC 5321, section 4.2.1). */
export function* reply(): Grammar<{ readonly code: number; readonly texts: readonly string[] }> {
  for (const texts: string[] = []; ;) {
    const line = yield 'line';
    if (texts.length < MAX_LINES) texts.push(line.slice(4));
    if (line[3] !== '-') return { code: Number(line.slice(0, 3)), texts };
  }
}

export const isPositive = (code: number): boolean => code >= 200 && code < 400;

/** FTP begins with USER or AUTH TLS, and LMTP, which replies once for each recipient, with LHLO. */
export function opensSession(first: Buffer): boolean {
  const start = first.toString('latin1', 0, 4).toUpperCase();
  return verbs.some((verb) => verb !== 'AUTH' && verb.startsWith(start));
}
