import type { FixChange, Frame } from '@qflow/core';
import { isEqual, uniqWith } from 'es-toolkit';
import type { Findings } from '../findings/findings.ts';
import { type Change, callsBetween } from './candidate.ts';
import type { Success } from './trial.ts';
import { codeOf, hasExplicitCommits } from './wording.ts';

/** A change that has worked, with its lines and in the terms of their library. */
export async function located(
  { kind, request, call, last }: Change,
  names: Success['names'],
  findings: Pick<Findings, 'siteOf'>,
): Promise<FixChange> {
  const { frames, source, library } = await findings.siteOf(request, call);
  if (last === undefined) {
    const subject =
      kind === 'unique-index' && names !== undefined
        ? { table: names.table, columns: [...names.columns] }
        : { table: call.touches[0] ?? '', call: call.shape };
    return { kind, ...frames[0], ...subject, library, code: codeOf({ kind, library, ...subject }, call, source) };
  }
  const [from, until] = spanOf(frames, (await findings.siteOf(request, last)).frames);
  const commits: Frame[] = [];
  for (const one of hasExplicitCommits(library) ? callsBetween(request, call, last) : [])
    if (one.kind === 'commit' && one.to === call.to)
      commits.push(...(await findings.siteOf(request, one)).frames.slice(0, 1));
  return {
    kind,
    ...from,
    ...(until && { until }),
    ...(commits.length > 0 && { commits: uniqWith(commits, isEqual) }),
    library,
    code: codeOf({ kind, library }, call),
  };
}

/** A transaction is a block of one function, so its lines are those of the innermost function that leads to both calls. */
export function spanOf(
  first: readonly Frame[],
  last: readonly Frame[],
): readonly [from?: Frame | undefined, until?: Frame | undefined] {
  for (const [depth, from] of first.entries()) {
    // Only their callers tell two functions without a name apart.
    const until = last.find(
      ({ file, function: name }, own) =>
        file === from.file &&
        name === from.function &&
        (name !== undefined || isEqual(last.slice(own + 1), first.slice(depth + 1))),
    );
    // One helper that sends both calls on the same line is no such function.
    if (until !== undefined && (from.line ?? 0) < (until.line ?? 0)) return [from, until];
  }
  return [first[0], last[0]];
}

/** Whether one transaction has all lines of another, and more. */
export function contains(outer: FixChange, inner: FixChange): boolean {
  const frames = [outer, outer.until, inner, inner.until];
  const [from = 0, until = 0, ownFrom = 0, ownUntil = 0] = frames.map((frame) => frame?.line);
  const isOneFunction = frames.every(
    (frame) => frame && frame.file === outer.file && frame.function === outer.function,
  );
  return (
    outer.kind === inner.kind &&
    isOneFunction &&
    from <= ownFrom &&
    until >= ownUntil &&
    until - from > ownUntil - ownFrom
  );
}
