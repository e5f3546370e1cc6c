import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * Where files take minutes, the longest first. By itself Vitest starts with large files until it has seen how long each takes,
 * and those that run whole suites of experiments have a few lines.
 */
const long = [
  /\/testkit\/src\/detection-/,
  /\/processes\/kill-points\//,
  /\/command\/src\/main\.test\.ts$/,
  /\/testkit\/src\//,
];
function placeOf(file: string): number {
  const place = long.findIndex((name) => name.test(file));
  return place < 0 ? long.length : place;
}

/**
 * The longest file on real processes first, and beside it all that runs on virtual time, which uses the cores that it leaves. The
 * files of a project come in a row: a worker lives on only within one project, and with it what V8 has compiled.
 */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = (await super.sort(files)).toSorted((one, other) => placeOf(one.moduleId) - placeOf(other.moduleId));
    const of = (name: string) => sorted.filter(({ project }) => project.name === name);
    const machine = of('machine');
    return [...machine.slice(0, 1), ...of('pure'), ...machine.slice(1)];
  }
}
