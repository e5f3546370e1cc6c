import { type Checker, fail, inconclusive, isNodeEvent, pass } from '@qflow/checkers';
import { statementOf } from './takes-no-forgery.ts';

export interface CertifiedByQuorumOptions {
  /** How many shares a signature of the group takes. */
  readonly quorum: number;
}

/** Reads node events `vote` and `certificate` `{kind, view, digest}`: a node reports a vote before it sends it. */
export function certifiedByQuorum({ quorum }: CertifiedByQuorumOptions): Checker {
  return {
    name: 'certified-by-quorum',
    meaning: 'No honest node holds a certificate before a quorum of nodes has signed what it says.',
    category: 'safety',
    reads: ['vote', 'certificate'],

    check({ events }) {
      const said = events.filter(isNodeEvent);
      /** When each voter signed a statement first. */
      const signed = new Map<string, Map<string, number>>();
      for (const { event, node, value, time } of said) {
        if (event !== 'vote') continue;
        const statement = statementOf(value);
        const voters = signed.get(statement) ?? new Map<string, number>();
        signed.set(statement, voters);
        voters.set(node, Math.min(time, voters.get(node) ?? time));
      }

      const certified = new Set<string>();
      for (const certificate of said) {
        if (certificate.event !== 'certificate' || !certificate.honest) continue;
        const statement = statementOf(certificate.value);
        certified.add(statement);
        const voters = [...(signed.get(statement) ?? [])].filter(([, time]) => time <= certificate.time);
        if (voters.length >= quorum) continue;
        const names = voters.map(([node]) => node).join(', ') || 'nobody';
        return fail(`${certificate.node} has a certificate that only ${names} had signed, and it takes ${quorum}`, [
          { ...certificate },
        ]);
      }
      const short = [...signed].filter(([statement, { size }]) => size < quorum && !certified.has(statement)).length;
      return certified.size > 0
        ? pass([{ certified: certified.size, signedByFewer: short }])
        : inconclusive('no honest node had a certificate');
    },
  };
}
