import { pinFields } from '../blocks/pin.ts';
import { type Codec, decode, encode } from '../codec/codec.ts';
import { list, optional, struct, union } from '../codec/composites.ts';
import { Malformed, within } from '../codec/malformed.ts';
import { bytes, fixedBytes, text, uint, word } from '../codec/scalars.ts';
import { nodeIndex } from '../consensus/vote-codec.ts';
import { executionStatuses } from '../flows/execution.ts';
import { executionIdCodec } from '../flows/execution-codec.ts';
import { legBounds } from '../flows/flow-bounds.ts';
import { calendarCodec, flowCodec, idCodec, inputCodec, outputCodec } from '../flows/flow-codec.ts';
import { greatestLegProofBytes } from '../flows/leg-signature.ts';
import { claims } from '../flows/step-result.ts';
import { stepResultCodec } from '../flows/step-result-codec.ts';
import { approvalFields } from '../seats/approval.ts';
import { evidenceCodec } from '../seats/evidence.ts';
import { publicKeyIn } from './client-name.ts';
import { effectVariants } from './effect-codec.ts';
import { clientCodec, keyCodec, leaseCodec, transactionBounds, valueCodec } from './fields.ts';
import { controls, type Request, type Result } from './request.ts';
import { revisionCodec } from './revision.ts';

export { clientCodec, keyCodec, lockBounds, requestBounds, transactionBounds, valueCodec } from './fields.ts';

const transactionItems = { atMost: transactionBounds.registers };
const { write, append } = effectVariants;
const changeVariants = { write, append };
const guardFields = { lock: keyCodec, token: uint() };

/** Numbers of variants are for good: they stand in blocks. */
const unsignedCodec: Codec<Omit<Request, 'signature'>> = struct({
  client: clientCodec,
  sequence: uint(),
  expiresAfterView: uint(),
  operation: union('kind', {
    read: [1, struct({ key: keyCodec })],
    ...effectVariants,
    'create-flow': [6, struct({ flow: flowCodec })],
    'start-flow': [
      7,
      struct({ flow: idCodec, version: optional(idCodec), input: inputCodec, startedAtMs: calendarCodec }),
    ],
    'control-execution': [8, struct({ execution: executionIdCodec, control: word(controls) })],
    'read-execution': [9, struct({ execution: executionIdCodec })],
    'commit-leg': [
      10,
      struct({
        execution: executionIdCodec,
        before: fixedBytes(32),
        claim: word(claims),
        results: list(stepResultCodec, { atMost: legBounds.steps }),
        proof: bytes({ atMost: greatestLegProofBytes }),
      }),
    ],
    'read-together': [11, struct({ keys: list(keyCodec, transactionItems) })],
    transaction: [
      12,
      struct({
        reads: list(struct({ key: keyCodec, version: uint() }), transactionItems),
        changes: list(union('kind', changeVariants), transactionItems),
      }),
    ],
    'acquire-lock': [
      13,
      struct({
        lock: keyCodec,
        holder: clientCodec,
        leaseMs: leaseCodec,
        seen: optional(struct({ token: uint(), renewals: uint() })),
      }),
    ],
    'renew-lock': [14, struct(guardFields)],
    'release-lock': [15, struct(guardFields)],
    'guarded-write': [16, struct({ key: keyCodec, value: valueCodec, guard: struct(guardFields) })],
    pin: [17, struct(pinFields)],
    unpin: [18, struct({ block: fixedBytes(32) })],
    accuse: [19, struct({ evidence: evidenceCodec })],
    approve: [20, struct(approvalFields)],
    revise: [21, revisionCodec],
  }),
});

const signatureCodec = fixedBytes(64);

/** Who has a key for a name signs. All other requests are encoded without a signature. */
const requestCodec: Codec<Request> = {
  write(writer, request) {
    unsignedCodec.write(writer, request);
    const { client, signature } = request;
    const isKey = publicKeyIn(client) !== null;
    if (isKey !== (signature !== undefined)) {
      throw new Malformed(
        'signature',
        isKey ? 'is missing: the client is a key' : 'is of no use: the client is no key',
      );
    }
    if (signature !== undefined) {
      try {
        signatureCodec.write(writer, signature);
      } catch (thrown) {
        throw within('signature', thrown);
      }
    }
  },
  read(reader) {
    const request = unsignedCodec.read(reader);
    return publicKeyIn(request.client) === null ? request : { signature: signatureCodec.read(reader), ...request };
  },
};

const cidCodec = text({ atMost: 128 });

/** 18 is taken: see `sections.ts`. */
export const resultVariants = {
  value: [1, struct({ value: valueCodec, version: uint() })],
  written: [2, struct({ version: uint() })],
  mismatch: [3, struct({ value: valueCodec, version: uint() })],
  expired: [4, struct({})],
  refused: [5, struct({ reason: text({ atMost: 1024 }) })],
  'flow-created': [6, struct({ flow: idCodec, version: idCodec, definition: fixedBytes(32) })],
  'execution-started': [7, struct({ execution: executionIdCodec, checkpoint: fixedBytes(32) })],
  'event-published': [8, struct({ executions: uint() })],
  'leg-committed': [9, struct({ leg: uint(), checkpoint: fixedBytes(32) })],
  execution: [
    10,
    struct({
      execution: executionIdCodec,
      status: word(executionStatuses),
      leg: uint(),
      checkpoint: fixedBytes(32),
      output: outputCodec,
    }),
  ],
  values: [11, struct({ registers: list(struct({ value: valueCodec, version: uint() }), transactionItems) })],
  committed: [12, struct({ versions: list(uint(), transactionItems) })],
  conflict: [13, struct({ key: keyCodec, read: uint(), version: uint() })],
  'lock-held': [14, struct({ token: uint(), renewals: uint() })],
  'lock-taken': [15, struct({ holder: clientCodec, token: uint(), renewals: uint(), leaseMs: leaseCodec })],
  'lock-released': [16, struct({})],
  'stale-token': [17, struct({ newest: uint() })],
  pinned: [19, struct({ cid: cidCodec, blocks: uint(), bytes: uint() })],
  unpinned: [20, struct({ cid: cidCodec })],
  quarantined: [21, struct({ seat: nodeIndex, sinceView: uint() })],
  approved: [22, struct({ approvals: uint(), needed: uint() })],
} as const;

export const resultCodec: Codec<Result> = union('kind', resultVariants);

/** @throws Malformed that names the field which is out of its bounds, such as `operation.key` */
export const encodeRequest = (request: Request): Uint8Array => encode(requestCodec, request);

/** What its client signs. @throws Malformed */
export const encodeUnsigned = (request: Request): Uint8Array => encode(unsignedCodec, request);

/** @throws Malformed */
export const decodeRequest = (bytes: Uint8Array): Request => decode(requestCodec, bytes);
