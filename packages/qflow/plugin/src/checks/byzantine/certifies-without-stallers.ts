import {
  type Checker,
  type Evidence,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  pass,
} from '@qflow/checkers';
import { statementOf } from './takes-no-forgery.ts';

export interface CertifiesWithoutStallersOptions {
  /** How many votes certify. */
  readonly quorum: number;
}

/**
 * It fails where they signed the same and not one had a certificate before the silence was over. One certificate
 * passes, however late it came, so that a busy machine decides nothing. Reads fault events `byzantine.lie` `{node, lies}` and
 * `byzantine.relent` `{node}`, and node events `vote` and `certificate` `{kind, view, digest}`.
 */
export function certifiesWithoutStallers({ quorum }: CertifiesWithoutStallersOptions): Checker {
  return {
    name: 'certifies-without-stallers',
    meaning: 'While one node stays silent, the others still form certificates.',
    category: 'liveness',
    reads: ['vote', 'certificate'],

    check(history) {
      const measured: Evidence[] = [];
      for (const { node: staller, fromNs, toNs } of silencesOf(history)) {
        const said = history.events
          .filter(isNodeEvent)
          .filter(({ node, time }) => node !== staller && time >= fromNs && time <= toNs);
        const signed = new Map<string, Set<string>>();
        for (const { node, value } of said.filter(({ event }) => event === 'vote')) {
          const statement = statementOf(value);
          signed.set(statement, (signed.get(statement) ?? new Set()).add(node));
        }
        const agreed = [...signed].filter(([, { size }]) => size >= quorum).map(([statement]) => statement);
        // Of what was signed before, the staller may have let its part go.
        const certified = new Set(
          said
            .filter(({ event, value }) => event === 'certificate' && signed.has(statementOf(value)))
            .map(({ value }) => statementOf(value)),
        );
        if (agreed.length > 0 && certified.size === 0) {
          return fail(`${agreed[0]} was signed by ${quorum} and never certified while ${staller} said nothing`, [
            { staller, agreed: agreed.length },
          ]);
        }
        if (agreed.length > 0) measured.push({ staller, agreed: agreed.length, certified: certified.size });
      }
      return measured.length > 0
        ? pass(measured)
        : inconclusive('no quorum had to go on without one that said nothing');
    },
  };
}

/** A node that is told to relent does so a little before that is written down. */
const relentsBeforeNs = 500e6;

/** When somebody kept back everything. */
function silencesOf({
  events,
}: History): readonly { readonly node: unknown; readonly fromNs: number; readonly toNs: number }[] {
  const faultEvents = events.filter(isFaultEvent).map(({ f, time, value }) => ({
    f,
    time,
    ...((value ?? {}) as { readonly node?: unknown; readonly lies?: { readonly withhold?: unknown } }),
  }));
  return faultEvents.flatMap(({ f, node, lies, time }) => {
    if (f !== 'byzantine.lie' || lies?.withhold !== 1) return [];
    const end = faultEvents.find(
      (faultEvent) => faultEvent.f === 'byzantine.relent' && faultEvent.node === node && faultEvent.time > time,
    );
    return end === undefined ? [] : [{ node, fromNs: time, toNs: end.time - relentsBeforeNs }];
  });
}
