import type { Target } from '@qflow/core';
import { lineOf } from '../command/command.ts';
import { databaseWith } from '../database/database.ts';
import type { DatabaseOptions } from '../database/options.ts';
import type { Traits } from '../database/traits.ts';
import { examplePlaces, type NodePlace } from '../system/place.ts';

/** The target of a server that elects its leader by majority. Its plans show each node with those that start before it. */
export function clusterTarget<Connection>(
  options: Omit<DatabaseOptions<Connection>, 'start'> & { start(place: NodePlace): readonly string[] },
  traits: Traits<Connection>,
): Target {
  function commandLine(index: number): string {
    const [executable = '', ...words] = options.start(examplePlaces(index + 1)[index]!);
    return lineOf({ executable, arguments: words });
  }
  return { ...databaseWith(options, traits).target, commandLine, tolerance: (size) => Math.floor((size - 1) / 2) };
}
