import { createWorld } from '@qflow/simulation';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { clientNameOf, publicKeyIn } from './client-name.ts';
import { clientSignatures, signRequest } from './client-signature.ts';
import type { Request } from './request.ts';
import { decodeRequest, encodeRequest } from './request-codec.ts';

const place = { cluster: 'test', epoch: 1 };
const world = createWorld({ seed: 1, nodes: 1 });
const { verifier } = world;
const asked = { sequence: 1, expiresAfterView: 9, operation: { kind: 'write', key: 'k', value: 'v' } } as const;
const signed = signRequest(world.signer('a'), place, asked);
const holds = (request: Request, of = place): boolean =>
  clientSignatures(verifier, of).hold(request, encodeRequest(request));

test('a name of 51 characters stands for each key, and no other name does', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 32, maxLength: 32 }), (key) => {
      const name = clientNameOf(key);
      expect(name).toBe(`ed25519.${Buffer.from(key).toString('base64url')}`);
      expect(publicKeyIn(name)).toEqual(Uint8Array.from(key));
    }),
  );
  const name = clientNameOf(new Uint8Array(32));
  for (const other of ['c1', name.slice(1), name.slice(0, -1), `${name.slice(0, -1)}B`, `${name.slice(0, -1)}.`]) {
    expect(publicKeyIn(other)).toBeNull();
  }
});

test('what a client signs holds for that request, in that cluster, and under its own name', () => {
  const { client } = signRequest(world.signer('b'), place, asked);

  expect(decodeRequest(encodeRequest(signed))).toEqual(signed);
  expect(holds(signed)).toBe(true);
  expect(holds(signed, { ...place, cluster: 'another' })).toBe(false);
  expect(holds({ ...signed, client })).toBe(false);
  expect(holds({ ...signed, sequence: 2 })).toBe(false);
  expect(holds({ ...signed, operation: { kind: 'write', key: 'k', value: 'w' } })).toBe(false);
});

test('a name that is no key is anybody’s, and its requests are written as ever', () => {
  const request = { client: 'c', ...asked };

  expect(holds(request)).toBe(true);
  // As stored ledgers hold it.
  expect(Buffer.from(encodeRequest(request)).toString('hex')).toBe('01630109' + '02' + '016b' + '01' + '0176');
});

test('a key without a signature, and a signature without a key, have no form', () => {
  const { signature, ...unsigned } = signed;

  expect(() => encodeRequest(unsigned)).toThrow('signature: is missing');
  expect(() => encodeRequest({ client: 'c', ...asked, signature: signature! })).toThrow('signature: is of no use');
});
