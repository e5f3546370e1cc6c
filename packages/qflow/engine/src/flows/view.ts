import { cidOf, digestIn } from '../blocks/cid.ts';
import type { MemoryBlocks } from '../blocks/memory.ts';
import type { FlowsView } from '../contract.ts';
import type { LedgerState } from '../ledger/state.ts';
import type { Hash } from '../merkle/domain.ts';
import { get, values } from '../merkle/map.ts';
import { definitionPath, executionPath, flowPath } from './entries.ts';
import { executionIdPattern } from './execution.ts';
import { flowBounds } from './flow-bounds.ts';
import { flowIdPattern } from './flow-codec.ts';

const byId = (one: { readonly id: string }, other: { readonly id: string }): number => (one.id < other.id ? -1 : 1);

/** Reads flows and executions from the last final state. */
export function flowsView(
  hash: Hash,
  memory: MemoryBlocks,
  head: () => { readonly height: number; readonly state: LedgerState },
  underWay: () => number,
): FlowsView {
  return {
    list() {
      const { height, state } = head();
      return { height, flows: [...values(state.flows)].sort(byId) };
    },

    flow(id, version) {
      const { height, state } = head();
      const isName = [id, version ?? id].every((name) => flowIdPattern.test(name) && name.length <= flowBounds.idBytes);
      const named = isName ? (version ?? get(state.flows, flowPath(hash, id))?.versions.at(-1)) : undefined;
      const flow =
        named === undefined ? undefined : get(state.definitions, definitionPath(hash, { id, version: named }));
      return flow === undefined ? null : { height, flow };
    },

    executions({ flow: ofFlow, status: inStatus } = {}) {
      const { height, state } = head();
      const found = [...values(state.executions)].flatMap(({ execution }) => {
        const { id, flow, version, status, leg, stepsTaken, startedAtMs } = execution;
        const isAsked = (ofFlow ?? flow) === flow && (inStatus ?? status) === status;
        return isAsked ? [{ id, flow, version, status, leg, stepsTaken, startedAtMs }] : [];
      });
      return { height, executions: found.sort(byId) };
    },

    execution(id) {
      const { height, state } = head();
      const entry = executionIdPattern.test(id) ? get(state.executions, executionPath(hash, id)) : undefined;
      if (entry === undefined) {
        return null;
      }
      return {
        height,
        execution: entry.execution,
        checkpoints: [...entry.earlier, entry.checkpoint].map((digest) => cidOf(digest)),
      };
    },

    checkpoint(cid) {
      const digest = digestIn(cid);
      return digest === null ? null : memory.get(cidOf(digest));
    },
    underWay,
  };
}
