import type { NodeIndex } from '@qflow/ports';
import { sameDigest } from '../consensus/digest.ts';
import { type Executor, greatestEarly, trace, type Work } from './executor-state.ts';
import type { LegShare } from './leg-message.ts';
import { countShare } from './share-groups.ts';

export function onShare(executor: Executor, from: NodeIndex, share: LegShare): Work | null {
  if (share.share.index !== from || share.steps === 0) {
    trace(executor, 'bad-message', { from, reason: 'a share of a leg that is not the sender’s own' });
    return null;
  }
  const work = executor.works.get(share.execution);
  if (work === undefined || !sameDigest(work.entry.checkpoint, share.before)) {
    keepEarly(executor, from, share);
    return null;
  }
  countShare(work, share);
  return work;
}

/** This node may come to that checkpoint yet. */
function keepEarly({ early }: Executor, from: NodeIndex, share: LegShare): void {
  const name = `${share.execution} ${from}`;
  early.delete(name);
  early.set(name, share);
  const [oldest] = early.keys();
  if (early.size > greatestEarly && oldest !== undefined) {
    early.delete(oldest);
  }
}
