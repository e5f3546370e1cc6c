import {
  decodeOrNull,
  decodeRequest,
  encode,
  encodeRequest,
  messageCodec,
  type Operation,
  type Request,
  unlessMalformed,
} from '@qflow/engine';
import type { Digest } from '@qflow/ports';
import type { Tampered } from './tampering.ts';

/** Requests in the names of clients that a node has heard of. */
export interface Impersonation {
  /** A message that came, or that it was to send itself. */
  hear(bytes: Uint8Array): void;
  /** @param drawn a whole number that decides which client wants what. Null: it knows of no client that signs */
  forged(drawn: number, lastView: number): Tampered | null;
}

const greatestKept = 64;

/**
 * Only of clients that sign: for others anyone may speak, and nobody would be lied to. The signature is the one that the client
 * gave for something else.
 */
export function impersonation(hash: (bytes: Uint8Array) => Digest): Impersonation {
  const codec = messageCodec(hash);
  let heard: readonly Request[] = [];
  return {
    hear(bytes) {
      const message = decodeOrNull(codec, bytes);
      if (message?.type === 'submit') {
        const signed = message.requests.map(requestIn).filter((request) => request?.signature !== undefined);
        heard = [...heard, ...(signed as Request[])].slice(-greatestKept);
      }
    },
    forged(drawn, lastView) {
      const request = heard[drawn % Math.max(1, heard.length)];
      if (request === undefined) {
        return null;
      }
      const sequence = request.sequence + 1 + drawn;
      const operation = otherOperation(request.operation, drawn);
      const forged = encodeRequest({ ...request, sequence, expiresAfterView: lastView, operation });
      return {
        bytes: encode(codec, { type: 'submit', requests: [forged] }),
        type: 'submit',
        how: 'client',
        shows: 'on-receipt',
      };
    },
  };
}

/** Something that nobody asked for, so that it shows where it is carried out. */
const otherOperation = (operation: Operation, drawn: number): Operation =>
  'key' in operation ? { kind: 'write', key: operation.key, value: `forged ${drawn}` } : operation;

const requestIn = (bytes: Uint8Array): Request | null => unlessMalformed(() => decodeRequest(bytes));
