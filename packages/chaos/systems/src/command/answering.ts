import type { Observation, PreparedTarget, PrepareRequest } from '@qflow/core';
import { named, namingFor } from '../system/naming.ts';
import type { SystemOptions } from './system.ts';

/** How nodes are asked, deployed or attached to. */
export function answering(
  { runId }: Pick<PrepareRequest, 'runId'>,
  { observe, client }: Pick<SystemOptions, 'observe' | 'client'>,
): PreparedTarget {
  const naming = namingFor(runId);
  return {
    observe: async (node, endpoint, withinMs) => ({
      node,
      ...(await (observe?.(endpoint, withinMs, node) ?? answersAtAll(endpoint, withinMs))),
    }),
    ...(client === undefined ? {} : { client: (request) => named(client(request, naming), naming) }),
  };
}

async function answersAtAll(endpoint: string, withinMs: number): Promise<Omit<Observation, 'node'>> {
  const over = new AbortController();
  const limit = setTimeout(() => over.abort(new Error(`no answer within ${withinMs} ms`)), withinMs);
  try {
    const response = await fetch(endpoint, { signal: over.signal, redirect: 'manual' });
    await response.body?.cancel();
    return { answered: true };
  } catch (thrown) {
    const { cause, message } = thrown as Error;
    return { answered: false, cause: (cause instanceof Error && cause.message) || message };
  } finally {
    clearTimeout(limit);
  }
}
