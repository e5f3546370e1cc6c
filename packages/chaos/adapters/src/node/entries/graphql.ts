import { onSource } from '../hooks/esm.ts';
import type { Internal } from '../hooks/wrap.ts';
import { isOfCaseOrRequest } from '../pause/gate.ts';
import { position } from '../runners/progress.ts';
import { copyOf } from './arguments.ts';
import { reported } from './errors.ts';
import { type Outcome, offer, standingFor } from './offer.ts';

const FAILS: Outcome = { status: 500 };

const outcomeOf = (result: unknown): Outcome => ({
  status: 200,
  body: JSON.stringify(result, (_, value) => (typeof value === 'bigint' ? String(value) : value)),
});

/** The arguments whose execution the adapter has begun itself. */
const own = new WeakSet<object>();

/** `graphql()`, Apollo's `executeOperation` and Yoga all end in a function `execute`. */
export function hookGraphql(): void {
  const patch = {
    url: /\/node_modules\/(graphql|@graphql-tools\/executor\/\w+)\/execution\/execute\.m?js$/,
    find: /function execute\(args\) \{/,
    put: '$& const offered = HOOK(execute, args); if (offered) return offered;',
  };
  onSource(patch, (_, execute, args) => {
    const query = args?.document?.loc?.source.body;
    if (query === undefined || own.has(args) || position.test === undefined || isOfCaseOrRequest()) return undefined;
    function executeWith(changes: object): Internal {
      const changed = { ...args, ...changes };
      own.add(changed);
      return execute(changed);
    }
    const { operationName, variableValues: variables } = args;
    return offer({
      ...standingFor({ kind: 'graphql', name: '' }, String(outcomeOf({ query, operationName, variables }).body)),
      mayWait: true,
      proceed: () => executeWith({}),
      outcomeOf,
      outcomeOfError: () => FAILS,
      prepare: () => async () => {
        try {
          const contextValue = copyOf(args.contextValue, 1);
          return outcomeOf(await executeWith({ variableValues: copyOf(variables), contextValue }));
        } catch (error) {
          return reported(error, FAILS);
        }
      },
    });
  });
}
