import type { Internal } from '../hooks/wrap.ts';

/** The global function through which the rewritten code of tests gets each callee. */
export const CALL_HOOK = '__qflowChaosCall';

export interface CallSite {
  /** The test awaits this very call, so the adapter may return a promise for it. */
  readonly isAwaited: boolean;
  /** It stands in the body of a test, and not in a set-up or a helper. */
  readonly isOfBody: boolean;
}

/** A function of the project. */
export interface Place {
  readonly file: string;
  /** Such as `Orders.place`. */
  readonly name: string;
}

/** A call that the code of a test is about to make. */
export interface Called {
  readonly callee: Internal;
  readonly self: Internal;
  /** Absent for a function of a library or of the tests. */
  readonly place: Place | undefined;
  readonly args: readonly Internal[];
  readonly site: CallSite;
}

export const callPlainly = ({ callee, self, args }: Pick<Called, 'callee' | 'self' | 'args'>): unknown =>
  Reflect.apply(callee, self, args);
