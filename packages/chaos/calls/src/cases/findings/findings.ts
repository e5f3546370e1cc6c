import { caseEvents } from '@qflow/core';
import type { Instruments } from '../../harness/instruments.ts';
import { WAITS } from '../../trace/waits.ts';
import { type Alarm, causeOf } from '../alarm.ts';
import type { Attempt } from '../case.ts';
import type { RecordedFinding } from '../checks.ts';
import { onlyWarns } from '../rules.ts';
import { condensed } from '../steps.ts';
import { differencesIn, excuseOf, sentenceOf } from '../wording.ts';
import { decisiveCalls } from './decisive-calls.ts';
import { diagnose } from './diagnosis.ts';
import { idOf } from './identity.ts';
import { Locator } from './locator.ts';
import { checkNameOf, fails, isRace, type Sighting } from './sighting.ts';

type Context = Pick<Instruments, 'run' | 'application' | 'log' | 'waits'>;

const NEW_CASE = 'Only a warning, since earlier versions ran no such case here. --fail-on warning fails the run on it.';

export const sightingOf = (one: Omit<Sighting, 'alarm' | 'steps'>, { steps }: Attempt, alarm: Alarm): Sighting => ({
  ...one,
  steps,
  alarm,
});

/** The findings of one experiment. Each change goes into the history at once, so that an abort loses none. */
export class Findings {
  readonly #context: Context;
  readonly #locator: Locator;
  readonly #all = new Map<string, { readonly sighting: Sighting; readonly finding: RecordedFinding }>();
  #located = 0;

  constructor(context: Context) {
    this.#context = context;
    this.#locator = new Locator(context);
  }

  has(sighting: Sighting): boolean {
    return this.#all.has(this.#idOf(sighting));
  }

  /** @param attempt has just ended, and began at `time` */
  add(sighting: Sighting, attempt: Attempt & { readonly time: number }, caseId: string, endpoint?: string): void {
    const id = this.#idOf(sighting);
    const first = this.#all.get(id) ?? { sighting, finding: this.#described(sighting, attempt) };
    const { run } = this.#context;
    const { cases, endpoints = [], title } = first.finding;
    const writers = (sighting.requests ?? []).flatMap(({ name, isNoEndpoint }) => (isNoEndpoint ? [] : name));
    // The summary of recorded traffic may be an hour away.
    if (endpoint !== undefined && !this.#all.has(id) && !run.accepts?.(id))
      run.tell?.(`${fails(sighting) ? 'Found' : 'Warning'}: ${title} (--case ${caseId})`);
    this.#record(first.sighting, {
      ...first.finding,
      cases: [...new Set([...cases, caseId])],
      ...(endpoint !== undefined &&
        id === idOf(sighting) && {
          endpoints: [...new Set([...endpoints, endpoint, ...writers.sort()])],
        }),
    });
  }

  /** Adds the places in the code. Its errors change data, so it comes after the last case. */
  async locate(): Promise<void> {
    const { cluster, signal } = this.#context.run;
    const fresh = [...this.#all.values()].slice(this.#located);
    this.#located = this.#all.size;
    if (fresh.length === 0 || cluster.logs === undefined) return;
    for (const { sighting, finding } of fresh) {
      const { rule } = sighting.alarm;
      const hasOwnError = isRace(sighting) && (rule === 'error-in-race' || rule === 'crash');
      try {
        const thrown = hasOwnError ? await this.#locator.errorBetween(finding.time, finding.until) : undefined;
        // The error of a failed call is thrown in the driver's wrapper, and the call has a better place.
        const isOfCall = sighting.steps.some(({ call }) => call?.outcome === 'error');
        const places = [...(isOfCall ? [] : (thrown?.places ?? [])), ...(await this.#locator.placesOf(sighting))];
        const summary = `${finding.summary}${thrown?.error && rule !== 'crash' && !isOfCall ? `, and the log has an uncaught ${thrown.error}` : ''}`;
        this.#record(sighting, { ...finding, ...diagnose(sighting, thrown?.error), summary, places });
      } catch {
        // The finding stands without a place.
        signal.throwIfAborted();
      }
    }
  }

  /** A new kind of case may only show a known cause once more. */
  #idOf(sighting: Sighting): string {
    const known = idOf({ ...sighting, isNew: false });
    return this.#all.has(known) ? known : idOf(sighting);
  }

  #described(sighting: Sighting, { event, lanes, steps, time }: Attempt & { readonly time: number }): RecordedFinding {
    const { alarm } = sighting;
    const shown = alarm.rule === 'unrepeated' ? alarm.failure : alarm;
    const excuse = sighting.isNew && !onlyWarns(alarm.rule) ? NEW_CASE : excuseOf(alarm);
    return {
      type: 'finding',
      id: idOf(sighting),
      ...diagnose(sighting),
      cause: causeOf(alarm),
      cases: [],
      summary: `${event}: ${sentenceOf(alarm)}`,
      ...(excuse !== undefined && { excuse }),
      lanes,
      steps: condensed(steps, decisiveCalls(sighting)),
      comparedWith: shown.comparedWith ?? '',
      differences: differencesIn(alarm),
      check: checkNameOf(sighting),
      time,
      until: this.#context.run.cluster.clock.nowNs() + WAITS.log.ms * 1e6,
      ...(shown.rule === 'crash' && { exit: shown.exit }),
    };
  }

  #record(sighting: Sighting, finding: RecordedFinding): void {
    this.#all.set(finding.id, { sighting, finding });
    this.#context.log.record(caseEvents.finding, finding);
  }
}
