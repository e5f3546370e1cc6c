import * as z from 'zod';
import { request } from './request-schemas.ts';
import { holesOf } from './request-template.ts';

const path = (example: string) => z.string(`must be the path of a field, such as ${example}`).min(1);

/** The key `chain` of a description: how to read the finalised blocks of a node. */
export const chainSchema = z
  .strictObject({
    block: request('GET /blocks/{height}').refine(
      (template) => holesOf(template).join() === 'height',
      'must have {height} as its only placeholder',
    ),
    digestAt: path('hash'),
    accusedAt: path('evidence.*.signer').optional(),
    signersAt: path('signatures.*.signer').optional(),
    signer: request('GET /status').optional(),
    signerAt: path('key').optional(),
  })
  .refine(({ accusedAt, signersAt, signer }) => signer !== undefined || (accusedAt ?? signersAt) === undefined, {
    path: ['signer'],
    message: 'must be a request for the key of a node, such as "GET /status", since blocks name nodes by their keys',
  });
