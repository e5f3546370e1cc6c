import { presets } from '../../presets/catalogue.ts';
import { type Snapshot, takeSnapshot } from '../../presets/snapshot.ts';
import type { NodePlace } from '../../system/place.ts';
import type { WrittenService } from './schema.ts';

/** The data of each node after `before`, and the end of its output. */
export interface Migrated {
  readonly data: ReadonlyMap<number, Snapshot>;
  readonly output: string;
}

interface Node {
  readonly place: NodePlace;
  readonly service: WrittenService;
}

const MOST_BYTES = 512 * 2 ** 20;

/** `before` may reset a server that the run does not start, and no copy does that. */
export const areCopyable = (nodes: readonly Node[]): boolean =>
  nodes.every(({ service }) =>
    'preset' in service ? presets[service.preset].isCopyable?.(service.settings) === true : 'start' in service,
  );

/** Null where the data is too large, holds links, or names an address or a folder that the next deployment will not have. */
export function copyOf(nodes: readonly Node[]): Migrated['data'] | null {
  const commands = nodes.filter(({ service }) => 'start' in service);
  const portsOf = (some: readonly Node[]) =>
    some.flatMap(({ service, place }) => ('start' in service && service.port !== undefined ? [] : place.port()));
  const folders = commands.map(({ place }) => place.data);
  try {
    const data = nodes.map(({ place }) => takeSnapshot(place.data, MOST_BYTES));
    const isBound = nodes.some((node, index) => {
      // The files of a database hold its own port, and every number by chance.
      const ports = commands.includes(node) ? portsOf(nodes).map(String) : portsOf(commands).map((port) => `:${port}`);
      const texts = [...folders, ...ports];
      return data[index]!.some(({ content }) => texts.some((text) => content?.includes(text)));
    });
    return isBound ? null : new Map(nodes.map(({ place }, at) => [place.index, data[at]!]));
  } catch {
    return null;
  }
}
