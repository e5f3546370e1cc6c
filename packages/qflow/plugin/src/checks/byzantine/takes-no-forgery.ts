import { type Checker, fail, inconclusive, isNodeEvent, type NodeEvent, pass, type Verdict } from '@qflow/checkers';
import { field } from '../field.ts';

/** Reads node events `lied` `{claims}` of Byzantine nodes, and `certificate` `{kind, view, digest}` of honest nodes. */
export function takesNoForgery(): Checker {
  return {
    name: 'takes-no-forgery',
    meaning: 'No honest node takes up a certificate that a Byzantine node forged.',
    category: 'safety',
    isFinalOnceFailed: true,
    reads: ['lied', 'certificate'],

    check({ events }) {
      const said = events.filter(isNodeEvent);
      const forged = said.filter(isForgery).length;
      return forgeryTaken(said) ?? (forged > 0 ? pass([{ forged }]) : inconclusive('nobody made a certificate up'));
    },
  };
}

const isForgery = (said: NodeEvent): boolean => said.event === 'lied' && field(said, 'claims') !== undefined;

/** Null: none was. */
export function forgeryTaken(said: readonly NodeEvent[]): Verdict | null {
  const claimed = new Map(said.filter(isForgery).map((lie) => [statementOf(field(lie, 'claims')), lie]));
  const taken = said.find(
    ({ honest, event, value }) => honest && event === 'certificate' && claimed.has(statementOf(value)),
  );
  if (taken === undefined) return null;
  const lie = claimed.get(statementOf(taken.value))!;
  return fail(`${taken.node} took up what ${lie.node} had made up`, [{ ...lie }, { ...taken }]);
}

/** A vote's or a certificate's, by which they are compared. */
export function statementOf(value: unknown): string {
  const { kind, view, digest } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return `${kind} ${view} ${digest}`;
}
