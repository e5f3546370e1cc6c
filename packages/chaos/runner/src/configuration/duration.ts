import { parseDuration } from '@qflow/core';
import * as z from 'zod';

/** Bare numbers count milliseconds, and nobody means so few of them: the flag counts seconds. */
const LEAST_BARE_MS = 1_000;

const examples = 'such as 90s, 5m or 1500ms';

const time = (why: (text: string) => string | null) =>
  z.union([z.number(), z.string()], `must be a time, ${examples}`).superRefine((said, context) => {
    const message = why(String(said).trim());
    if (message !== null) context.addIssue({ code: 'custom', message });
  });

/** A duration in a file: milliseconds, or a number with its unit. */
export const duration = time(whyNone);

/** A duration that may be 0. */
export const offset = time((text) => (millisecondsOf(text) === 0 ? null : whyNone(text)));

/** NaN for a value that the schemas refuse. */
export const millisecondsOf = (said: string | number): number => parseDuration(String(said), 'ms') ?? Number.NaN;

function whyNone(text: string): string | null {
  const lastsMs = parseDuration(text, 'ms');
  if (lastsMs === null) return `must be a number with one unit, ${examples}, and is ${text}`;
  if (lastsMs <= 0) return `must be a time above 0, ${examples}`;
  const isBare = /^[\d.]+$/.test(text);
  if (!isBare || lastsMs >= LEAST_BARE_MS) return null;
  return `a bare number counts milliseconds; write ${text}s, or ${text}ms where that is meant`;
}
