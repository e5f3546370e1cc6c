import { librariesIn, pythonManifestsOf } from './frameworks/python.ts';
import type { Project } from './project.ts';

/** A group with such a name is installed wherever the tests run. */
const forTests = /^(dev(el(op(ment)?)?)?|test(s|ing)?|ci)\b/;
const optionalFile = /[-_/](optional|extras?|all)[-_.]/;
const tableOfGroups = /^\[(project\.optional-dependencies|dependency-groups|options\.extras_require)\]/;
/** The settings of other tools name libraries too, as do the overrides of mypy. */
const tableWithoutNeeds = /^\[+tool\.(poetry\.extras|(?!poetry|pdm|uv|hatch))/;

/** The libraries that a Python project lists only for an extra, or for a group that its tests do not need. */
export function optionalLibrariesOf(project: Project): readonly string[] {
  const paths = pythonManifestsOf(project);
  const needed = paths.filter((path) => !optionalFile.test(path)).map((path) => neededIn(project.text(path)));
  const required = librariesIn(needed.join('\n'));
  return librariesIn(project.text(...paths)).filter((library) => !required.includes(library));
}

function neededIn(manifest: string): string {
  return manifest
    .replace(/^.*\boptional *= *true.*$/gm, '')
    .replace(/extras_require *= *\{([^}]*)\}/, (_, groups: string) => testGroupsIn(groups, /["'](?=[\w-]+["'] *:)/))
    .split(/^(?=\[)/m)
    .map(neededInTable)
    .join('\n');
}

function neededInTable(table: string): string {
  if (tableOfGroups.test(table)) return testGroupsIn(table, /^(?=[\w-]+ *=)/m);
  const [, group] = /^\[tool\.poetry\.group\.([\w-]+)/.exec(table) ?? [];
  const isNeeded = group === undefined ? !tableWithoutNeeds.test(table) : forTests.test(group);
  return isNeeded ? table : '';
}

const testGroupsIn = (text: string, beforeName: RegExp): string =>
  text
    .split(beforeName)
    .filter((group) => forTests.test(group))
    .join('\n');
