import type { Digest } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import { struct } from '../codec/composites.ts';
import { text, uint } from '../codec/scalars.ts';
import { hex } from '../consensus/digest.ts';
import { checkFlow } from '../flows/check-flow.ts';
import { definitionPath, executionPath, type FlowEntry, flowPath } from '../flows/entries.ts';
import { isOver } from '../flows/execution.ts';
import type { Flow } from '../flows/flow.ts';
import { registryBounds } from '../flows/flow-bounds.ts';
import { flowDigest } from '../flows/flow-codec.ts';
import { begin, control } from '../flows/interpreter.ts';
import { pathText } from '../flows/problem.ts';
import type { Hash } from '../merkle/domain.ts';
import { get, remove, set, values } from '../merkle/map.ts';
import { commitLeg } from './commit-leg.ts';
import type { Effect } from './effect.ts';
import { openExecution, publish, replace } from './execution-change.ts';
import { clientCodec } from './fields.ts';
import type { FlowParts } from './flow-parts.ts';
import type { FlowOperation, Request, Result } from './request.ts';
import { revisionOf } from './revision.ts';
import type { LedgerState } from './state.ts';
import type { Transition } from './transition.ts';

/** Carries out one operation on flows. Refuses whole: what is refused has changed nothing. */
export function applyFlowOperation(
  parts: FlowParts,
  transition: Transition,
  request: Request,
  operation: FlowOperation | Extract<Effect, { readonly kind: 'publish-event' }>,
): Result {
  switch (operation.kind) {
    case 'create-flow':
      return createFlow(parts.hash, transition, operation.flow);
    case 'start-flow':
      return startFlow(parts.hash, transition, request, operation);
    case 'control-execution':
      return controlExecution(parts.hash, transition, operation);
    case 'read-execution':
      return readExecution(parts.hash, transition, operation.execution);
    case 'publish-event':
      return {
        kind: 'event-published',
        executions: publish(parts.hash, transition, operation.event, operation.payload),
      };
    case 'commit-leg':
      return commitLeg(parts, transition, operation);
  }
}

const refused = (reason: string): Result => ({ kind: 'refused', reason });

function createFlow(hash: Hash, transition: Transition, flow: Flow): Result {
  const [problem] = checkFlow(flow);
  if (problem !== undefined) {
    return refused(`${pathText(problem.path)} ${problem.problem}`.trim().slice(0, 300));
  }
  const { id, version, owner } = flow;
  const { state } = transition;
  const known = get(state.flows, flowPath(hash, id));
  if (known !== undefined && known.owner !== owner) {
    return refused(`flow "${id}" belongs to another owner`);
  }
  if (known?.versions.includes(version) === true) {
    return refused(`flow "${id}" has a version "${version}" already`);
  }
  const isFull = known !== undefined && known.versions.length >= registryBounds.versions;
  if (isFull && revisionOf(state) === 0) {
    return refused(`flow "${id}" has ${registryBounds.versions} versions, which is the most`);
  }
  const retired = isFull ? oldestUnused(state, known) : undefined;
  if (isFull && retired === undefined) {
    return refused(
      `executions use all ${registryBounds.versions} versions of flow "${id}": let those of one end, or abort them`,
    );
  }
  const versions = [...(known?.versions ?? []).filter((one) => one !== retired), version];
  const kept =
    retired === undefined
      ? state.definitions
      : remove(state.definitions, definitionPath(hash, { id, version: retired }));
  transition.state = {
    ...state,
    flows: set(state.flows, flowPath(hash, id), { id, owner, versions }),
    definitions: set(kept, definitionPath(hash, flow), flow),
  };
  transition.happen('flow-created', { flow: id, version, ...(retired === undefined ? {} : { retired }) });
  return { kind: 'flow-created', flow: id, version, definition: flowDigest(hash, flow) };
}

function oldestUnused({ executions }: LedgerState, { id, versions }: FlowEntry): string | undefined {
  const used = new Set<string>();
  for (const { execution } of values(executions)) {
    if (execution.flow === id && !isOver(execution)) used.add(execution.version);
  }
  return versions.find((version) => !used.has(version));
}

const executionNameCodec = struct({ purpose: text({ atMost: 32 }), client: clientCodec, sequence: uint() });

/** Follows from the name of the request that starts it, so that whoever asks knows it before the answer. */
export const executionIdOf = (hash: Hash, { client, sequence }: Pick<Request, 'client' | 'sequence'>): string =>
  hex(hash(encode(executionNameCodec, { purpose: 'qflow execution', client, sequence }))).slice(0, 32);

function startFlow(
  hash: Hash,
  transition: Transition,
  request: Request,
  { flow: id, version: asked, input, startedAtMs }: Extract<FlowOperation, { kind: 'start-flow' }>,
): Result {
  const { state } = transition;
  const version = asked ?? get(state.flows, flowPath(hash, id))?.versions.at(-1);
  const flow = version === undefined ? undefined : get(state.definitions, definitionPath(hash, { id, version }));
  if (flow === undefined) {
    return refused(asked === null ? `there is no flow "${id}"` : `there is no version "${asked}" of a flow "${id}"`);
  }
  const execution = executionIdOf(hash, request);
  if (get(state.executions, executionPath(hash, execution)) !== undefined) {
    return refused(`execution ${execution} exists already: this client has used this sequence before`);
  }
  const begun = begin(flow, { id: execution, definition: flowDigest(hash, flow), input, startedAtMs });
  return openExecution(hash, transition, flow, begun);
}

function controlExecution(
  hash: Hash,
  transition: Transition,
  { execution: id, control: action }: Extract<FlowOperation, { kind: 'control-execution' }>,
): Result {
  const entry = get(transition.state.executions, executionPath(hash, id));
  if (entry === undefined) {
    return refused(`there is no execution ${id}`);
  }
  const changed = control(entry.execution, action);
  if (changed === null) {
    return refused(`execution ${id} is ${entry.execution.status}, so it cannot ${action}`);
  }
  replace(hash, transition, entry, changed);
  if (!isOver(changed)) {
    transition.happen(action === 'pause' ? 'execution-paused' : 'execution-resumed', { execution: id });
  }
  return readExecution(hash, transition, id);
}

function readExecution(hash: Hash, { state }: Transition, id: string): Result {
  const entry = get(state.executions, executionPath(hash, id));
  if (entry === undefined) {
    return refused(`there is no execution ${id}`);
  }
  const { status, leg, output } = entry.execution;
  const checkpoint: Digest = entry.checkpoint;
  return { kind: 'execution', execution: id, status, leg, checkpoint, output };
}
