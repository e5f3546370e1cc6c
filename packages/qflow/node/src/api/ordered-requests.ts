import type { ServerResponse } from 'node:http';
import type { HttpBindings } from '@hono/node-server';
import {
  type Answer,
  type DoubtReason,
  encodeRequest,
  type FailureReason,
  Malformed,
  type Node,
  type Operation,
  orMalformed,
  type Request,
} from '@qflow/engine';
import type { Context } from 'hono';
import type { NodeConfiguration } from '../configuration/configuration.ts';
import { answerText } from './answer-json.ts';
import { ApiError, badInput } from './api-error.ts';
import { removedError } from './removed.ts';
import { type GivenIdentity, requestIdentities } from './request-identity.ts';

/** How routes hand a client's operation to the cluster. */
export interface OrderedRequests {
  /** What the body of a request may have at most. */
  readonly bodyBytes: number;
  /** Orders the operation and answers with its result and proof. @throws ApiError */
  carryOut(context: Context, identity: GivenIdentity, operation: Operation): Promise<Response>;
  /**
   * The same past the router: `answer` gets the JSON, or why there is none, in the turn in which the node knows.
   * @param outgoing whoever waits for it is gone when this closes
   * @throws ApiError
   */
  ask(
    outgoing: ServerResponse,
    identity: GivenIdentity,
    operation: Operation,
    answer: (given: string | ApiError) => void,
  ): void;
}

const doubts: Readonly<Record<DoubtReason, readonly [status: 409 | 410, message: string]>> = {
  'proof-gone': [
    410,
    'the request took its place in a block that this node no longer keeps: another node may still prove it',
  ],
  forgotten: [410, 'this node does not have the blocks in which the request may have taken its place'],
  'name-taken': [
    409,
    'another request of this client has this sequence: this one may still take its place once that one has expired',
  ],
};

export function orderedRequests(
  node: Node,
  { self, limits, api }: Pick<NodeConfiguration, 'self' | 'limits' | 'api'>,
  { refusing, givingUp }: { readonly refusing: AbortSignal; readonly givingUp: AbortSignal },
): OrderedRequests {
  const identify = requestIdentities(self, limits.expiryViews, () => node.status());
  // A signal walks through all of its listeners to add or remove one.
  const toStop = new Set<() => void>();
  givingUp.addEventListener('abort', () => {
    for (const stop of toStop) stop();
  });

  /** Hears the outcome `info` when no answer comes in time: the request may still take its place. */
  function submit(request: Request, outgoing: ServerResponse, hear: (answer: Answer | ApiError) => void): void {
    if (refusing.aborted) {
      throw new ApiError(503, 'stopping', 'the node is stopping: ask another one');
    }
    let waiting: { withdraw(): void } | undefined;
    let isOver = false;
    const over = () => {
      isOver = true;
      clearTimeout(timer);
      outgoing.off('close', onGone);
      toStop.delete(onStopping);
      waiting?.withdraw();
    };
    const giveUp = (code: string, message: string) => {
      over();
      hear(new ApiError(504, code, message, { outcome: 'info' }));
    };
    const onGone = () => giveUp('gone', 'the client has gone');
    const onStopping = () => giveUp('stopping', 'the node stopped before the answer came: nobody can tell yet');
    const timer = setTimeout(
      () => giveUp('timeout', `no answer within ${api.requestTimeoutMs} ms: nobody can tell yet`),
      api.requestTimeoutMs,
    );
    outgoing.once('close', onGone);
    toStop.add(onStopping);

    waiting = node.submit(request, (answer) => {
      if (!isOver) {
        over();
        hear(answer);
      }
    });
  }

  function failed(reason: FailureReason, request: Request): ApiError {
    switch (reason) {
      case 'expired':
        return new ApiError(410, reason, 'the request has expired: it surely did not and will not happen', {
          path: 'expiresAfterView',
        });
      case 'overloaded':
        return new ApiError(503, reason, 'too much waits to be done already: try again later');
      case 'name-taken':
        return new ApiError(409, reason, `sequence ${request.sequence} of ${request.client} is another request's`, {
          path: 'sequence',
        });
      case 'no-quorum':
        return new ApiError(503, reason, 'too few voting nodes are connected: try another node, or see qflow health');
      case 'removed':
        return removedError();
      case 'storage-failed':
        return new ApiError(503, reason, 'the node is failing, and its events say why: ask another one');
      case 'forged':
        return request.operation.kind === 'approve'
          ? badInput({ path: 'approval.signature', message: 'is not that of the validator for this change' })
          : badInput({ path: 'signature', message: 'is not that of the client for this request' });
      case 'refused':
        return (
          outOfBounds(request) ??
          new ApiError(
            413,
            reason,
            `a request may have ${limits.requestBytes} bytes and expire ${limits.expiryViews} views ahead`,
          )
        );
    }
  }

  function doubtful(reason: DoubtReason): ApiError {
    const [status, message] = doubts[reason];
    return new ApiError(status, reason, message, { outcome: 'info' });
  }

  /** What the client gets. */
  function said(answer: Answer, request: Request): string | ApiError {
    if (answer.outcome === 'fail') {
      return failed(answer.reason, request);
    }
    if (answer.outcome === 'info') {
      return doubtful(answer.reason);
    }
    if (answer.result.kind === 'expired') {
      return failed('expired', request);
    }
    return answer.result.kind === 'refused' ? new ApiError(409, 'conflict', answer.result.reason) : answerText(answer);
  }

  const ask: OrderedRequests['ask'] = (outgoing, identity, operation, answer) => {
    const request = { operation, ...identify(identity) };
    submit(request, outgoing, (given) => answer(given instanceof ApiError ? given : said(given, request)));
  };

  return {
    // JSON may write one byte as six: \u0001.
    bodyBytes: 6 * limits.requestBytes + 4096,
    ask,

    async carryOut(context, identity, operation) {
      const { outgoing } = context.env as HttpBindings;
      const text = await new Promise<string>((resolve, reject) =>
        ask(outgoing, identity, operation, (given) => (typeof given === 'string' ? resolve(given) : reject(given))),
      );
      return context.body(text, 200, { 'content-type': 'application/json' });
    },
  };
}

/** Names the field for which a request has no form; null when it has one. */
function outOfBounds(request: Request): ApiError | null {
  const bytes = orMalformed(() => encodeRequest(request));
  return bytes instanceof Malformed
    ? badInput({ path: bytes.path.replace(/^operation\./, ''), message: bytes.problem })
    : null;
}
