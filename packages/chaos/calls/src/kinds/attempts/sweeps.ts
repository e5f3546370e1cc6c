import type { Case } from '../../cases/case.ts';
import { type Alarm, causeOf } from '../../cases/violation.ts';
import { isFailure } from '../../findings/policy.ts';
import { rules } from '../../findings/rules/catalogue.ts';
import { factOf, isStored, type LinePair, pairsIn } from '../../instruments/effects/compare.ts';
import { nameOfFact } from '../../instruments/effects/facts.ts';
import { titleOfCommand } from '../../instruments/harness/commands.ts';
import type { Origin } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { WAITS } from '../../instruments/trace/waits.ts';

type Look = () => Promise<readonly Alarm[]>;

const isDifference = (alarm: Alarm): boolean =>
  isFailure(alarm) && alarm.mismatch !== undefined && rules[alarm.rule].check !== 'serves-again';
const rowsIn = ({ effect, mismatch }: Alarm): readonly LinePair[] =>
  mismatch === undefined ? [] : pairsIn(effect?.left ?? mismatch).filter(isStored);
const rowOf = (pair: LinePair): string => `${nameOfFact(factOf(pair))} ${factOf(pair).owner} ${factOf(pair).row}`;

const repaired = (failure: Alarm, command: string): Alarm => ({
  rule: 'repaired-by-command',
  subject: failure.subject,
  failure,
  command: titleOfCommand(command),
});

/** A sweep also changes or removes older rows, which the case has never touched. Those are no damage of the case. */
function isRepaired(before: readonly Alarm[], after: readonly Alarm[]): boolean {
  const damaged = before.flatMap(rowsIn).map(rowOf);
  const isOtherWork = (pair: LinePair): boolean =>
    pair[0] === undefined && factOf(pair).kind !== 'added' && !damaged.includes(rowOf(pair));
  return after.every((alarm) => {
    const rows = rowsIn(alarm);
    // The same leftover may get a milder rule once a command has written beside it.
    if (!isFailure(alarm)) return alarm.rule !== 'half-done-across-systems' || rows.every(isOtherWork);
    return alarm.rule !== 'both-accepted' && damaged.length > 0 && rows.length > 0 && rows.every(isOtherWork);
  });
}

/** Turns a difference into a warning where one run of a command repairs it. */
export class Sweeps {
  readonly #context: Instruments;
  readonly #origin: Origin;
  /** Causes that no command has repaired. */
  readonly #lasting = new Set<string>();
  #hasSeenDifference = false;
  /** Of the attempt that is under way. `subjects`: those of the alarms that its command has repaired. */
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
      if (found === null || !this.#hasSeenDifference || found.alarms.some(({ rule }) => rule === 'invariant'))
        return found;
      const alarms: Alarm[] = [];
      for (const alarm of found.alarms) {
        const cause = `${causeOf(alarm)} ${rowsIn(alarm).map(rowOf)}`;
        if (isDifference(alarm) && !known.has(cause) && !this.#lasting.has(cause))
          known.set(cause, await this.#findCommand(alarm, attempt));
        const command = known.get(cause);
        if (command === undefined) this.#lasting.add(cause);
        alarms.push(command === undefined ? alarm : repaired(alarm, command));
      }
      return { ...found, alarms };
    };
  }

  /** Gets the alarms that have outlasted the time for repairs. */
  async afterWait(alarms: readonly Alarm[], look: Look, waitedMs: number): Promise<void> {
    const [{ recorder, application }, trial, wrong] = [this.#context, this.#trial, alarms.filter(isDifference)];
    this.#hasSeenDifference ||= wrong.length > 0;
    if (trial === undefined || trial.subjects !== undefined || wrong.length === 0) return;
    // A sweep leaves young rows alone.
    await recorder.listen('repair', (application.requests.promises?.within ?? 0) - waitedMs);
    await this.#run(trial.command);
    trial.subjects = isRepaired(wrong, await look()) ? wrong.map(({ subject }) => subject) : [];
  }

  /** For a state that nothing else is going to judge. */
  async excuseInPlace(alarms: readonly Alarm[], look: Look): Promise<readonly Alarm[]> {
    for (const command of alarms.length > 0 ? this.#context.commands.names : []) {
      await this.#run(command);
      if ((await look()).length === 0) return alarms.map((alarm) => repaired(alarm, command));
    }
    return alarms;
  }

  async #findCommand({ subject }: Alarm, attempt: Case['attempt']): Promise<string | undefined> {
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
        log.leaveOut(`repairs by ${titleOfCommand(command)}`, thrown.message);
      });
    await requester.listen(
      requester.hasBackground ? Math.max(requester.listensMs, requester.longestQuietMs) : WAITS.silence.ms,
    );
  }
}
