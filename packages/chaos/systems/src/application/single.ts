import type { Json, Operation } from '@qflow/checkers';
import { type ClusterNode, type Outcome, REFUSED, type WorkloadRun } from '@qflow/core';
import { documentOf } from '../http/fields.ts';
import { allHolesOf, fieldsIn } from '../http/request-template.ts';
import { type Application, urlOf } from './application.ts';
import { wrongField } from './expectations.ts';
import type { ItemOperation } from './operations.ts';
import type { Item } from './written.ts';

/** One use of an operation, on an item that the caller keeps. So two requests can start from the same item. */
export interface Use {
  readonly operation: ItemOperation;
  readonly key: string;
  readonly value: string;
  readonly item: Item;
}

export interface Reply {
  /** `refused`: with a status or a text under that key. `silent`: no response came in time. */
  readonly kind: 'accepted' | 'refused' | 'failed' | 'silent';
  /** 0 without a response. */
  readonly status: number;
  readonly body: Json;
  readonly outcome: Outcome;
  /** With the fields of the response. */
  readonly use: Use;
}

export type WholeOutcome = Outcome & { readonly text?: string; readonly item?: Item };

/** @param after the use whose item it goes on with. The fields of an earlier use of the same operation are left out. */
export function useOf(operation: ItemOperation, key: string, value: string, after?: Use): Use {
  const { name } = operation;
  const { fields = {}, values = [] } = after?.item ?? {};
  const others = Object.entries(fields).filter(([field]) => field.split(/[.:]/)[0] !== name);
  const own = { [`${name}:key`]: key, [`${name}:value`]: value };
  return { operation, key, value, item: { fields: { ...Object.fromEntries(others), ...own }, values } };
}

/** Whether the operation has this request, and its responses have given every field for it. */
export function canSend({ operation, item }: Use, request: 'read' | 'count'): boolean {
  const template = request === 'read' ? operation.read : operation.once?.ask;
  return template !== undefined && fieldsIn(operation.name, allHolesOf(template)).every((hole) => hole in item.fields);
}

export async function sendSingle(
  application: Application,
  { apply, cluster }: WorkloadRun,
  { use, request, to, withinMs }: { use: Use; request: 'write' | 'read' | 'count'; to: ClusterNode; withinMs: number },
): Promise<Reply> {
  const { operation, key, item } = use;
  const service = request === 'count' ? operation.once?.ask?.service : undefined;
  const url = service === undefined ? null : await urlOf(application, service, cluster);
  const [f, sent] = request === 'write' ? [operation.name, use.value] : [request, { of: operation.name, url }];
  const write = { ...operation.write };
  const outcome: WholeOutcome = await apply(
    to,
    { f, key, value: { sent, item: { ...item }, write } as Json },
    withinMs,
  );
  return {
    kind: kindOf(outcome),
    status: Number(outcome.exchange?.status ?? 0),
    body: documentOf(outcome.text ?? ''),
    outcome,
    use: { ...use, item: outcome.item ?? item },
  };
}

function kindOf(outcome: Outcome): Reply['kind'] {
  // A success without its id still tells the client that the write has happened.
  if (outcome.type === 'ok' || outcome.exchange?.lacks !== undefined) return 'accepted';
  if (outcome.error === REFUSED) return 'refused';
  return outcome.cause === 'timeout' ? 'silent' : 'failed';
}

/** Whether the response to a read or a count shows an acknowledged write as the description promises it. */
export function showsPromised({ outcome, use: { operation, value } }: Reply, request: 'read' | 'count'): boolean {
  if (outcome.type !== 'ok' || outcome.exchange?.count === 0) return false;
  const { effect, hasValue, becomes } = operation;
  if (request === 'count') return true;
  if (effect === 'gone') return outcome.value === null;
  if (effect === 'stored' && (hasValue ? outcome.value !== value : outcome.value === null)) return false;
  const read = { result: outcome.value, completion: outcome } as Operation;
  return becomes === undefined || wrongField(read, becomes) === null;
}
