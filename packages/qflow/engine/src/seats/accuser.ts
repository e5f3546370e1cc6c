import type { NodeIndex } from '@qflow/ports';
import { accusedBy, type Evidence } from './evidence.ts';

export interface AccuserParts {
  /** Has an accusation ordered. False: it would change nothing any more. */
  submit(evidence: Evidence): boolean;
}

/** Brings evidence that this node has come by into the ledger. */
export interface Accuser {
  accuse(evidence: Evidence): void;
  /** A block is final: what did not come through before is submitted again, since a Byzantine node may also flood. */
  onFinalized(): void;
}

export function createAccuser({ submit }: AccuserParts): Accuser {
  /** The first of each Byzantine node is enough. */
  const pending = new Map<NodeIndex, Evidence>();
  const submitAll = (): void => {
    for (const [seat, evidence] of pending) {
      if (!submit(evidence)) {
        pending.delete(seat);
      }
    }
  };
  return {
    accuse(evidence) {
      const seat = accusedBy(evidence);
      if (!pending.has(seat)) {
        pending.set(seat, evidence);
        submitAll();
      }
    },
    onFinalized: submitAll,
  };
}
