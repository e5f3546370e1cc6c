import { filled, MISMATCH, type Outcome, type PlannedOperation, unfilled } from '@qflow/core';
import type { DocumentEntry, DocumentsView } from '@qflow/engine';
import type { Json } from '@qflow/ports';
import { askAlone } from './ask-alone.ts';
import type { DocumentQuestion, DocumentReply, Wire } from './wire.ts';
import { outcomeOfFailure } from './wire.ts';

/** The entry that holds a document's title. */
const title = 'title';

/** What a workload's operation is to documents; null when it is about something else. */
export function documentQuestionOf({ f, key, value }: PlannedOperation): DocumentQuestion | null {
  if (key === undefined) {
    return null;
  }
  switch (f) {
    case 'add':
      return { document: key, changes: adding(String(value)) };
    case 'remove':
      return { document: key, changes: [{ field: String(value), value: null }], needs: String(value) };
    case 'rename':
      return { document: key, changes: [{ field: title, value: filled(String(value)) }] };
    case 'entries':
    case 'title':
      return { document: key, changes: null };
    default:
      return null;
  }
}

/** Every fifth entry comes in a roundabout way: the changes of one update take effect together, and in their order. */
function adding(field: string): NonNullable<DocumentQuestion['changes']> {
  const plain = { field, value: field };
  if (!/[05]$/.test(field)) return [plain];
  const draft = `draft of ${field}`;
  return [
    { field: draft, value: '' },
    { field, value: null },
    { field, value: '' },
    plain,
    { field: draft, value: null },
  ];
}

export const hasEntry = (entries: readonly DocumentEntry[], wanted: string): boolean =>
  entries.some(({ field }) => field === wanted);

/** What a workload asked for, of what is in a document. */
export function contentOf({ f }: PlannedOperation, entries: readonly DocumentEntry[]): Json {
  const named = entries.find(({ field }) => field === title);
  if (f === 'title') return named === undefined ? null : unfilled(named.value);
  // An entry with another value than it was given is one that nobody added.
  return entries
    .filter((entry) => entry !== named)
    .map(({ field, value }) => (value === field ? field : `${field}=${value}`));
}

/** Changes a document of one node, or reads it there. */
export function askDocument(
  wire: Wire,
  node: number,
  question: DocumentQuestion,
  operation: PlannedOperation,
  withinMs: number,
): Promise<Outcome> {
  return askAlone(
    wire,
    { node, withinMs },
    (signal) => wire.askDocument(node, question, signal),
    (reply, name) =>
      reply.kind === 'done'
        ? {
            type: 'ok',
            value: reply.entries === null ? operation.value : contentOf(operation, reply.entries),
            node: name,
          }
        : outcomeOfFailure(reply, name),
  );
}

/** Adds an entry to many documents of one node at once. */
export async function spreadEntry(
  wire: Wire,
  node: number,
  operation: PlannedOperation,
  withinMs: number,
): Promise<Outcome> {
  const changes = [{ field: String(operation.key), value: '' }];
  const outcomes = await Promise.all(
    Array.from({ length: Number(operation.value) }, (_, place) =>
      askDocument(wire, node, { document: `spread-${place + 1}`, changes }, operation, withinMs),
    ),
  );
  const missed = outcomes.find((outcome) => outcome.type !== 'ok');
  // The others may have it all the same.
  return missed === undefined
    ? { type: 'ok', value: operation.value, node: `n${node + 1}` }
    : { ...missed, type: 'info' };
}

/** What a node in process answers. */
export function answerInProcess(
  documents: DocumentsView,
  { document, changes, needs }: DocumentQuestion,
  answer: (reply: DocumentReply) => void,
): void {
  if (changes === null) {
    answer({ kind: 'done', entries: documents.read(document)?.entries ?? [] });
    return;
  }
  if (needs !== undefined && !hasEntry(documents.read(document)?.entries ?? [], needs)) {
    answer({ kind: 'refused', reason: MISMATCH });
    return;
  }
  documents.update(document, changes, (given) => {
    answer(
      given.outcome === 'ok'
        ? { kind: 'done', entries: null }
        : { kind: given.outcome === 'fail' ? 'refused' : 'unknown', reason: given.reason, code: given.reason },
    );
  });
}
