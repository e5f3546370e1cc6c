import type { Share } from '@qflow/ports';
import type { Codec } from '../codec/codec.ts';
import { struct, union } from '../codec/composites.ts';
import { bytes, fixedBytes, uint, word } from '../codec/scalars.ts';
import { nodeIndex } from '../consensus/vote-codec.ts';
import { executionIdCodec } from './execution-codec.ts';
import { legBounds } from './flow-bounds.ts';
import type { LegStatement } from './leg.ts';
import type { LegSigning } from './leg-signature.ts';
import { claims } from './step-result.ts';

/** One executor's part of the certificate of a leg. */
export interface LegShare extends LegStatement {
  readonly type: LegSigning;
  readonly share: Share;
}

export type LegMessage = LegShare;

/** The tags of these messages begin where those of consensus never come: the first byte tells who a message is for. */
export const firstLegTag = 64;

const fields = struct({
  execution: executionIdCodec,
  before: fixedBytes(32),
  claim: word(claims),
  steps: uint(legBounds.steps),
  digest: fixedBytes(32),
  share: struct({ index: nodeIndex, signature: bytes({ atMost: 256 }) }),
});

export const legMessageCodec: Codec<LegMessage> = union('type', {
  'leg-share': [firstLegTag, fields],
  'leg-signature': [firstLegTag + 1, fields],
});
