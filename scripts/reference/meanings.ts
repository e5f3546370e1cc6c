import { makersIn } from './summaries.ts';

const folders = [
  'chaos/checkers/src',
  'experiments/catalogue/src/checks',
  'qflow/plugin/src/checks',
  'experiments/own-systems/src',
];

/** What each check holds, as a module: reports say it beside the name. */
export function meaningsModule(): string {
  const known = folders.flatMap((folder) => makersIn(folder, 'Checker'));
  const lines = known.flatMap(({ name, summary }) =>
    name === undefined ? [] : [`  ${JSON.stringify(name)}: ${JSON.stringify(summary)},`],
  );
  return [
    '/** From the comments above the checks; "npx vitest run scripts/reference.test.ts -u" prints it anew. */',
    'export const meaningsOfChecks: Readonly<Record<string, string>> = {',
    ...lines,
    '};',
    '',
  ].join('\n');
}
