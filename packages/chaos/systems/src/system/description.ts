import type { Target } from '@qflow/core';

/** A symbol, so that it survives `{ ...target }` in a user's module and is never serialised. */
const description = Symbol.for('qflow-chaos.description');

/** Keeps a target's description with it, so that a run can mask the credentials in it. */
export const withDescription = <Described extends object>(described: object, target: Described): Described =>
  Object.assign(target, { [description]: described });

export const descriptionOf = (target: Target): unknown => Reflect.get(target, description);
