import { type CaseFinding, caseEvents, consequences, joinedDamage, joinedPairings, lackingDamage } from '@qflow/core';
import { uniq } from 'es-toolkit';
import type { Attempt, CaseRequest } from '../cases/case.ts';
import { condensed } from '../cases/steps.ts';
import { causeOf, type Violation } from '../cases/violation.ts';
import { type Entry, isRecordedWrite } from '../instruments/harness/entry.ts';
import { type Instruments, logDelayMsOf } from '../instruments/harness/instruments.ts';
import { unlessInternal } from '../instruments/harness/internal-error.ts';
import type { Call } from '../instruments/trace/call.ts';
import { isFailure, isFinding } from '../judge/levels.ts';
import { groupOf } from './cause.ts';
import type { RecordedFinding } from './checks.ts';
import { damageOf } from './damage.ts';
import { decisiveCalls } from './decisive-calls.ts';
import { diagnose, hintOf, summaryOf, withoutNoise } from './diagnosis.ts';
import { idOf } from './identity.ts';
import { type Located, Locator, type Site } from './locator.ts';
import { isRace, type Occurrence, pairingOf } from './occurrence.ts';
import { ruleOf } from './rules/catalogue.ts';
import { differencesIn } from './wording.ts';

// A finding is one cause, however many cases show it.
//
// Three holds of `POST /spend` each lose an update of `cards.balance`. Each gives an occurrence: a violation with its case and its steps.
// The rule of that violation, in `rules/`, names the traits that make its id, so all three become one finding. The judge has decided whether
// it fails the run, `damage.ts` describes it for the baseline file, and `locator.ts` finds its source line.

type Context = Pick<Instruments, 'run' | 'application' | 'log' | 'waits' | 'sandbox'>;

const ONLY_IN_TESTS = 'only tests run it inside the request, as with a job that production gives to a queue';

const STATUSES = ['new', 'warning', 'accepted'];

export const occurrenceOf = (
  one: Omit<Occurrence, 'violation' | 'steps'>,
  { steps }: Attempt,
  violation: Violation,
): Occurrence => ({
  ...one,
  steps,
  violation,
});

/** Takes the place of the advice that follows from the calls alone. */
type Tried = Required<Pick<CaseFinding, 'fix' | 'cure'>>;

export type FindingsById = Map<
  string,
  { readonly occurrence: Occurrence; readonly finding: RecordedFinding; readonly tried?: Tried | undefined }
>;

/** Other workers add to these too. */
interface Shared {
  readonly findings: FindingsById;
  readonly located: Located;
  readonly announced: Set<string>;
}

/** The findings of one experiment. Each change goes into the history at once, so that an abort loses none. */
export class Findings {
  readonly #context: Context;
  readonly #locator: Locator;
  readonly #all: FindingsById;
  readonly #announced: Shared['announced'];
  /** The occurrences that this worker can still locate, by their ids. */
  readonly #unlocated = new Map<string, Occurrence>();

  constructor(context: Context, { findings, located, announced }: Shared) {
    this.#announced = announced;
    this.#all = findings;
    this.#context = context;
    this.#locator = new Locator(context, located);
  }

  /** The attempt without the violations that are no findings. */
  async screen(one: Omit<Occurrence, 'violation' | 'steps'>, attempt: Attempt | null): Promise<Attempt | null> {
    if (attempt === null) return null;
    const violations: Violation[] = [];
    for (const violation of attempt.violations.filter(isFinding)) {
      const occurrence = occurrenceOf(one, attempt, violation);
      if (violation.rule === 'unsorted-locks' && (await this.#locator.sortsBefore(occurrence))) continue;
      const place = isFailure(violation) ? await this.#locator.switchForTestsIn(withoutNoise(occurrence)) : undefined;
      if (place === undefined) violations.push(violation);
      else this.#context.log.leaveOut(`the work that ${place.file}:${place.line} starts`, ONLY_IN_TESTS);
    }
    return { ...attempt, violations };
  }

  /** Whether a finding has all its damage already. */
  has(occurrence: Occurrence): boolean {
    const known = this.#all.get(idOf(occurrence))?.finding;
    return known !== undefined && lackingDamage(damageOf(occurrence), known.damage!).length === 0;
  }

  /**
   * Whether it is a note that fails no run, and the report would show it with one that has been confirmed.
   * Only a race in a fork has had its reads by now. Elsewhere these come with the confirmation, and may make a failure of a note.
   */
  hasConfirmedCause(occurrence: Occurrence): boolean {
    if (!isRace(occurrence) || !this.#context.sandbox?.forks) return false;
    const meaning = { ...diagnose(occurrence), ...forGate(occurrence) };
    const { baseline, statusOf } = this.#context.run;
    const status = statusOf?.({ ...meaning, id: idOf(occurrence) }) ?? 'warning';
    if (!meaning.onlyWarns || status === 'new' || baseline?.isUpdated) return false;
    const group = groupOf(occurrence, meaning);
    return group !== undefined && [...this.#all.values()].some(({ finding }) => finding.group === group);
  }

  /** Whether an unexpired entry covers it. An update of the file has to confirm all that it writes. */
  isInBaseline(occurrence: Occurrence): boolean {
    const { baseline, statusOf } = this.#context.run;
    return baseline?.isUpdated === false && statusOf?.({ ...forGate(occurrence), id: idOf(occurrence) }) === 'accepted';
  }

  /** Tells whether this case alone would fail the run. @param attempt has just ended, and began at `time` */
  add(
    occurrence: Occurrence,
    attempt: Attempt & { readonly time: number },
    caseId: string,
    endpoint?: string,
  ): boolean {
    const first = this.#all.get(idOf(occurrence));
    const own = { ...this.#described(occurrence, attempt), cases: [caseId] };
    const status = this.#statusOf(own);
    // The steps and `again` have to show the damage that is new.
    const rankOf = (one: RecordedFinding): number =>
      STATUSES.indexOf(this.#statusOf(one)) * consequences.length + consequences.indexOf(one.consequence);
    const needsFewerProcesses =
      first?.occurrence.violation.needsTwoProcesses && !occurrence.violation.needsTwoProcesses;
    const isShown = first === undefined || rankOf(own) < rankOf(first.finding) + (needsFewerProcesses ? 1 : 0);
    if (isShown) this.#unlocated.set(own.id, occurrence);
    const writers = (occurrence.requests ?? []).flatMap(({ name, isNoEndpoint }) => (isNoEndpoint ? [] : name));
    this.#record(isShown ? occurrence : first.occurrence, {
      ...(isShown ? joined(own, first?.finding) : joined(first.finding, own)),
      ...(endpoint !== undefined && {
        endpoints: uniq([...(first?.finding.endpoints ?? []), endpoint, ...writers.sort()]),
      }),
    });
    return status === 'new';
  }

  /** Adds the places in the code, and shows each new cause. Its errors change data, so without rewinds it comes after the last case. */
  async locate(): Promise<void> {
    const { cluster, signal } = this.#context.run;
    const fresh = [...this.#unlocated].flatMap(([id, occurrence]) =>
      this.#isShown(id, occurrence) ? (this.#all.get(id) ?? []) : [],
    );
    this.#unlocated.clear();
    for (const { occurrence, finding } of fresh) {
      // The finding also stands without a place.
      if (cluster.logs !== undefined)
        await this.#place(occurrence, finding).catch((thrown) => {
          signal.throwIfAborted();
          unlessInternal(thrown);
        });
      this.#announce(this.#all.get(finding.id)!.finding);
    }
    await this.#locator.untilLogged();
  }

  /** The line that sends a call. It is found by a further run, so only an origin that is rewound should ask. */
  async siteOf(request: CaseRequest, call: Call): Promise<Site> {
    const site = await this.#locator.siteOf(request, call);
    await this.#locator.untilLogged();
    return site;
  }

  readonly staleReadOf = (id: string): Call | undefined => this.#all.get(id)?.occurrence.staleRead?.call;

  /** @param tried undefined takes an earlier one back, as where it fails in a later case */
  setFix(id: string, tried: Tried | undefined): void {
    const known = this.#all.get(id)!;
    if (tried === known.tried) return;
    this.#all.set(id, { ...known, tried });
    this.#record(known.occurrence, known.finding);
  }

  #isShown(id: string, occurrence: Occurrence): boolean {
    return this.#all.get(id)?.occurrence === occurrence;
  }

  async #place(occurrence: Occurrence, finding: RecordedFinding): Promise<void> {
    const { rule } = occurrence.violation;
    const hasOwnError = rule === 'crash' || (isRace(occurrence) && rule === 'error-in-race');
    const thrown = hasOwnError ? await this.#locator.errorBetween(finding.time, finding.until) : undefined;
    // The error of a failed call is thrown in the driver's wrapper, and the call has a better place.
    const isOfCall = occurrence.steps.some(({ call }) => call?.outcome === 'error' || call?.outcome === 'broken');
    const places = [
      ...(isOfCall ? [] : (thrown?.places ?? [])),
      ...(await this.#locator.placesOf(withoutNoise(occurrence))),
    ];
    const summary = `${finding.summary}${thrown?.error && rule !== 'crash' && !isOfCall ? `, and the log has an uncaught ${thrown.error}` : ''}`;
    // Another worker may have added cases meanwhile.
    const { finding: latest } = this.#all.get(finding.id)!;
    const { group: _, ...placed } = { ...latest, ...diagnose(occurrence, thrown?.error, places), summary, places };
    const group = groupOf(occurrence, placed);
    if (this.#isShown(finding.id, occurrence)) this.#record(occurrence, { ...placed, ...(group && { group }) });
  }

  /** One line for each cause. Written operations tell theirs with the verdict of each experiment. */
  #announce(finding: RecordedFinding): void {
    const { id, group = id, title, endpoints, places: [place] = [] } = finding;
    const status = this.#statusOf(finding);
    if (endpoints === undefined || status === 'accepted' || this.#announced.has(`${status} ${group}`)) return;
    this.#announced.add(`${status} ${group}`);
    const line = place?.line === undefined ? title : `${title} (${place.file}:${place.line})`;
    if (status === 'new') this.#context.run.tell?.(`Found: ${line}`);
    else this.#context.run.tell?.(`Warning: ${line}`, 'detail');
  }

  #statusOf(finding: RecordedFinding) {
    return this.#context.run.statusOf?.(finding) ?? (finding.onlyWarns ? 'warning' : 'new');
  }

  #described(occurrence: Occurrence, attempt: Attempt & { readonly time: number }): RecordedFinding {
    const { event, lanes, steps, time, statuses } = attempt;
    const { violation } = occurrence;
    const { deployment } = this.#context.run;
    const shown = violation.rule === 'unrepeated' ? violation.failure : violation;
    const excuse = hintOf(occurrence);
    const told = withoutNoise(occurrence);
    const meaning = { ...diagnose(occurrence), ...forGate(occurrence) };
    const group = groupOf(occurrence, meaning);
    const entries: readonly Entry[] = occurrence.subject?.scenario.entries ?? [];
    const { requests = [] } = occurrence;
    const hasResponses = entries.some(({ kind }) => kind !== 'call') || requests.some((one) => !one.lacksResponse);
    const tests = uniq([...entries.filter(isRecordedWrite), ...requests].flatMap(({ test }) => test || []));
    return {
      type: 'finding',
      id: idOf(occurrence),
      ...meaning,
      ...(group && { group }),
      cause: causeOf(violation),
      cases: [],
      ...(tests.length > 0 && { tests }),
      ...(deployment && { deployment }),
      summary: `${event}: ${summaryOf(occurrence)}`,
      ...(excuse !== undefined && { excuse }),
      lanes,
      steps: condensed(
        steps,
        decisiveCalls(told).map(({ step }) => step),
      ),
      comparedWith: shown.comparedWith ?? '',
      differences: differencesIn(told.violation),
      ...(statuses && hasResponses && { outcomes: outcomesOf(statuses, shown.comparedWith) }),
      check: ruleOf(violation).check,
      time,
      until: this.#context.run.cluster.clock.nowNs() + logDelayMsOf(this.#context) * 1e6,
      ...(shown.rule === 'crash' && { exit: shown.exit }),
    };
  }

  #record(occurrence: Occurrence, finding: RecordedFinding): void {
    const { tried } = this.#all.get(finding.id) ?? {};
    this.#all.set(finding.id, { occurrence, finding, tried });
    this.#context.log.record(caseEvents.finding, { ...finding, ...tried });
  }
}

function forGate(occurrence: Occurrence): Partial<CaseFinding> {
  const damage = damageOf(occurrence);
  const pairing = pairingOf(occurrence);
  return { damage, onlyWarns: !isFailure(occurrence.violation), ...(pairing && { seenIn: [{ ...pairing, damage }] }) };
}

/** The sound run that a race is compared with, and then the race. */
function outcomesOf({ found, sound }: NonNullable<Attempt['statuses']>, comparedWith: string | undefined) {
  const { name, isSerial, statuses } = sound.find((one) => one.name === comparedWith) ?? sound[0]!;
  const known = (all: typeof found) => all.filter((one) => one !== undefined);
  return [
    { name: isSerial ? 'one after the other' : name, statuses: known(statuses) },
    { name: 'at the same time', statuses: known(found) },
  ] as const;
}

/** One finding with the cases and the damage of both. */
function joined(shown: RecordedFinding, other = shown): RecordedFinding {
  const both = [shown, other];
  const seenIn = joinedPairings(both.flatMap((one) => one.seenIn ?? []));
  return {
    ...shown,
    cases: uniq(both.flatMap(({ cases }) => cases)),
    damage: joinedDamage(both.flatMap(({ damage = [] }) => damage)),
    ...(seenIn.length > 0 && { seenIn }),
  };
}
