import { groupsOf } from '@qflow/core';
import { hasSucceeded, type Observation, type Statements } from '../observation.ts';

const writes = (one: Observation): boolean => hasSucceeded(one) && one.statements.summary !== '';

/**
 * Keeps the requests, and the calls that are entries.
 * @param run the ids of the functions that have called a store inside a request or a task
 * @param guesses false where no race runs, since a guessed function gets no other case
 */
export function entriesAmong(
  all: readonly Observation[],
  run: ReadonlySet<string>,
  guesses: boolean,
): readonly Observation[] {
  // Many tasks, commands and server actions only read, or only send a mail. A user who names a function wants to hear why it stays untested.
  const writing = new Set(all.filter(writes).map(({ endpoint }) => endpoint));
  // The unit test of a handler often mocks all its stores, and a server in the tests may only stand for a provider.
  const storing = new Set(all.flatMap(({ endpoint, statements }) => (statements.all.length > 0 ? endpoint : [])));
  function isKnownEntry({ kind, endpoint, isGuessed, isDeclared, mayBeStandIn }: Observation): boolean {
    if (kind === 'task' || kind === 'command' || isDeclared) return writing.has(endpoint);
    return kind === 'function' ? !isGuessed : !mayBeStandIn || storing.has(endpoint);
  }
  const known = all.filter(isKnownEntry);
  const guessed = guesses ? all.filter((one) => one.isGuessed && writes(one)) : [];

  const ofKnown = [...new Set(known.map(({ statements }) => statements))];
  const isRunByEntry = ({ code, statements }: Observation): boolean =>
    code === undefined ? ofKnown.some((whole) => isPartOf(statements, whole)) : run.has(code);
  const inner = new Set(
    groupsOf(guessed, ({ endpoint, statements }) => `${endpoint} ${statements.digest}`).flatMap(([first]) =>
      isRunByEntry(first) ? first.endpoint : [],
    ),
  );
  const outermost = guessed.filter(({ endpoint }) => !inner.has(endpoint));

  const inOrder = (some: readonly Observation[]) => some.toSorted((one, other) => one.order - other.order);
  const lastOfTest = new Map(inOrder([...known, ...guessed]).map(({ test, endpoint }) => [test, endpoint]));
  const tested = outermost.filter((one) => !isSetUp(one.statements, lastOfTest.get(one.test) !== one.endpoint));
  return inOrder([...known, ...tested]);
}

const isPartOf = (part: Statements, whole: Statements): boolean => part.all.every((one) => whole.all.includes(one));

/** Whether a function only prepares its test, as a factory does. @param isFollowed its test goes on to another entry */
function isSetUp({ all }: Statements, isFollowed: boolean): boolean {
  const onlyAdds = all.every(({ verb }) => verb === undefined || verb === 'adds');
  const readsNothing = all.every(({ verb, isOfSchema }) => verb !== undefined || isOfSchema);
  const prepares = isFollowed || all.some(({ isOfSchema }) => isOfSchema);
  return prepares ? onlyAdds || readsNothing : onlyAdds && readsNothing;
}
