import type { NodeIndex } from '@qflow/ports';
import type { Codec } from '../codec/codec.ts';
import { list, struct } from '../codec/composites.ts';
import { Malformed } from '../codec/malformed.ts';
import { bytes, fixedBytes, uint } from '../codec/scalars.ts';
import type { Certificate, VoteKind } from './certificate.ts';
import type { Vote } from './vote.ts';

const voteKinds: readonly VoteKind[] = ['notarize', 'nullify', 'finalize'];

type Head = Pick<Vote, 'kind' | 'signedBy'>;

/** 1 to 3 are the kinds under the group's key, 4 to 6 the same ones under the voters' own. */
const head: Codec<Head> = {
  write(writer, { kind, signedBy }) {
    writer.byte(voteKinds.indexOf(kind) + 1 + (signedBy === undefined ? 0 : voteKinds.length));
  },
  read(reader) {
    const place = reader.byte() - 1;
    const kind = voteKinds[place % voteKinds.length];
    if (kind === undefined || place >= 2 * voteKinds.length) {
      throw new Malformed('', 'is no kind of vote');
    }
    return place < voteKinds.length ? { kind } : { kind, signedBy: 'voters' };
  },
};

/** The head, then what else there is. */
function headed<Rest>(rest: (signedBy: Head['signedBy']) => Codec<Rest>): Codec<Head & Rest> {
  const [byGroup, byVoters] = [rest(undefined), rest('voters')];
  return {
    write(writer, value) {
      head.write(writer, value);
      (value.signedBy === undefined ? byGroup : byVoters).write(writer, value);
    },
    read(reader) {
      const read = head.read(reader);
      return Object.assign(read, (read.signedBy === undefined ? byGroup : byVoters).read(reader));
    },
  };
}

/** What the formats have room for. Hosts take no more than 16: threshold signatures of more get slow. */
export const greatestValidators = 128;
export const nodeIndex: Codec<NodeIndex> = uint(greatestValidators - 1);

/** Room for a signature of the voter's own and a share of the group's key. */
const signature = bytes({ atMost: 256 });
const share = struct({ index: nodeIndex, signature });
/** A quorum's. */
export const sharesCodec = list(share, { atMost: greatestValidators });
const greatestSharesBytes = greatestValidators * 260;

export const voteCodec: Codec<Vote> = headed(() => struct({ view: uint(), digest: fixedBytes(32), share }));

export const certificateCodec: Codec<Certificate> = headed((signedBy) =>
  struct({
    view: uint(),
    digest: fixedBytes(32),
    proof: bytes({ atMost: signedBy === undefined ? 256 : greatestSharesBytes }),
  }),
);
