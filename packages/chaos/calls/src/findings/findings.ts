import { type CaseFinding, caseEvents, consequences, lackingDamage } from '@qflow/core';
import { uniq } from 'es-toolkit';
import type { Attempt, CaseRequest } from '../cases/case.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { unlessInternal } from '../instruments/harness/internal-error.ts';
import type { Call } from '../instruments/trace/call.ts';
import { groupOf } from './cause.ts';
import type { RecordedFinding } from './checks.ts';
import { damageOf } from './damage.ts';
import { described, forGate, joined } from './description.ts';
import { diagnose } from './diagnosis.ts';
import { idOf } from './identity.ts';
import { type Located, Locator, type Site } from './locator.ts';
import { isRace, type Occurrence } from './occurrence.ts';
import { placed } from './placing.ts';
import { screened } from './screening.ts';

// A finding is one cause, however many cases show it.
//
// Three holds of `POST /spend` each lose an update of `cards.balance`. Each gives an occurrence: a violation with its case and its steps.
// The rule of that violation, in `rules/`, names the traits that make its id, so all three become one finding. The judge has decided whether
// it fails the run, `description.ts` gives its words and its damage, and `placing.ts` its source line.

type Context = Pick<Instruments, 'run' | 'application' | 'log' | 'waits' | 'sandbox'>;

const STATUSES = ['new', 'warning', 'accepted'];

/** The end of the search for a fix. Its `cure` takes the place of the advice that follows from the calls alone. */
export type Tried = Partial<Pick<CaseFinding, 'fix' | 'cure' | 'notTried'>>;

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

  async screen(one: Omit<Occurrence, 'violation' | 'steps'>, attempt: Attempt | null): Promise<Attempt | null> {
    return attempt && screened(attempt, one, this.#locator, this.#context.log);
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
    const own = { ...described(this.#context, occurrence, attempt), cases: [caseId] };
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

  /** Replaces an earlier one, as where that fails in a later case. */
  setFix(id: string, tried: Tried): void {
    const known = this.#all.get(id)!;
    this.#all.set(id, { ...known, tried });
    this.#record(known.occurrence, known.finding);
  }

  #isShown(id: string, occurrence: Occurrence): boolean {
    return this.#all.get(id)?.occurrence === occurrence;
  }

  async #place(occurrence: Occurrence, finding: RecordedFinding): Promise<void> {
    const parts = await placed(occurrence, finding, this.#locator);
    // Another worker may have added cases meanwhile.
    const { finding: latest } = this.#all.get(finding.id)!;
    const { group: _, ...whole } = { ...latest, ...parts };
    const group = groupOf(occurrence, whole);
    if (this.#isShown(finding.id, occurrence)) this.#record(occurrence, { ...whole, ...(group && { group }) });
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

  #record(occurrence: Occurrence, finding: RecordedFinding): void {
    const { tried } = this.#all.get(finding.id) ?? {};
    this.#all.set(finding.id, { occurrence, finding, tried });
    this.#context.log.record(caseEvents.finding, { ...finding, ...tried });
  }
}
