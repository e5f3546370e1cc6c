import type { TestOptions } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    skipReason?: string;
  }
}

/** Options of a test or suite that is skipped for `reason`, unless that is null. The reason names what to install. */
export const unless = (reason: string | null): TestOptions =>
  reason === null ? {} : { skip: true, meta: { skipReason: reason } };

/** The same for a condition: `needs(hasPrlimit, 'prlimit: apt-get install util-linux')`. */
export const needs = (isMet: boolean, requirement: string): TestOptions =>
  unless(isMet ? null : `needs ${requirement}`);
