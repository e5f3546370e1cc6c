import type { Frame } from '@qflow/core';

const isSame = (one: Frame, other: Frame | undefined): boolean =>
  one.function === other?.function && one.file === other?.file && one.line === other?.line;

/**
 * A stack without the application's own wrapper around its driver. The innermost frames that another statement also passes through
 * cannot be the place of this one.
 * @param others the stacks of other statements
 * @param isOfMapper its innermost line calls a mapper, which may send several statements for that one call
 */
export function withoutWrapper(
  stack: readonly Frame[],
  others: readonly (readonly Frame[])[],
  isOfMapper = false,
): readonly Frame[] {
  const shared = others.map((other) => stack.findIndex((frame, depth) => !isSame(frame, other[depth])));
  // Equal stacks are one line that sends several statements, unless no statement has any other stack.
  if (!isOfMapper && shared.length > 1 && shared.every((count) => count < 0) && stack.length === 1) return [];
  const counts = shared.filter((count) => count > 0);
  return counts.length === 0 ? stack : stack.slice(Math.min(...counts));
}
