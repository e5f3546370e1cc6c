import type { Case } from '../../cases/case.ts';
import { causeOf, type Violation } from '../../cases/violation.ts';
import { rules } from '../../findings/rules/catalogue.ts';
import { factOf, isStored, type LinePair, pairsIn } from '../../instruments/effects/compare.ts';
import { nameOfFact } from '../../instruments/effects/facts.ts';
import { titleOfCommand } from '../../instruments/harness/commands.ts';
import type { Origin } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { unlessInternal } from '../../instruments/harness/internal-error.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { followedUp } from '../../judge/judge.ts';
import { isFailure } from '../../judge/levels.ts';

type Look = () => Promise<readonly Violation[]>;

const isDifference = (violation: Violation): boolean =>
  isFailure(violation) && violation.mismatch !== undefined && rules[violation.rule].check !== 'serves-again';
const rowsIn = ({ effect, mismatch }: Violation): readonly LinePair[] =>
  mismatch === undefined ? [] : pairsIn(effect?.left ?? mismatch).filter(isStored);
const rowOf = (pair: LinePair): string => `${nameOfFact(factOf(pair))} ${factOf(pair).owner} ${factOf(pair).row}`;

const repaired = (failure: Violation, command: string): Violation =>
  followedUp(failure, { end: 'repaired', command: titleOfCommand(command) });

/** A sweep also changes or removes older rows, which the case has never touched. Those are no damage of the case. */
function isRepaired(before: readonly Violation[], after: readonly Violation[]): boolean {
  const damaged = before.flatMap(rowsIn).map(rowOf);
  const isOtherWork = (pair: LinePair): boolean =>
    pair[0] === undefined && factOf(pair).kind !== 'added' && !damaged.includes(rowOf(pair));
  return after.every((violation) => {
    const rows = rowsIn(violation);
    // The same leftover may get a milder rule once a command has written beside it.
    if (!isFailure(violation)) return violation.rule !== 'half-done-across-systems' || rows.every(isOtherWork);
    return violation.rule !== 'both-accepted' && damaged.length > 0 && rows.length > 0 && rows.every(isOtherWork);
  });
}

/** Turns a difference into a warning where one run of a command repairs it. */
export class Sweeps {
  readonly #context: Instruments;
  readonly #origin: Origin;
  /** Causes that no command has repaired. */
  readonly #lasting = new Set<string>();
  #hasSeenDifference = false;
  /** Of the attempt that is under way. `subjects`: those of the violations that its command has repaired. */
  #trial: { readonly command: string; subjects?: readonly string[] } | undefined;

  constructor(context: Instruments, origin: Origin) {
    this.#context = context;
    this.#origin = origin;
  }

  /** A command that repairs nothing would spoil the rest of an attempt, such as its retry. So each gets an attempt of its own. */
  excusing(attempt: Case['attempt']): Case['attempt'] {
    if (this.#context.commands.names.length === 0) return attempt;
    const known = new Map<string, string | undefined>();
    return async () => {
      this.#hasSeenDifference = false;
      const found = await attempt();
      // The invariant is asked only until its second breach, which has to confirm the first.
      if (found === null || !this.#hasSeenDifference || found.violations.some(({ rule }) => rule === 'invariant'))
        return found;
      const violations: Violation[] = [];
      for (const violation of found.violations) {
        const cause = `${causeOf(violation)} ${rowsIn(violation).map(rowOf)}`;
        if (isDifference(violation) && !known.has(cause) && !this.#lasting.has(cause))
          known.set(cause, await this.#findCommand(violation, attempt));
        const command = known.get(cause);
        if (command === undefined) this.#lasting.add(cause);
        violations.push(command === undefined ? violation : repaired(violation, command));
      }
      return { ...found, violations };
    };
  }

  /** Gets the violations that have outlasted the time for repairs. */
  async afterWait(violations: readonly Violation[], look: Look, waitedMs: number): Promise<void> {
    const { recorder, application } = this.#context;
    const trial = this.#trial;
    const wrong = violations.filter(isDifference);
    this.#hasSeenDifference ||= wrong.length > 0;
    if (trial === undefined || trial.subjects !== undefined || wrong.length === 0) return;
    // A sweep leaves young rows alone.
    await recorder.listen('repair', (application.requests.promises?.within ?? 0) - waitedMs);
    await this.#run(trial.command);
    trial.subjects = isRepaired(wrong, await look()) ? wrong.map(({ subject }) => subject) : [];
  }

  /** For a state that nothing else is going to judge. */
  async excuseInPlace(violations: readonly Violation[], look: Look): Promise<readonly Violation[]> {
    for (const command of violations.length > 0 ? this.#context.commands.names : []) {
      await this.#run(command);
      if ((await look()).length === 0) return violations.map((violation) => repaired(violation, command));
    }
    return violations;
  }

  async #findCommand({ subject }: Violation, attempt: Case['attempt']): Promise<string | undefined> {
    try {
      for (const command of this.#context.commands.names) {
        // Its work on the items of earlier cases must not count as an effect of this one.
        if (!this.#origin.isRewound) await this.#run(command);
        this.#trial = { command };
        await attempt();
        if (this.#trial.subjects?.includes(subject)) return command;
      }
      return undefined;
    } finally {
      this.#trial = undefined;
    }
  }

  async #run(command: string): Promise<void> {
    const { commands, requester, run, log } = this.#context;
    await requester
      .send(() => commands.run(command))
      .catch((thrown: Error) => {
        run.signal.throwIfAborted();
        unlessInternal(thrown);
        log.leaveOut(`repairs by ${titleOfCommand(command)}`, thrown.message);
      });
    await requester.listen(
      requester.hasBackground ? Math.max(requester.listensMs, requester.longestQuietMs) : WAITS.silence.ms,
    );
  }
}
