import { Misuse, parseDuration } from '@qflow/core';

/** In milliseconds. @throws Misuse */
export function shrinkTimeOf(text: string | undefined, flag: string, usualMs = 60_000): number {
  const withinMs = text === undefined ? usualMs : parseDuration(text, 's');
  if (withinMs !== null && withinMs > 0) return withinMs;
  throw new Misuse(
    flag,
    `${flag} is "${text}"; allowed is a time above 0, such as 60s or 5m; a bare number counts seconds`,
  );
}
