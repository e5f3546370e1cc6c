import type { Outcome, PlannedOperation } from '@qflow/core';
import { type BlocksView, cidOf, type Operation, readCid } from '@qflow/engine';
import type { Verifier } from '@qflow/ports';
import { askAlone } from './ask-alone.ts';
import type { Ask } from './transactions.ts';
import type { BlockQuestion, BlockReply, Wire } from './wire.ts';
import { outcomeOfFailure } from './wire.ts';

/** What the workload `blocks` names by a key: this many bytes, which follow from the name. */
export function contentOf(key: string): Uint8Array {
  const bytes = new Uint8Array(Number(key.split('/').at(-1)));
  // Knuth's multiplicative generator, modulo 2^32.
  let state = [...key].reduce((sum, letter) => Math.imul(sum, 31) + letter.charCodeAt(0), 7);
  for (let place = 0; place < bytes.length; place += 1) {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
    bytes[place] = state >>> 24;
  }
  return bytes;
}

export const isAboutBlocks = ({ f }: PlannedOperation): boolean => ['keep', 'fetch', 'pin', 'unpin'].includes(f);

interface BlockClient {
  readonly wire: Wire;
  /** Index of the node that is asked. */
  readonly first: number;
  readonly hash: Verifier['hash'];
  readonly ask: Ask;
}

/** Carries out an operation of the workload `blocks`: blocks are added at one node, and pinned through the ledger. */
export async function askBlock(
  { wire, first: node, hash, ask }: BlockClient,
  { f, key = '', value }: PlannedOperation,
  withinMs: number,
): Promise<Outcome> {
  const untilMs = wire.nowMs() + withinMs;
  const leftMs = (): number => Math.max(1, untilMs - wire.nowMs());
  const contents = (f === 'pin' ? [key, String(value)] : [key]).map(contentOf);
  const blocks = contents.map((content) => ({ digest: hash(content), size: content.length }));
  const { digest } = blocks[0]!;
  const cid = cidOf(digest);
  const decide = (operation: Operation): Promise<Outcome> =>
    ask(operation, leftMs(), ({ kind }, name) =>
      kind === 'pinned' || kind === 'unpinned'
        ? { type: 'ok', value: cid, node: name }
        : { type: 'fail', error: kind, code: kind, node: name },
    );

  if (f === 'unpin') return decide({ kind: 'unpin', block: digest });
  for (const [place, content] of contents.entries()) {
    const question: BlockQuestion = { block: cidOf(blocks[place]!.digest), content: f === 'fetch' ? null : content };
    const asked = await askAlone(
      wire,
      { node, withinMs: place === 0 ? withinMs : leftMs() },
      (signal) => wire.askBlock(node, question, signal),
      (reply, name) => outcomeOf(reply, content, name),
    );
    if (f === 'fetch' || asked.type !== 'ok') return asked;
  }
  return decide({ kind: 'pin', codec: readCid(cid)!.codec, blocks });
}

function outcomeOf(reply: BlockReply, content: Uint8Array, node: string): Outcome {
  if (reply.kind !== 'done') {
    return reply.code === 'not-found' ? { type: 'ok', value: null, node } : outcomeOfFailure(reply, node);
  }
  const isRight = reply.content === null || Buffer.from(reply.content).equals(content);
  return { type: 'ok', value: isRight ? 'right' : 'wrong', node };
}

/** What a node in process answers. */
export function answerBlock(
  view: BlocksView,
  { block, content }: BlockQuestion,
  answer: (reply: BlockReply) => void,
): void {
  if (content === null) {
    view.read(block, (given) =>
      answer(
        given.outcome === 'ok'
          ? { kind: 'done', content: given.content }
          : { kind: 'refused', reason: given.reason, code: given.reason },
      ),
    );
    return;
  }
  view.put(content, (given) =>
    answer(
      given.outcome === 'ok'
        ? { kind: 'done', content: null }
        : { kind: 'refused', reason: given.reason, code: given.reason },
    ),
  );
}
