import type { Outcome } from '@qflow/core';
import { type Operation, parseFlow } from '@qflow/engine';
import { type ContractTest, FORGED } from '@qflow/plugin';
import type { Json } from '@qflow/ports';
import { askAlone } from './ask-alone.ts';
import type { Ask } from './transactions.ts';
import type { HttpRequest, Wire } from './wire.ts';

type Request = ContractTest['rounds'][number][number]['request'];
/** Null when the outcome is unknown, or the request was turned away. */
type Response = { readonly [field: string]: Json } | null;

/** Clients provoke these refusals on purpose (`naming.ts`). The request did not happen, so it is sent anew. */
const provoked = /^(expired|name-taken|its name belongs to another request)/;
const attempts = 3;
const firstPollMs = 100;
/** Statuses that a fault may cause: they say nothing about the request. */
const unavailable: ReadonlySet<number> = new Set([408, 410, 503, 504]);

/** Sends the requests of a contract test, and records the responses. The check `contracts-hold` judges them. */
export async function runContractTest(
  test: ContractTest,
  { wire, first, ask }: { readonly wire: Wire; readonly first: number; readonly ask: Ask },
  withinMs: number,
): Promise<Outcome> {
  const untilMs = wire.nowMs() + Math.min(withinMs, test.withinMs);
  const leftMs = (): number => untilMs - wire.nowMs();
  const responses: Response[] = [];
  let error = 'no response in time';
  let isForged = false;

  async function order(operation: Operation): Promise<Response> {
    for (let attempt = 0; attempt < attempts && leftMs() > 0; attempt++) {
      const outcome = await ask(operation, leftMs(), (result, node) =>
        result.kind === 'refused' && provoked.test(result.reason)
          ? { type: 'fail', error: result.reason, node }
          : { type: 'ok', value: withoutDigests(result), node },
      );
      if (outcome.type === 'ok') return outcome.value as Response;
      error = outcome.error;
      isForged ||= outcome.code === FORGED;
      if (outcome.type === 'info') return null;
      // Over HTTP a refusal of the ledger is an error. A node that lags may refuse a sound expiry.
      const [, reason] = /^(?:conflict|bad-input): (?!expiresAfterView)(.*)/.exec(error) ?? [];
      if (!provoked.test(reason ?? error)) return reason === undefined ? null : { kind: 'refused', reason };
    }
    return null;
  }

  async function endOf(start: number): Promise<Response> {
    const execution = responses.filter((response) => response?.kind === 'execution-started')[start]?.execution;
    for (let pauseMs = firstPollMs; typeof execution === 'string' && pauseMs < leftMs(); pauseMs *= 2) {
      await new Promise<void>((resolve) => wire.after(pauseMs, resolve));
      const response = await order({ kind: 'read-execution', execution });
      if (response?.status !== 'running') return response;
    }
    return null;
  }

  async function overHttp(request: HttpRequest): Promise<Response> {
    const { http } = wire;
    if (http === undefined || leftMs() <= 0) return null;
    const outcome = await askAlone(
      wire,
      { node: first, withinMs: leftMs() },
      (signal) => http(first, request, signal),
      (response) => ({ type: 'ok', value: response === null || unavailable.has(response.status) ? null : response }),
    );
    return outcome.type === 'ok' ? (outcome.value as Response) : null;
  }

  function send(request: Request): Promise<Response> {
    switch (request.kind) {
      case 'await':
        return endOf(Number(request.execution));
      case 'http':
        return overHttp(request as unknown as HttpRequest);
      case 'create-flow':
        return order({ kind: 'create-flow', flow: parseFlow(JSON.stringify(request.flow)) });
      default:
        return order(request as Operation);
    }
  }

  for (const round of test.rounds) {
    responses.push(...(await Promise.all(round.map(({ request }) => send(request)))));
    if (responses.includes(null)) break;
  }
  // `answers-proved` looks for forgeries among the errors.
  if (isForged) return { type: 'info', error, code: FORGED };
  const isServed = responses.some((response) => response !== null);
  return isServed ? { type: 'ok', value: responses } : { type: 'info', error };
}

const withoutDigests = (result: object): Json =>
  Object.fromEntries(Object.entries(result).filter(([, value]) => !(value instanceof Uint8Array)));
