import { type History, isNodeEvent } from '@qflow/checkers';
import type { PlannedOperation, Workload } from '@qflow/core';
import * as z from 'zod';
import { field } from '../checks/field.ts';
import { definition, flow, marked } from './marking-flow.ts';

const optionsSchema = z.strictObject({
  /** How many registers the flows write to. */
  logs: z.int().positive().max(100).default(4),
  ratePerSecond: z.number().positive().max(1_000).default(20),
  /** Shares of the two kinds of operation; only their proportions count. */
  mix: z
    .strictObject({ start: z.number().min(0), read: z.number().min(0) })
    .refine(({ start, read }) => start + read > 0, 'at least one share must be above 0')
    .default({ start: 0.7, read: 0.3 }),
  /** Whether executions also wait for events of each other, and have a step that fails for good. */
  talks: z.boolean().default(false),
  /** Whether the flow has a condition, parallel steps and a wait that times out. Clients then also create new versions. */
  branches: z.boolean().default(false),
  /** The share of operations that pause, resume, abort or look at one of the latest executions, whatever has become of it. */
  controls: z.number().min(0).max(0.9).default(0),
  timeoutMs: z.number().positive().default(2_000),
});

export type FlowsOptions = z.input<typeof optionsSchema>;

/** What is asked of an execution as such. */
export const executionControls = ['pause', 'resume', 'abort', 'inspect'] as const;
/** The latest ones are under way mostly, and some have just ended. */
const LATEST = 4;
/** Of the operations, those that make a new version, and how many do at most: a flow has room for few. */
const NEW_VERSIONS = { share: 0.08, most: 8 } as const;

const signal = { f: 'signal', key: marked, value: 'the-end' };

/**
 * Starts executions of a flow of three steps (`start`, value `{mark, log}`, answered by the execution's name) and reads
 * the logs that they write to. A probe creates (`create`) another version of the flow, all alike. With `controls`, also `pause`,
 * `resume`, `abort` and `inspect` with the mark of an execution as their key, answered by its status, or by `refused`.
 * Of a flow that talks and branches, clients in the end `signal` an event, and hear how many executions still listen.
 */
export function flows(options: FlowsOptions = {}): Workload {
  const complete = optionsSchema.parse(options);
  const { logs, ratePerSecond, mix, talks, branches, controls, timeoutMs } = complete;
  const names = Array.from({ length: logs }, (_, place) => `log-${place + 1}`);

  return {
    name: 'flows',
    options: complete,
    // In half of the seeds flows also wait for each other.
    vary: (random) => ({ talks: random.unit() < 0.5 }),
    ratePerSecond,
    timeoutMs,
    // An execution that waits for an event or is paused says nothing about the machine.
    warmUp: talks || branches || controls > 0 ? {} : { unfinishedSinceNs },
    begin(random) {
      const latest: string[] = [];
      let versions = 0;
      return (sequence) => {
        if (branches && versions < NEW_VERSIONS.most && random.unit() < NEW_VERSIONS.share) {
          versions += 1;
          return { f: 'create', key: flow, value: definition(`v${sequence}`, complete) };
        }
        if (latest.length > 0 && random.unit() < controls) {
          const f = executionControls[random.between(0, executionControls.length - 1)]!;
          return { f, key: latest[random.between(0, latest.length - 1)]!, value: null };
        }
        const log = names[random.between(0, logs - 1)]!;
        if (random.unit() * (mix.start + mix.read) < mix.read) return { f: 'read', key: log, value: null };
        const mark = `m${sequence}`;
        if (controls > 0) latest.splice(0, latest.length, ...latest.slice(1 - LATEST), mark);
        return { f: 'start', key: flow, value: { mark, log } };
      };
    },
    probe: (name) => ({ f: 'create', key: flow, value: definition(name, complete) }),
    finalReads: (): readonly PlannedOperation[] => [
      ...names.map((key) => ({ f: 'read', key, value: null })),
      ...(branches && talks ? [signal] : []),
    ],
  };
}

function unfinishedSinceNs({ events }: History): readonly number[] {
  const said = events.filter(isNodeEvent);
  const ended = new Set(said.filter(({ event }) => event === 'execution-ended').map((one) => field(one, 'execution')));
  return said
    .filter((one) => one.event === 'execution-started' && !ended.has(field(one, 'execution')))
    .map(({ time }) => time);
}
