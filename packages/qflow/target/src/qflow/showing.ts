import type { InProcessNode, PlannedOperation } from '@qflow/core';
import type { Node } from '@qflow/engine';
import type { Json } from '@qflow/ports';
import { told } from './broadcast.ts';
import { contentOf } from './documents.ts';

/** What one life of a node shows anew of its documents and events. */
export function showing({ documents, broadcast }: Pick<Node, 'documents' | 'broadcast'>): InProcessNode['shows'] & {} {
  const shown = new Map<PlannedOperation, string>();
  let place = 0;

  function newEvents(): Json | undefined {
    const { events } = broadcast.delivered(place, Number.POSITIVE_INFINITY);
    place = events.at(-1)?.place ?? place;
    return events.length === 0 ? undefined : events.map(told);
  }

  function newContent(read: PlannedOperation): Json | undefined {
    const content = contentOf(read, documents.read(read.key!)?.entries ?? []);
    const [before, now] = [shown.get(read), JSON.stringify(content)];
    shown.set(read, now);
    return now === before ? undefined : content;
  }

  return (reads, reports) =>
    reads.flatMap((read) => {
      // Reading a document takes long, and a node reports each change of one.
      const isChanged = (): boolean => reports.some(({ value }) => documentIn(value) === read.key);
      const result = read.f === 'deliveries' ? newEvents() : isChanged() ? newContent(read) : undefined;
      return result === undefined ? [] : [{ read, result }];
    });
}

const documentIn = (value: Json): unknown => (value as { readonly document?: unknown } | null)?.document;
