import type { Project } from '../project.ts';
import { manifestIn } from './node.ts';

const defects: readonly (readonly [RegExp, string])[] = [
  [/^\s*(echo [^&;]*((&&|;) *exit \d+)?|exit \d+|true)?\s*$/, 'runs no test'],
  [/\bqflow-chaos\b/, 'calls qflow-chaos itself'],
  [/--watch(All)?(=true)?( |$)|\bmocha\b.* -w\b|\bvitest (watch|dev)\b|\bnodemon\b/, 'watches files, and never ends'],
  [/\b(playwright|cypress|karma|(ng|react-scripts) test)\b/, 'tests a front end'],
];
const defectOf = (script: string): string | undefined => defects.find(([pattern]) => pattern.test(script))?.[1];

const runner = /\b(jest|vitest|mocha)\b|--test\b/;
/** Such scripts repeat another one, or wait for a person. */
const variant = /cov|debug|watch|ui$|update/;

interface NodeTests {
  readonly commands: readonly string[];
  /** Why the script `test` is not among them. */
  readonly unfit?: string | undefined;
  readonly libraries: readonly string[];
}

/** The commands for the script `test` of package.json, or else for each script `test:…` that starts a runner. */
export function nodeTestsOf(project: Project): NodeTests {
  const manifest = manifestIn(project);
  if (manifest === undefined) return { commands: [], libraries: [] };
  const { scripts } = manifest;
  const libraries = Object.keys({ ...manifest.dependencies, ...manifest.devDependencies });
  const manager = managerOf(project, manifest.packageManager);
  const commandOf = (name: string): string => (name === 'test' ? `${manager} test` : `${manager} run ${name}`);
  const fitting = Object.keys(scripts).filter((name) => defectOf(scripts[name]!) === undefined);

  // The script `test` of NestJS has only the unit tests, which send no request.
  const usual = libraries.includes('@nestjs/testing') && fitting.includes('test:e2e') ? 'test:e2e' : 'test';
  if (fitting.includes(usual)) return { commands: [commandOf(usual)], libraries };
  const others = fitting.filter(
    (name) => /^test[:-][\w:-]+$/.test(name) && !variant.test(name) && runner.test(scripts[name]!),
  );
  const unfit = 'test' in scripts ? `the script "test" of package.json ${defectOf(scripts.test!)}` : undefined;
  return { commands: others.map(commandOf), unfit, libraries };
}

function managerOf(project: Project, declared: string): string {
  const lock = project.first('package-lock.json', 'pnpm-lock.yaml', 'yarn.lock') ?? '';
  return /^(pnpm|yarn)\b/.exec(declared || lock)?.[1] ?? 'npm';
}
