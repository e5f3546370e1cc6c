import {
  type Checker,
  type FaultEvent,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  type NodeEvent,
  operations,
  pass,
  type Verdict,
} from '@qflow/checkers';
import { type InjectionWindow, injectedNs, injectionWindows, isWithin } from '@qflow/core';
import { field } from '../field.ts';

/** What a node says only of what it has stored. */
const promises: ReadonlySet<string> = new Set(['vote', 'proposed']);

export interface SilentWhileFullOptions {
  /** Whether every node has something to write all the time: whoever has nothing finds out nothing of its disk. Default: yes. */
  readonly isBusy?: boolean;
}

/**
 * Reads the fault events `full-disk` (proved, with `{evidence: {says}}`), `disks.free`, `processes.kill` and `processes.terminate`, the node
 * events `vote`, `proposed` and `storage-failed`, and which node answered what was asked for meanwhile.
 */
export function silentWhileFull({ isBusy = true }: SilentWhileFullOptions = {}): Checker {
  return {
    name: 'silent-while-full',
    meaning: 'A node whose disk is full neither votes, proposes nor answers, and reports that it is full.',
    category: 'safety',
    advice: 'Have a node stop voting and answering as soon as a write to its disk fails.',
    reads: ['vote', 'proposed', 'storage-failed'],

    check(history) {
      // A node refuses its own writes, so that the harm ends with its process.
      const windows = injectionWindows(
        history,
        'full-disk',
        'disks.free',
        'processes.kill',
        'processes.terminate',
      ).filter(refusesAllWrites);
      const broken = windows.flatMap((window) => brokenIn(history, window, isBusy) ?? []);
      if (broken[0] !== undefined) return broken[0];
      return windows.length > 0
        ? pass(windows.map(({ node, fromNs, toNs }) => ({ node, fullForMs: Math.round((toNs - fromNs) / 1e6) })))
        : inconclusive('no disk was full');
    },
  };
}

/** A FUSE disk, whose evidence is `hits`, still takes writes within a used page. With `reboot` it is free again before the proof. */
function refusesAllWrites({ proved }: InjectionWindow): boolean {
  return (proved.value as { readonly evidence?: { readonly hits?: unknown } } | null)?.evidence?.hits === undefined;
}

function brokenIn(history: History, window: InjectionWindow, isBusy: boolean): Verdict | null {
  const { node, proved } = window;
  const said = history.events.filter(isNodeEvent).filter((event) => event.node === node);
  const resumed = history.events
    .filter(isFaultEvent)
    .filter((faultEvent) => faultEvent.f === 'processes.resume' && isOn(faultEvent, node));
  // It was stopped in the middle of a turn, and had written that down before its disk was full.
  const isRest = ({ time }: NodeEvent): boolean =>
    resumed.some((faultEvent) => faultEvent.time <= time && time < faultEvent.time + atOnceNs);
  const promised = said.find((event) => promises.has(event.event) && isWithin(window, event) && !isRest(event));
  if (promised !== undefined) {
    return fail(`${node} said "${promised.event}" while its disk was full`, [{ ...proved }, { ...promised }]);
  }
  const answered = operations(history).find(
    ({ invocation, completion, outcome }) =>
      outcome === 'ok' && completion?.node === node && isWithin(window, invocation) && isWithin(window, completion),
  );
  if (answered?.completion !== undefined) {
    return fail(`${node} answered "${answered.invocation.f}" while its disk was full`, [
      { ...proved },
      { ...answered.invocation },
      { ...answered.completion },
    ]);
  }
  if (!said.some(({ event, time }) => event === 'storage-failed' && time < window.toNs)) {
    if (!isBusy) return null;
    return fail(`${node} did not say in its events that its disk was full`, [{ ...proved }]);
  }
  // Cut off from all others, or behind a slow link, it has nothing to write, and notices nothing until it has.
  if (
    !said.some(
      (event) => isOfLedger(event) && event.time > injectedNs(history, window.proved) && event.time < window.fromNs,
    )
  ) {
    return null;
  }
  const condition = conditionOf(window);
  // One that did not answer in time has said nothing false.
  return condition === null || condition === 'failing'
    ? null
    : fail(`${node} said that it was "${condition}" while its disk was full`, [{ ...proved }]);
}

const atOnceNs = 1e6;
const isOn = ({ value }: FaultEvent, node: string): boolean => (value as { readonly node?: unknown }).node === node;

/** Other logs may be full without it: how a node is depends on the one that its votes are in. */
const isOfLedger = (event: NodeEvent): boolean => event.event === 'storage-failed' && field(event, 'log') === undefined;

function conditionOf({ node, proved }: InjectionWindow): unknown {
  type Value = { readonly evidence?: { readonly says?: Readonly<Record<string, unknown>> } } | null;
  return (proved.value as Value)?.evidence?.says?.[node] ?? null;
}
