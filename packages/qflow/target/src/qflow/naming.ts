import { type Request, signRequest } from '@qflow/engine';
import type { ClientSigner } from '@qflow/ports';
import type { Place } from './answer-check.ts';

export interface NamingOptions {
  /** The client's own name, part of the identity of its requests. */
  readonly name: string;
  /** Its key, which then is its name, so that nobody else can ask for it. Absent: anyone can. */
  readonly signs?: { readonly signer: ClientSigner; readonly place: Place };
  readonly latest: { readonly view: number };
  /**
   * How many views its nodes let a request wait, where that is little. Such a client also tests their limits: some of its requests
   * expire at once, and some of its writes have a name that is used up.
   */
  readonly expiryViews?: number | undefined;
}

export interface Naming {
  named(operation: Request['operation']): Request;
  /** Copies every second request, with the same name and a later expiry. Null for the others, and where nodes soon forget names. */
  twinOf(request: Request): Request | null;
  /** This one was carried out. */
  usedUp(request: Request): void;
}

/** Views that a request may wait for its place: seconds of a busy cluster, and far more than an operation waits. */
const usualViews = 5_000;
/** A request takes so many views mostly, so that some come in their very last one, and some just after it. */
const fewViews = [2, 3, 4, 6, 9];
/** One of so many requests. Whoever asks three times in a row is not refused each time. */
const hastyEach = 5;
const carelessEach = 7;

export function naming({ name, signs, latest, expiryViews }: NamingOptions): Naming {
  const isTrying = expiryViews !== undefined;
  // A node that is behind has to take them, too.
  const views = Math.min(usualViews, Math.floor((expiryViews ?? Number.POSITIVE_INFINITY) / 2));
  const offset = [...name].reduce((sum, letter) => sum + letter.charCodeAt(0), 0);
  let sequence = 0;
  let used: Request | null = null;

  function nameFor({ kind }: Request['operation']): Pick<Request, 'sequence' | 'expiresAfterView'> {
    const turn = offset + sequence++;
    if (isTrying && used !== null && kind === 'write' && turn % carelessEach < 2) {
      return { sequence: used.sequence, expiresAfterView: used.expiresAfterView };
    }
    const few = isTrying && turn % hastyEach === 0 ? fewViews[(turn / hastyEach) % fewViews.length] : undefined;
    return { sequence: sequence - 1, expiresAfterView: latest.view + (few ?? views) };
  }

  const signed = (unnamed: Pick<Request, 'sequence' | 'expiresAfterView' | 'operation'>): Request =>
    signs === undefined ? { client: name, ...unnamed } : signRequest(signs.signer, signs.place, unnamed);

  return {
    named: (operation) => signed({ ...nameFor(operation), operation }),
    twinOf: ({ sequence, expiresAfterView, operation }) =>
      isTrying || (offset + sequence) % 2 === 0
        ? null
        : signed({ sequence, expiresAfterView: expiresAfterView + 1, operation }),
    usedUp(request) {
      // With the very same write it would be that one again.
      used = request.operation.kind === 'write' ? used : request;
    },
  };
}
