import { toleratedFaults } from '../rules.ts';
import { attestAgain, attestAsOthersDo } from './attest.ts';
import { beginLeg } from './begin-leg.ts';
import { certify } from './certify.ts';
import { compareShares } from './compare-shares.ts';
import { convict } from './convict.ts';
import { dueAt } from './due.ts';
import type { Executor, ExecutorEffect, ExecutorInput, ExecutorParts, Work } from './executor-state.ts';
import { handIn } from './hand-in.ts';
import { onCheckpoint } from './on-checkpoint.ts';
import { onOutcome } from './on-outcome.ts';
import { onShare } from './on-share.ts';
import { Pace } from './pace.ts';
import { nextTurnMs, turnOf } from './turn.ts';

/** @param parts of one node; it knows of no execution yet */
export function createExecutor(parts: ExecutorParts): Executor {
  const { timing, validators } = parts.configuration;
  // A leg takes what its steps take, which nobody knows before: as long as several views, then one more begins.
  const leastTimeoutMs = 4 * timing.viewTimeoutMs;
  return {
    ...parts,
    faults: toleratedFaults(validators),
    leastTimeoutMs,
    currentTimeoutMs: leastTimeoutMs,
    usualMs: 0,
    resendMs: 2 * timing.resendMs,
    nowMs: 0,
    effects: [],
    runs: 0,
    underWay: 0,
    ready: new Map(),
    pace: new Pace(),
    works: new Map(),
    connected: new Set(),
    early: new Map(),
  };
}

/** Takes in what happened, then makes every move that has become possible. */
export function stepExecutor(executor: Executor, nowMs: number, input: ExecutorInput): readonly ExecutorEffect[] {
  executor.nowMs = nowMs;
  executor.effects = [];
  for (const work of takeIn(executor, input)) {
    consider(executor, work);
  }
  return executor.effects;
}

/** The works that it may have changed something for. */
function takeIn(executor: Executor, input: ExecutorInput): Iterable<Work> {
  switch (input.type) {
    case 'checkpoint':
      return one(onCheckpoint(executor, input.execution, input.entry, input.flow, input.restored));
    case 'message':
      return one(onShare(executor, input.from, input.message));
    case 'outcome':
      return one(onOutcome(executor, input));
    case 'timer':
      return one(executor.works.get(input.execution) ?? null);
    case 'connected':
      executor.connected.add(input.peer);
      return executor.works.values();
    case 'disconnected':
      executor.connected.delete(input.peer);
      return executor.works.values();
  }
}

const one = (work: Work | null): readonly Work[] => (work === null ? [] : [work]);

function consider(executor: Executor, work: Work): void {
  const { nowMs } = executor;
  compareShares(executor, work);
  attestAsOthersDo(executor, work);
  certify(executor, work);
  convict(executor, work);
  const wakeAtMs: number[] = [];
  if (work.certified !== null) {
    wakeAtMs.push(handIn(executor, work));
  } else if (work.run === null) {
    const due = Math.max(dueAt(work), work.runAfterMs);
    if (due > nowMs) {
      wakeAtMs.push(due);
    } else {
      const turn = turnOf(executor, work);
      if (turn.acts) {
        beginLeg(executor, work, turn);
      } else {
        wakeAtMs.push(nextTurnMs(executor, work));
      }
    }
  }
  if (work.signed.length > 0 && work.handedInMs === null) {
    if (nowMs >= work.resendAtMs) {
      attestAgain(executor, work);
    }
    wakeAtMs.push(work.resendAtMs);
  }
  const next = Math.min(...wakeAtMs);
  const delayMs = Number.isFinite(next) ? Math.max(1, next - nowMs) : null;
  executor.effects.push({ type: 'set-timer', execution: work.execution, delayMs });
}
