import type { Client, Outcome } from '@qflow/core';
import { Malformed, type Request, toleratedFaults } from '@qflow/engine';
import type { ContractTest } from '@qflow/plugin';
import { DISK_FULL, FORGED } from '@qflow/plugin';
import type { Verifier } from '@qflow/ports';
import type { AnswerCheck } from './answer-check.ts';
import { approveNewcomer } from './approve-newcomer.ts';
import { askBlock, isAboutBlocks } from './blocks.ts';
import { askBroadcast, isAboutBroadcast, type Reader } from './broadcast.ts';
import { runContractTest } from './contracts.ts';
import { askDocument, documentQuestionOf, spreadEntry } from './documents.ts';
import {
  executionOperationOf,
  executionOutcomeOf,
  isAboutExecution,
  noteStart,
  type StartedExecutions,
} from './executions.ts';
import { Giving } from './giving.ts';
import { lockOperationOf, lockOutcomeOf, tenureOf, writeUnderLock } from './locks.ts';
import { type NamingOptions, naming } from './naming.ts';
import { NoSuchOperation, operationOf, outcomeOf } from './operations.ts';
import { isOperatorRequest, sendOperatorRequest } from './operator-requests.ts';
import { launch } from './programs.ts';
import { believing, eitherOf, isChange, ofEither } from './rash.ts';
import { releaseSeats } from './release-seats.ts';
import { type Operators, replaceSeat } from './replace-seat.ts';
import type { RetryBudget } from './retry-budget.ts';
import { type Ask, type Conclude, carryOut, planOf } from './transactions.ts';
import { versionedOperationOf, versionedOutcomeOf } from './versions.ts';
import type { Reply, Wire } from './wire.ts';
import { outcomeOfFailure } from './wire.ts';

/** What the clients of one cluster know together: how far its chain has come. */
interface LatestView {
  view: number;
  readonly executions?: StartedExecutions;
}

interface ClientOptions extends NamingOptions {
  /** Index of the node that is asked first. */
  readonly first: number;
  readonly wire: Wire;
  /** By which blocks are named. */
  readonly hash: Verifier['hash'];
  /** Null takes nodes at their word. */
  readonly check: AnswerCheck | null;
  readonly latest: LatestView;
  /** Shared by the clients of one cluster. */
  readonly retries: RetryBudget;
  readonly operators: Operators;
  /** For changes it asks one node only and believes its refusal, or two nodes at once. */
  readonly isRash?: boolean;
  onClose(): void;
}

/**
 * The next node is asked when one kept silent for this share of the operation's time; it may answer still. Not sooner:
 * asking twice loads a system that is slow already.
 */
const timeoutShare = 0.5;
/**
 * Between rounds in which every node refused: longer each time up to the last, since a cluster that serves nobody yet is not
 * helped by being asked.
 */
const pausesMs = [50, 100, 200, 400];
/** After nodes that were overloaded. Then it is given up: refusing costs a cluster time that it does not have. */
const overloadPausesMs = [250, 500];

/**
 * A client of Qflow's registers, alone, several in a transaction or under a lock, of its flows, documents, broadcast and blocks. For
 * registers, flows and pins it asks one node after another under one identity, so that the request takes effect once, whoever takes it. An
 * outcome is `fail` only when no node can have taken it, or its identity has expired.
 */
export function qflowClient(options: ClientOptions): Client {
  const names = naming(options);
  let isClosed = false;
  const reader: Reader = { place: 0 };

  const ask: Ask = (operation, withinMs, conclude) => {
    const request = names.named(operation);
    const concluding: Conclude = (...answer) => {
      names.usedUp(request);
      return conclude(...answer);
    };
    const around = (one: Request, other: Partial<ClientOptions> = {}) =>
      askAround({ ...options, ...other }, one, withinMs, concluding);
    if (options.isRash !== true || !isChange(request)) return around(request);
    const twin = names.twinOf(request);
    if (twin === null) return around(request, { wire: believing(options.wire) });
    const check = options.check && ofEither(options.check, [request, twin]);
    return eitherOf([around(request, { check }), around(twin, { check, first: options.first + 1 })]);
  };

  return {
    async apply(operation, withinMs) {
      try {
        if (isOperatorRequest(operation)) {
          return await sendOperatorRequest({ ...options, named: names.named }, operation, withinMs);
        }
        if (operation.f === 'replace') {
          const asking = { wire: options.wire, ask };
          return await replaceSeat(options.operators, asking, operation.value as number, withinMs);
        }
        if (operation.f === 'release-seats') {
          return await releaseSeats(options.operators, { wire: options.wire, ask }, options.first, withinMs);
        }
        if (operation.f === 'approve') {
          return await approveNewcomer(options.operators, ask, operation.value as number, withinMs);
        }
        if (operation.f === 'launch') {
          return await launch(operation, ask, options.wire, withinMs);
        }
        if (operation.f === 'contract') {
          return await runContractTest(operation.value as ContractTest, { ...options, ask }, withinMs);
        }
        if (operation.f === 'spread') {
          return await spreadEntry(options.wire, options.first, operation, withinMs);
        }
        const question = documentQuestionOf(operation);
        if (question !== null) {
          return await askDocument(options.wire, options.first, question, operation, withinMs);
        }
        if (isAboutBroadcast(operation)) {
          return await askBroadcast(options.wire, options.first, reader, operation, withinMs);
        }
        if (isAboutBlocks(operation)) {
          return await askBlock({ ...options, ask }, operation, withinMs);
        }
        const tenure = tenureOf(operation);
        if (tenure !== null) {
          return await writeUnderLock(tenure, ask, options.wire, withinMs);
        }
        const asked = lockOperationOf(operation);
        if (asked !== null) {
          return await ask(asked, withinMs, (result, node) => lockOutcomeOf(operation, result, node));
        }
        const versioned = versionedOperationOf(operation);
        if (versioned !== null) {
          return await ask(versioned, withinMs, versionedOutcomeOf);
        }
        const { executions = new Map() } = options.latest;
        if (isAboutExecution(operation)) {
          const wanted = executionOperationOf(operation, executions);
          if (wanted !== null) return await ask(wanted, withinMs, executionOutcomeOf);
          return { type: 'fail', error: `nobody knows that "${operation.key}" has begun` };
        }
        const plan = planOf(operation);
        if (plan !== null) {
          return await carryOut(plan, ask, withinMs);
        }
        const outcome = await ask(operationOf(operation), withinMs, (result, node) =>
          outcomeOf(operation, result, node),
        );
        noteStart(operation, outcome, executions);
        return outcome;
      } catch (error) {
        if (error instanceof NoSuchOperation || error instanceof Malformed) {
          return { type: 'fail', error: error.message };
        }
        throw error;
      }
    },
    close() {
      if (!isClosed) {
        isClosed = true;
        options.onClose();
      }
    },
  };
}

function askAround(
  { first, wire, check, latest, retries }: ClientOptions,
  request: Request,
  withinMs: number,
  conclude: Conclude,
): Promise<Outcome> {
  return new Promise((resolve) => {
    /** How to end everything that still waits: for an answer, or for the time to ask another node. */
    const endings = new Set<() => void>();
    /** Askings whose node may have taken the request. */
    let doubts = 0;
    let overloads = 0;
    /** Nodes that will never tell what became of it. */
    const past = new Set<number>();
    let reason = 'the nodes that were asked kept silent';
    /** Of the last reply that was no answer. */
    let coded: { readonly code?: string } = {};
    let isOver = false;

    const end = (outcome: Outcome): void => {
      isOver = true;
      resolve(outcome);
      for (const ending of endings) {
        ending();
      }
    };

    const later = (delayMs: number, action: () => void): (() => void) => {
      const cancel = wire.after(delayMs, () => {
        endings.delete(cancel);
        action();
      });
      endings.add(cancel);
      return () => {
        endings.delete(cancel);
        cancel();
      };
    };

    const ask = (asking: number): void => {
      const node = (first + asking) % wire.nodes;
      const giving = new Giving();
      const giveUp = (): void => giving.up();
      endings.add(giveUp);
      doubts += 1;
      let isPassedOn = false;
      const passOn = (): void => {
        isPassedOn = true;
        ask(asking + 1);
      };
      const cancelTimeout = later(withinMs * timeoutShare, () => {
        if (!retries.isTight()) passOn();
      });
      void wire.ask(node, request, giving).then((reply) => {
        endings.delete(giveUp);
        if (isOver) {
          return;
        }
        const outcome = outcomeAfter(reply, node);
        if (outcome !== null) {
          end(outcome);
        } else if (!isPassedOn) {
          cancelTimeout();
          if (reply.kind === 'refused' && (reply.code === 'overloaded' || reply.code === DISK_FULL)) {
            askLater(passOn);
          } else if ((asking + 1) % wire.nodes === 0) {
            const rounds = (asking + 1) / wire.nodes;
            later(pausesMs[Math.min(rounds, pausesMs.length) - 1]!, passOn);
          } else {
            passOn();
          }
        }
      });
    };

    const askLater = (passOn: () => void): void => {
      const delayMs = overloadPausesMs[overloads];
      if (delayMs === undefined || !retries.take()) {
        end({ type: doubts > 0 ? 'info' : 'fail', error: reason, ...coded });
      } else {
        overloads += 1;
        later(delayMs, passOn);
      }
    };

    /** What the operation ends with after this reply, or null when another node is to be asked. */
    const outcomeAfter = (reply: Reply, node: number): Outcome | null => {
      const name = `n${node + 1}`;
      if (reply.kind !== 'answer') coded = reply.code === undefined ? {} : { code: reply.code };
      switch (reply.kind) {
        case 'answer': {
          const forgery = check?.(request, reply.result, reply.proof) ?? null;
          if (forgery !== null) {
            return { type: 'info', error: `forged answer of ${name}: ${forgery}`, code: FORGED, node: name };
          }
          retries.answered(overloads);
          latest.view = Math.max(latest.view, reply.proof.headers.at(-1)?.view ?? 0);
          return conclude(reply.result, name, reply.proof);
        }
        case 'refused':
          doubts -= 1;
          reason = `${name}: ${reply.reason}`;
          if (reply.reason === 'expired') latest.view = Math.max(latest.view, request.expiresAfterView);
          return reply.forGood ? outcomeOfFailure(reply, name) : null;
        case 'unknown':
          reason = `${name}: ${reply.reason}`;
          if (reply.isPast === true) past.add(node);
          // A quorum died since, and kept what it did, but not the proof. The others may never be back.
          return past.size >= wire.nodes - toleratedFaults(wire.nodes)
            ? { type: 'info', error: reason, ...coded }
            : null;
      }
    };

    later(withinMs, () => {
      end({
        type: doubts > 0 ? 'info' : 'fail',
        error: `no answer within ${withinMs} ms; ${reason}`,
        cause: 'timeout',
        ...coded,
      });
    });
    ask(0);
  });
}
