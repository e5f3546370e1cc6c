import type { FaultData, RunConfiguration } from '@qflow/core';
import type { Victims, WrittenEntry, WrittenExperiment } from '@qflow/runner';

/** One fault of a generated scenario. */
export interface Step {
  readonly fault: FaultData;
  /** Absent: the fault names its victims itself. */
  readonly nodes?: Victims | undefined;
  /** From the end of the faults before. */
  readonly gapMs: number;
  readonly forMs: number;
  /** The log template that it waits for. */
  readonly log?: string | undefined;
  /** It begins while the step before is in force. */
  readonly overlaps?: boolean;
  readonly quiet?: boolean;
}

export interface Scenario {
  /** The experiment that gives it workload and checks. */
  readonly base: string;
  readonly seed: number;
  readonly nodes: number;
  readonly steps: readonly Step[];
  /** In place of steps, where the experiment has its own generator. */
  readonly configuration?: RunConfiguration;
}

const OVERLAP_AFTER_MS = 500;
const LOG_WITHIN = '4s';

const time = (ms: number): string => (ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`);

/** The divisions of a step with twins. */
export const divisionsOf = ({ fault }: Step) => (fault.divisions ?? []) as readonly { apart: boolean; forMs: number }[];

/** A search runs this very form, so that the saved file is the experiment that failed. */
export function writtenOf({ base, nodes, steps, configuration }: Scenario, name: string): WrittenExperiment {
  if (configuration !== undefined) return { name, extends: base, configuration };
  let atMs = 0;
  let endMs = 0;
  const timeline = steps.map((step, index): WrittenEntry => {
    const { kind, ...options } = step.fault;
    const next = steps[index + 1];
    const forMs = next?.overlaps ? Math.max(step.forMs, OVERLAP_AFTER_MS + next.forMs) : step.forMs;
    atMs = step.overlaps ? atMs + OVERLAP_AFTER_MS : endMs + step.gapMs;
    endMs = Math.max(endMs, atMs + forMs);
    return {
      at: time(atMs),
      ...(step.log !== undefined && { when: { log: step.log, within: LOG_WITHIN, otherwise: 'inject' } }),
      fault: Object.keys(options).length === 0 ? kind : { [kind]: options },
      ...(step.nodes !== undefined && { nodes: step.nodes }),
      for: time(forMs),
      ...(step.quiet && { quiet: true }),
      // Without requests, nothing else tells that the system is back from the fault before.
      ...(step.quiet && steps[index - 1]?.quiet && { whenReady: true }),
    };
  });
  const hasOutage = steps.some((step) => step.nodes === 'all');
  const outage = { beyondTolerance: { nodes, why: `${base} allows an outage of all nodes` } };
  const isDivided = steps.some((step) => divisionsOf(step).some(({ apart }) => apart));
  const divided = { beyondTolerance: { nodes, why: 'twins cut honest nodes off, which must not cost safety' } };
  return { name, extends: base, nodes, ...(isDivided && divided), ...(hasOutage && outage), timeline };
}

export function describeVictims(nodes: Victims | undefined): string {
  if (nodes === undefined || nodes === 1) return '';
  if (typeof nodes !== 'object') return typeof nodes === 'number' ? `${nodes} nodes` : nodes;
  if (Array.isArray(nodes)) return nodes.join('+');
  return 'service' in nodes ? nodes.service : nodes.role;
}

/** As in `pause leader, crash at "compacting *"`. */
export function describeScenario({ steps, configuration }: Scenario): string {
  const described = steps.map(({ fault, nodes, log, quiet, overlaps }) =>
    [overlaps && 'meanwhile', fault.kind, describeVictims(nodes), log && `at "${log.slice(0, 40)}"`, quiet && '(quiet)']
      .filter(Boolean)
      .join(' '),
  );
  return (configuration?.timeline.map(({ fault }) => fault.kind) ?? described).join(', ') || 'no fault';
}
