import type { Target } from '@qflow/core';

/** A field of the target survives `{ ...target }` in a user's module. It is a function, so that no credential is ever serialised. */
interface WithDescription {
  writtenDescription?(): unknown;
}

/** Keeps a target's description with it, so that a run can mask the credentials in it. */
export const withDescription = <Described extends object>(
  description: object,
  target: Described,
): Described & WithDescription => ({
  ...target,
  writtenDescription: () => description,
});

export const descriptionOf = (target: Target & WithDescription): unknown => target.writtenDescription?.();
