import type { Network, NodeIndex, Ports, Timer } from '@qflow/ports';
import { decode, encode, readMessage } from '../codec/codec.ts';
import { Malformed } from '../codec/malformed.ts';
import type { EngineConfiguration } from '../configuration.ts';
import { flowOf } from '../ledger/execution-change.ts';
import type { CommitLeg } from '../ledger/request.ts';
import type { LedgerState } from '../ledger/state.ts';
import { get, values } from '../merkle/map.ts';
import { messageName } from '../message-name.ts';
import type { FlowRules } from '../rules.ts';
import type { Evidence } from '../seats/evidence.ts';
import { isLaden } from './admission.ts';
import { linesLogged } from './due.ts';
import { executionPath } from './entries.ts';
import { isOver } from './execution.ts';
import type { ExecutorEffect, ExecutorInput } from './executor-state.ts';
import { createExecutor, stepExecutor } from './executor-step.ts';
import type { LegCertificates } from './leg.ts';
import { legMessageCodec } from './leg-message.ts';
import { reportSteps } from './report-steps.ts';
import { openWaitLog } from './wait-log.ts';

export interface ExecutorDriverParts {
  readonly ports: Ports;
  /** Only what is said about legs. */
  readonly network: Network;
  readonly configuration: EngineConfiguration;
  readonly rules: FlowRules;
  /** The same that the node's ledger asks. */
  readonly certificates: LegCertificates;
  sitsOut(node: NodeIndex): boolean;
  /** False once the node has stopped for good, whatever for. */
  mayAct(): boolean;
  /** Has a certified leg ordered. @param number counts the legs of its execution */
  commit(leg: CommitLeg, number: number): void;
  accuse(evidence: Evidence): void;
}

/** The executor of flows on the ports of one node. A restart goes on from the committed checkpoints and the log of waits. */
export interface ExecutorDriver {
  /** Whether an owner may start no more executions for now. @param starting owners of those that are about to wait */
  isLaden(owner: string, starting: readonly string[]): boolean;
  /** Executions with steps to run, at once or after a backoff, whoever runs them. */
  underWay(): number;
  /** Begins to listen and to act, from this final state. */
  start(state: LedgerState): void;
  /** This state is final now. @param changed the executions that are others than in the one before; null: anything may be */
  update(state: LedgerState, changed: Iterable<string> | null): void;
  stop(): void;
}

/** Longer ones are not even read. */
const greatestMessageBytes = 1_024;

export function createExecutorDriver(parts: ExecutorDriverParts): ExecutorDriver {
  const { ports, network, configuration } = parts;
  const { hash } = ports.crypto;
  const executor = createExecutor({ ...parts, crypto: ports.crypto });
  const steps = reportSteps(ports.steps, ports.trace);
  const waits = openWaitLog(ports);
  const timers = new Map<string, Timer>();
  const peers = Array.from({ length: configuration.validators }, (_, index) => index).filter(
    (index) => index !== configuration.self,
  );
  let isRunning = false;

  const take = (input: ExecutorInput): void => {
    if (!isRunning || !parts.mayAct()) {
      return;
    }
    const effects = stepExecutor(executor, ports.clock.monotonicMs(), input);
    for (const effect of effects) {
      if (effect.type === 'trace') {
        ports.trace.emit(effect.event, effect.value);
      }
    }
    for (const effect of effects) {
      if (isRunning) {
        perform(effect);
      }
    }
  };

  const perform = (effect: ExecutorEffect): void => {
    switch (effect.type) {
      case 'broadcast': {
        const bytes = encode(legMessageCodec, effect.message);
        for (const peer of peers) {
          network.send(peer, bytes, 'requests');
        }
        break;
      }
      case 'run': {
        const { execution, run, cursor } = effect;
        const isWanted = (): boolean => executor.works.get(execution)?.run?.number === run;
        steps.submit({ isWanted, ...effect.order }, (outcome) =>
          take({ type: 'outcome', execution, run, cursor, outcome }),
        );
        break;
      }
      case 'commit':
        parts.commit(effect.leg, effect.number);
        ports.trace.emit('leg-sent', { execution: effect.leg.execution, leg: effect.number });
        break;
      case 'accuse':
        parts.accuse(effect.evidence);
        break;
      case 'set-timer':
        setTimer(effect.execution, effect.delayMs);
        break;
      case 'trace':
        break;
    }
  };

  const setTimer = (execution: string, delayMs: number | null): void => {
    timers.get(execution)?.cancel();
    timers.delete(execution);
    if (delayMs !== null) {
      const fire = (): void => {
        timers.delete(execution);
        take({ type: 'timer', execution });
      };
      timers.set(execution, ports.clock.after(delayMs, fire));
    }
  };

  const receive = (from: number, bytes: Uint8Array): void => {
    const message = readMessage('message about a leg', greatestMessageBytes, bytes, () =>
      decode(legMessageCodec, bytes),
    );
    if (message instanceof Malformed) {
      ports.trace.emit('bad-message', { from, reason: message.message, message: messageName(hash, bytes) });
      return;
    }
    take({ type: 'message', from, message });
  };

  const see = (state: LedgerState, execution: string): void => {
    const entry = get(state.executions, executionPath(hash, execution)) ?? null;
    // The version of an ended execution may have been retired.
    const flow = entry === null || isOver(entry.execution) ? null : flowOf(hash, state, entry.execution);
    const restored = entry === null ? undefined : waits.restore(execution, linesLogged(entry.execution));
    take({ type: 'checkpoint', execution, entry, flow, restored });
    if (isRunning) {
      waits.note(execution, executor.works.get(execution)?.sinceMs);
    }
  };

  const seeAll = (state: LedgerState): void => {
    const goOn = [...values(state.executions)].filter(({ execution }) => !isOver(execution));
    // Those that this node works at may have ended meanwhile.
    for (const execution of new Set([...executor.works.keys(), ...goOn.map(({ execution }) => execution.id)])) {
      see(state, execution);
    }
  };

  return {
    isLaden: (owner, starting) => isLaden(executor, owner, starting, ports.clock.monotonicMs()),

    underWay: () => [...executor.works.values()].filter(({ due }) => due.kind === 'run').length,

    start(state) {
      isRunning = true;
      network.listen({
        onMessage: receive,
        onConnected: (peer) => take({ type: 'connected', peer }),
        onDisconnected: (peer) => take({ type: 'disconnected', peer }),
      });
      for (const peer of network.connected()) {
        executor.connected.add(peer);
      }
      seeAll(state);
    },

    update(state, changed) {
      if (!isRunning) {
        return;
      }
      if (changed === null) {
        seeAll(state);
        return;
      }
      for (const execution of changed) {
        see(state, execution);
      }
    },

    stop() {
      isRunning = false;
      for (const timer of timers.values()) {
        timer.cancel();
      }
      timers.clear();
      waits.close();
    },
  };
}
