import { Misuse } from '@qflow/core';
import { openConfiguration, type Path } from './document.ts';
import { possibleWrites, withoutWrites } from './reads-only.ts';
import { productionFields } from './safety.ts';
import type { Configuration } from './schema.ts';

/** The file as production may use it: without the write requests, unless it allows them. @throws Misuse */
export function guardedFile(file: Configuration, config: string, workingDirectory: string): Configuration {
  const refuse = refusalIn(config, workingDirectory);
  const { production, safety = {}, probes = {}, target } = file;
  if (production !== undefined) requireLiterals(config, workingDirectory);
  if (production !== true) {
    const unused = Object.keys(productionFields).find((key) => key in safety);
    if (unused !== undefined && production === undefined)
      throw refuse(['safety', unused], 'applies only with "production: true"');
    return file;
  }
  for (const key of ['traffic', 'tests'])
    if (typeof target === 'object' && key in target)
      throw refuse(['target', key], 'overwrites stored data, so production refuses it; remove it from this file');
  const watched = (safety.stopConditions ?? []).flatMap((condition) =>
    condition.stop === 'probe' ? condition.probe : [],
  );
  const unknown = watched.find((name) => !Object.hasOwn(probes, name));
  if (unknown !== undefined)
    throw refuse(['safety', 'stopConditions'], `there is no probe "${unknown}"; add it to "probes"`);
  const idle = Object.keys(probes).find((name) => !watched.includes(name));
  if (idle !== undefined) {
    throw refuse(
      ['probes', idle],
      `guards nothing; add { stop: probe, probe: ${idle}, above: LIMIT } to safety.stopConditions`,
    );
  }
  if (safety.allowWrites === true || typeof target !== 'object') return file;

  const reading = withoutWrites(target);
  const [write] = possibleWrites(reading, ['target']);
  if (write !== undefined)
    throw refuse(write.path, `${write.reason}; in production change it, or set safety.allowWrites: true`);
  return { ...file, target: reading };
}

/** No variable may turn a guard off. */
function requireLiterals(config: string, workingDirectory: string): void {
  const { production, safety, faults = {} } = openConfiguration(config, workingDirectory).said as Configuration;
  const switches: readonly (readonly [Path, unknown])[] = [
    [['production'], production],
    [['safety', 'allowWrites'], safety?.allowWrites],
    ...Object.entries(faults).map(([name, { safe }]) => [['faults', name, 'safe'], safe] as const),
  ];
  const [path] = switches.find(([, value]) => typeof value === 'string') ?? [];
  if (path !== undefined) throw refusalIn(config, workingDirectory)(path, 'must be true or false, not a variable');
}

export const refusalIn =
  (config: string, workingDirectory: string) =>
  (path: Path, reason: string): Misuse =>
    new Misuse(config, `${openConfiguration(config, workingDirectory).placeOf(path)}: ${path.join('.')}: ${reason}`);
