import { createHash } from 'node:crypto';
import { approvalBytes, type Change, signRequest } from '@qflow/engine';
import { clientSigner, openStranger, type SeatSeeds, type Stranger, seatOf, writeChange } from '@qflow/engine-host';

/** What anybody may know of a cluster. */
export interface KnownCluster {
  readonly cluster: string;
  /** The first one, in which clients sign. */
  readonly epoch: number;
  readonly validators: number;
}

/** How far a cluster has come. */
interface Present {
  readonly epoch: number;
  readonly view: number;
}

/** Somebody with sound keys, for whom nobody has ever asked. */
export interface Petitioner extends Stranger {
  /** That he takes this seat. @param port where he says that peers find him */
  claim(seat: number, port: number): Change;
  /** Signed with his own key, in the name of a seat that he has not got: the body of a request. */
  approval(change: Change, seat: number, present: Present): object;
}

/** Views that a request may wait for its place. */
const expiryViews = 5_000;

export async function petitioner(known: KnownCluster, seed: string): Promise<Petitioner> {
  const derived = (what: string): Buffer => createHash('sha256').update(`${what} of ${seed}`).digest();
  const seeds: SeatSeeds = { identity: derived('identity'), seal: derived('seal') };
  const signer = clientSigner(seeds.identity);
  const seat = seatOf(seeds, { host: '127.0.0.1', port: 1 });
  let sequence = 0;
  return {
    ...(await openStranger(seeds.identity)),
    claim: (index, port) => ({
      kind: 'seat',
      seat: index,
      newcomer: { ...seat, addresses: [`/ip4/127.0.0.1/tcp/${port}`] },
    }),
    approval(change, index, { epoch, view }) {
      const signature = signer.sign(approvalBytes({ cluster: known.cluster, epoch }, change));
      const operation = { kind: 'approve', change, seat: index, signature } as const;
      sequence += 1;
      const request = signRequest(signer, known, { sequence, expiresAfterView: view + expiryViews, operation });
      return {
        approval: { change: writeChange(change), seat: index, signature: inBase64(signature) },
        client: request.client,
        sequence,
        expiresAfterView: request.expiresAfterView,
        signature: inBase64(request.signature!),
      };
    },
  };
}

const inBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url');
