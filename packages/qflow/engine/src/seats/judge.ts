import type { Crypto } from '@qflow/ports';
import type { LegCertificates } from '../flows/leg.ts';
import { getOrMake } from '../recent.ts';
import { type Approval, approvalHolds } from './approval.ts';
import { convicts, type Evidence } from './evidence.ts';
import type { Seats } from './seat.ts';

/** What the ledger needs to know of the validators to change how they sit. */
export interface SeatJudge {
  readonly validators: number;
  readonly epoch: number;
  convicts(evidence: Evidence): boolean;
  approves(approval: Approval): boolean;
  /** Why these could not sit together, in words; null when they can. Alike on all nodes. */
  flawOf(seats: Seats): string | null;
}

/** For nodes that cannot go on under other keys. */
const fixedSeats = (): string => 'nobody else can sit in this cluster';

/** For a ledger without keys: nobody is accused there, and nothing approved. */
export const noJudge: SeatJudge = {
  validators: 1,
  epoch: 0,
  convicts: () => false,
  approves: () => false,
  flawOf: fixedSeats,
};

interface Place {
  readonly cluster: string;
  readonly epoch: number;
  readonly validators: number;
}

/** Looks at each signature once: requests are judged when they come, in each proposal, and as long as they wait. */
export function seatJudge(
  crypto: Crypto,
  place: Place,
  certificates: Pick<LegCertificates, 'verify'>,
  flawOf: SeatJudge['flawOf'] = fixedSeats,
): SeatJudge {
  const judged = new WeakMap<object, boolean>();
  const once = (what: object, judge: () => boolean): boolean => getOrMake(judged, what, judge);
  return {
    validators: place.validators,
    epoch: place.epoch,
    convicts: (evidence) => once(evidence, () => convicts(crypto, place, certificates, evidence)),
    flawOf,
    approves: (approval) => once(approval, () => approvalHolds(crypto, place, approval)),
  };
}
