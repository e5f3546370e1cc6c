import { inspect } from 'node:util';
import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import { isMisplaced } from '../system/misplaced.ts';
import type { Delivered } from './operations.ts';

/** A slip in a target's operations. It must not look like a defect of the system. */
export class WrongResult extends Error {}

function wrong(operation: string, result: unknown, wanted: string): never {
  const shown = inspect(result, { depth: 1, breakLength: Infinity }).slice(0, 80);
  throw new WrongResult(`the operation "${operation}" returned ${shown}; it has to return ${wanted}`);
}

export const textOf = (operation: string, result: unknown = null): string | null =>
  result === null || typeof result === 'string' ? result : wrong(operation, result, 'a string or null');

export const textsOf = (operation: string, result: unknown): readonly string[] =>
  Array.isArray(result) && result.every((one) => typeof one === 'string')
    ? result
    : wrong(operation, result, 'an array of strings');

export const elementsOf = (operation: string, result: unknown): readonly Json[] =>
  Array.isArray(result) && result.some(isMisplaced) ? result : textsOf(operation, result);

const deliveredSchema = z.array(
  z.union([
    z.string().transform((message) => ({ message })),
    z.object({ message: z.string(), clock: z.union([z.number(), z.record(z.string(), z.number())]).exactOptional() }),
  ]),
);

export const deliveredOf = (result: unknown): readonly Exclude<Delivered, string>[] =>
  deliveredSchema.safeParse(result).data ??
  wrong('deliveries', result, 'an array of strings, or of { message, clock }');

const keysSchema = z.array(z.string()).exactOptional();
const blockSchema = z.object({ digest: z.string().min(1), accused: keysSchema, signers: keysSchema });

export const blockOf = (result: unknown = null): Json =>
  result === null
    ? null
    : (blockSchema.safeParse(result).data ?? wrong('block', result, 'null, or { digest, accused?, signers? }'));

export const booleanOf = (operation: string, result: unknown): boolean =>
  typeof result === 'boolean' ? result : wrong(operation, result, 'true or false');

const isScalar = (result: unknown): boolean =>
  ['string', 'bigint'].includes(typeof result) || Number.isSafeInteger(result);

/** Drivers return 64-bit integers as strings or bigints. */
export const integerOf = (operation: string, result: unknown): number =>
  isScalar(result) && Number.isSafeInteger(Number(result))
    ? Number(result)
    : wrong(operation, result, 'an integer below 2^53');

export const idOf = (operation: string, result: unknown): string =>
  isScalar(result) ? String(result) : wrong(operation, result, 'a string, a bigint or an integer below 2^53');

/** The history keeps a grant, so it has to be plain data. */
export function grantOf(result: unknown): object {
  if (result === true) return {};
  if (Object.getPrototypeOf(result) === Object.prototype) {
    const { token, ...rest } = result as Record<string, unknown>;
    if (Object.values(rest).every((field) => ['string', 'number'].includes(typeof field))) {
      return token === undefined ? rest : { ...rest, token: integerOf('acquire', token) };
    }
  }
  return wrong('acquire', result, 'null, true, or an object of strings and numbers such as { token }');
}
