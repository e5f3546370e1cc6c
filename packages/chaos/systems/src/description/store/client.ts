import type { Client, Outcome, Promises } from '@qflow/core';
import type { Route } from '../../http/in-turn.ts';
import { transcriptOf } from '../../http/responses.ts';
import { type SenderOptions, sender } from '../../http/sender.ts';
import { contextFor } from '../../operations/context.ts';
import type { Operations } from '../../operations/operations.ts';
import { changesNothing, perform, staysAtNode } from '../../operations/perform.ts';
import type { Transcribed } from '../../system/preflight.ts';
import { isConflictRefused, TRY_CONFLICT } from './conflicts.ts';
import { Exchanges, type Reading, Unserved } from './exchanges.ts';

interface StoreClientOptions extends SenderOptions, Reading {
  readonly operations: Operations<Exchanges>;
  readonly promises: Promises | undefined;
}

/** Serves the operations beyond registers and sets, over HTTP. */
export function storeClient({ operations, promises, ...options }: StoreClientOptions, route: Required<Route>): Client {
  const context = contextFor(options.naming, route.first, promises);
  const toAny = sender(options, route);
  const toOwn = sender(options, { ...route, servers: route.servers.filter(({ index }) => index === route.first) });

  return {
    async apply(operation, withinMs): Promise<Transcribed> {
      const http = new Exchanges(staysAtNode(operation, operations) ? toOwn : toAny, options, withinMs);
      const performed =
        operation.f === TRY_CONFLICT
          ? isConflictRefused(operations as never, http, operation.value).then(
              (value): Outcome => ({ type: 'ok', value }),
            )
          : perform(operations, http, operation, context);
      const outcome = await performed.catch((thrown) => {
        if (!(thrown instanceof Unserved)) throw thrown;
        return changesNothing(operation) ? { ...thrown.outcome, type: 'fail' as const } : thrown.outcome;
      });
      const { last } = http;
      return { ...outcome, ...(last && { node: last.node, transcript: transcriptOf(last.answer, last.request) }) };
    },
    close() {
      toAny.close();
      toOwn.close();
    },
  };
}
