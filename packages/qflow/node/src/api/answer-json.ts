import type { Answer, AnswerProof, BlockHeader, Result } from '@qflow/engine';
import * as z from 'zod';

type OkAnswer = Extract<Answer, { outcome: 'ok' }>;

const bytes = z
  .string()
  .regex(/^([0-9a-f]{2})*$/, 'must be lower-case hex')
  .transform((hex): Uint8Array => new Uint8Array(Buffer.from(hex, 'hex')));
const count = z.int().min(0);

const proof = z.strictObject({
  path: z.array(bytes),
  position: count,
  headers: z
    .array(
      z.strictObject({
        view: count,
        parent: bytes,
        parentView: count,
        height: count,
        proposer: count,
        requestsRoot: bytes,
        stateRoot: bytes,
        resultsRoot: bytes,
      }),
    )
    .min(1),
  certificate: z.strictObject({
    kind: z.enum(['notarize', 'nullify', 'finalize']),
    view: count,
    digest: bytes,
    proof: bytes,
  }),
});

/** A proof as it stands in an answer's JSON: bytes in lower-case hex. */
export type ProofJson = z.input<typeof proof>;

/**
 * What a client gets for a request that took its place, as JSON: the result's own fields, where it stands, why to believe it.
 * Most of it is the same for all answers of a block, and written once.
 */
export function answerText({ request, result, proof }: OkAnswer): string {
  const { client, sequence, expiresAfterView } = request;
  const { path, position, headers, certificate } = proof;
  const { view, height } = headers[0]!;
  const own = JSON.stringify(Object.assign(resultToJson(result), { client, sequence, expiresAfterView, view, height }));
  const place = `"path":[${path.map((digest) => `"${hex(digest)}"`).join()}],"position":${position}`;
  const shared = `"headers":${textOnce(headers, headersToJson)},"certificate":${textOnce(certificate, certificateToJson)}`;
  return `${own.slice(0, -1)},"proof":{${place},${shared}}}`;
}

/** Digests in lower-case hex. */
function resultToJson(result: Result): object {
  const json: Record<string, unknown> = {};
  for (const name of Object.keys(result)) {
    const value: unknown = result[name as keyof Result];
    json[name] = value instanceof Uint8Array ? hex(value) : value;
  }
  return json;
}

const texts = new WeakMap<object, string>();

function textOnce<Source extends object>(source: Source, toJson: (source: Source) => unknown): string {
  let text = texts.get(source);
  if (text === undefined) {
    text = JSON.stringify(toJson(source));
    texts.set(source, text);
  }
  return text;
}

const headersToJson = (headers: readonly BlockHeader[]): ProofJson['headers'] =>
  headers.map((header) => ({
    ...header,
    parent: hex(header.parent),
    requestsRoot: hex(header.requestsRoot),
    stateRoot: hex(header.stateRoot),
    resultsRoot: hex(header.resultsRoot),
  }));

const certificateToJson = (certificate: AnswerProof['certificate']): ProofJson['certificate'] => ({
  ...certificate,
  digest: hex(certificate.digest),
  proof: hex(certificate.proof),
});

/** The proof of an answer that came over HTTP. Well-formed, not checked. @throws z.ZodError */
export function proofFromJson(json: unknown): AnswerProof {
  return proof.parse(json);
}

/** From a copy: to ask a digest for its `buffer` makes V8 move it off the heap, which takes far longer. */
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
