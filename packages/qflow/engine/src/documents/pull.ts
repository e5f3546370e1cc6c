import type { NodeIndex } from '@qflow/ports';
import { joinBytes } from '../codec/bytes.ts';
import { hex, sameDigest } from '../consensus/digest.ts';
import { greatestDocumentBytes, mergeFrom } from './merge.ts';
import type { DocumentMessage, Listed } from './message.ts';
import { type Exchange, exchangeWith, type Fetching, type Pull } from './state.ts';
import type { DocumentTurn } from './turn.ts';

/** Asks a peer for the next thing that this node lacks; ends the pull when there is none. */
export function ask(turn: DocumentTurn, peer: NodeIndex, pull: Pull): void {
  const { core } = turn;
  const exchange = exchangeWith(core, peer);
  let listed = pull.queue.shift();
  while (listed !== undefined && (isHere(turn, listed) || waysOf(turn, listed) === 'own')) {
    listed = pull.queue.shift();
  }
  if (listed !== undefined) {
    pull.fetching = resumed(exchange, listed.name) ?? {
      document: listed.name,
      takes: waysOf(turn, listed) === 'both' ? 'merge' : 'replace',
      transfer: null,
      size: 0,
      pieces: [],
      have: 0,
    };
    askForPiece(turn, peer, pull.fetching);
  } else if (pull.listedUpTo !== null) {
    turn.send(peer, { type: 'documents-wanted', after: pull.listedUpTo });
  } else {
    exchange.pull = null;
    exchange.givenUp = 0;
    core.hasPulled = true;
    if (pull.merged > 0) {
      turn.trace('documents-merged', { peer, documents: pull.merged });
    }
  }
}

/** The question or its answer may be lost. What comes twice is taken once. */
export function askAgain(turn: DocumentTurn, peer: NodeIndex, pull: Pull): void {
  if (pull.fetching !== null) {
    askForPiece(turn, peer, pull.fetching);
  } else {
    ask(turn, peer, pull);
  }
}

/** The transfer that broke off with the last link, if it is of this document. */
function resumed(exchange: Exchange, document: string): Fetching | null {
  const { broken } = exchange;
  exchange.broken = null;
  return broken?.document === document && broken.have > 0 ? broken : null;
}

function isHere({ core }: DocumentTurn, { name, delivered }: Listed): boolean {
  const replica = core.replicas.get(name);
  return replica !== undefined && sameDigest(replica.delivered(core.hash), delivered);
}

const waysOf = ({ core }: DocumentTurn, { name, changes }: Listed) =>
  core.rules.keeps({ own: core.replicas.get(name)?.changes() ?? 0, theirs: changes });

function askForPiece(turn: DocumentTurn, peer: NodeIndex, { document, takes, transfer, have }: Fetching): void {
  const replica = takes === 'merge' ? turn.core.replicas.get(document) : undefined;
  const versionVector = replica?.versionVector() ?? null;
  turn.send(peer, { type: 'document-wanted', document, versionVector, transfer, offset: have });
}

/** The peer has these documents. */
export function onList(
  turn: DocumentTurn,
  from: NodeIndex,
  { after, listed, isLast }: Extract<DocumentMessage, { type: 'documents-list' }>,
): void {
  const { pull } = exchangeWith(turn.core, from);
  // One that was repeated, or overtaken.
  if (pull === null || pull.listedUpTo !== after || pull.fetching !== null) {
    return;
  }
  const names = [after, ...listed.map(({ name }) => name)];
  const isInOrder = names.every((name, place) => place === 0 || name > (names[place - 1] as string));
  if (!isInOrder || (listed.length === 0 && !isLast)) {
    turn.trace('bad-message', { from, reason: 'a list of documents is not in the order of their names' });
    exchangeWith(turn.core, from).pull = null;
    return;
  }
  pull.silentTurns = 0;
  pull.queue.push(...listed);
  pull.listedUpTo = isLast ? null : (names.at(-1) as string);
  ask(turn, from, pull);
}

/** The next piece of what is missing here. */
export function onPiece(
  turn: DocumentTurn,
  from: NodeIndex,
  { document, transfer, size, offset, content }: Extract<DocumentMessage, { type: 'document-piece' }>,
): void {
  const { core } = turn;
  const { pull } = exchangeWith(core, from);
  const fetching = pull?.fetching ?? null;
  if (pull === null || fetching === null || fetching.document !== document) {
    return;
  }
  const isOther = fetching.transfer === null || !sameDigest(fetching.transfer, transfer);
  if (isOther && offset === 0) {
    fetching.transfer = transfer;
    fetching.size = size;
    fetching.pieces.length = 0;
    fetching.have = 0;
  } else if (isOther || offset !== fetching.have) {
    return;
  }
  pull.silentTurns = 0;
  if (content.length === 0 || fetching.have + content.length > fetching.size || size > greatestDocumentBytes(core)) {
    giveUp(turn, from, pull, document, `${size} bytes in a piece of ${content.length} at ${offset} cannot be`);
    return;
  }
  fetching.pieces.push(content);
  fetching.have += content.length;
  if (fetching.have < fetching.size) {
    askForPiece(turn, from, fetching);
    return;
  }

  const update = joinBytes(fetching.pieces, fetching.size);
  const before = hexOrNull(turn, document);
  const refused = sameDigest(core.hash(update), transfer)
    ? mergeFrom(turn, { from, maker: null, document, update, takes: fetching.takes })
    : 'does not come to its digest';
  if (refused !== null) {
    giveUp(turn, from, pull, document, refused);
    return;
  }
  pull.merged += hexOrNull(turn, document) === before ? 0 : 1;
  pull.fetching = null;
  ask(turn, from, pull);
}

function giveUp(turn: DocumentTurn, from: NodeIndex, pull: Pull, document: string, reason: string): void {
  turn.trace('document-refused', { document, from, reason });
  pull.fetching = null;
  ask(turn, from, pull);
}

function hexOrNull({ core }: DocumentTurn, document: string): string | null {
  const replica = core.replicas.get(document);
  return replica === undefined ? null : hex(replica.delivered(core.hash));
}
