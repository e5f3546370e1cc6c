import type { Digest } from '@qflow/ports';
import { type Codec, encode } from '../codec/codec.ts';
import { list, optional, struct } from '../codec/composites.ts';
import { fixedBytes, text, uint, word } from '../codec/scalars.ts';
import type { Hash } from '../merkle/domain.ts';
import {
  type Cursor,
  cursorStates,
  type Execution,
  executionIdPattern,
  executionStatuses,
  type LogLine,
  type StepOutput,
} from './execution.ts';
import { executionBounds, flowBounds } from './flow-bounds.ts';
import { calendarCodec, idCodec, inputCodec, outputCodec } from './flow-codec.ts';

export const executionIdCodec = text({
  atMost: 32,
  pattern: { matches: executionIdPattern, says: 'has to be 32 lower-case hex digits' },
});

export const stepOutputCodec: Codec<StepOutput> = struct({ step: idCodec, output: outputCodec });

const outputsCodec: Codec<readonly StepOutput[]> = list(stepOutputCodec, { atMost: flowBounds.steps });

const cursorCodec: Codec<Cursor> = struct({
  id: uint(),
  step: idCodec,
  attempt: uint(),
  state: word(cursorStates),
  parent: optional(uint()),
  branch: text({ atMost: flowBounds.idBytes }),
  last: text({ atMost: flowBounds.idBytes }),
  joined: list(struct({ branch: idCodec, last: text({ atMost: flowBounds.idBytes }) }), {
    atMost: flowBounds.branches,
  }),
});

const lineCodec: Codec<LogLine> = struct({
  leg: uint(),
  step: text({ atMost: flowBounds.idBytes }),
  attempt: uint(),
  event: text({ atMost: 64 }),
  detail: text({ atMost: 256 }),
});

export const executionCodec: Codec<Execution> = struct({
  id: executionIdCodec,
  flow: idCodec,
  version: idCodec,
  definition: fixedBytes(32),
  input: inputCodec,
  startedAtMs: calendarCodec,
  status: word(executionStatuses),
  leg: uint(),
  stepsTaken: uint(),
  cursors: list(cursorCodec, { atMost: executionBounds.cursors }),
  nextCursor: uint(),
  outputs: outputsCodec,
  output: outputCodec,
  failure: optional(struct({ step: idCodec, reason: text({ atMost: 64 }) })),
  log: list(lineCodec, { atMost: executionBounds.logLines }),
  linesDropped: uint(),
});

export const encodeExecution = (execution: Execution): Uint8Array => encode(executionCodec, execution);

/** Names a checkpoint: of its canonical encoding. */
export const checkpointDigest = (hash: Hash, execution: Execution): Digest => hash(encodeExecution(execution));
