import { createHash } from 'node:crypto';
import { lstat, readFile, realpath } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { range } from 'es-toolkit';
import { isTestFile } from '../code/plumbing.ts';
import { compareSources, type SourceChange } from './compare.ts';
import { openRepository } from './repository.ts';

/** The adapters get the list in a variable. */
const MOST_SOURCES = 300;
const MOST_SOURCE_BYTES = 2 ** 20;
/** Of a commit, and of a digest. */
const DIGITS = 12;

/** The first match counts. Any other file may change each request, as a query or a lock file does. */
const roles = [
  [
    'inert',
    /\.(md|mdx|rst|adoc|png|jpe?g|gif|svg|webp|ico|pdf|woff2?|[ot]tf|s?css|sass|less|pot?|mo|py[ci]|d\.[cm]?ts|log|sarif)$/i,
  ],
  [
    'inert',
    /(^|\/)(\.git(hub\/.*|ignore|attributes|keep)|\.editorconfig|(LICEN[CS]E|README|CHANGE(LOG|S)|AUTHORS|CODEOWNERS)(\.txt)?)$/,
  ],
  [
    'global',
    /(^|\/)(migrations?|migrate|alembic|requirements)\/|(requirements|constraints)[^/]*\.txt$|\.sql$|(^|\/)(\.env[^/]*|setup\.py)$/,
  ],
  ['global', /settings(\/\w+)?\.py$|(^|[/.])config(\/[^/]+)?\.(py|[cm]?[jt]s)$/],
  ['source', /\.(py|[cm]?[jt]s|[jt]sx)$/],
  ['template', /\.(html?|jinja2?|j2|njk|ejs|hbs|handlebars|mustache|pug|liquid|mjml|vue|svelte)$|(^|\/)templates\//],
  ['data', /\.(json|ya?ml|toml|ini|cfg|conf|lock|prisma|graphql|gql|lua|sh)$/],
] as const;

/** Marks a folder that a program has made: a virtual environment, or the results of a run. */
const madeFolder = /\/(pyvenv\.cfg|result\.json|unfinished\.json)$/;

export interface ChangedSource extends SourceChange {
  /** From the root of the repository. */
  readonly path: string;
  readonly isTest: boolean;
}

/** The difference between the work tree and a merge base. */
export interface Changes {
  readonly ref: string;
  readonly root: string;
  /** By their absolute paths. */
  readonly sources: ReadonlyMap<string, ChangedSource>;
  readonly templates: readonly string[];
  /** The reason why they select every endpoint, whatever runs. */
  readonly whyAll?: string;
  /** Git ignores this absolute path, or it lies outside. */
  isGenerated(file: string): boolean;
  /** Of a source by its absolute path. Removed lines count as the line that follows them. */
  changedLinesOf(file: string): Promise<readonly number[]>;
}

/** The files that differ from the merge base with `ref`, without those that programs write. */
async function changedFiles(ref: string, directory: string, own: readonly string[]) {
  const repository = await openRepository(ref, directory);
  const { root, added, deleted, modified, tracked, untracked } = repository;
  const [project, ...written] = await Promise.all([directory, ...own].map((path) => realpath(path).catch(() => path)));
  const made = untracked.filter((path) => madeFolder.test(path)).map((path) => join(root, dirname(path)));
  const isIn = (folders: readonly string[], path: string) =>
    folders.some((one) => join(root, path, sep).startsWith(one + sep));
  const outputs = [...written, ...made].filter(
    (one) => !tracked.some((path) => roleOf(path) === 'source' && isIn([one], path)),
  );
  // An untracked file of an unknown type is an output or a download.
  const paths = [...modified, ...added, ...deleted, ...untracked.filter(roleOf)].filter((path) => !isIn(outputs, path));
  return { ...repository, project: project!, paths };
}

/** @param own the absolute paths that this tool writes @throws Misuse */
export async function changesSince(ref: string, directory: string, own: readonly string[] = []): Promise<Changes> {
  const { root, project, paths, deleted, modified, tracked, untracked, textAtBase, hunksOf } = await changedFiles(
    ref,
    directory,
    own,
  );
  const known = new Set([...tracked, ...untracked]);
  const sources = new Map<string, ChangedSource>();
  const templates = paths.filter((path) => roleOf(path) === 'template');
  let whyAll: string | undefined;
  for (const path of paths) {
    const file = join(root, path);
    const role = roleOf(path);
    const isTest = isTestFile(relative(project, file));
    const isReadable = role === 'source' && !deleted.includes(path);
    if (role === 'inert' || role === 'template' || (isTest && role !== 'global' && !isReadable)) continue;
    if (isReadable && sources.size === MOST_SOURCES) {
      whyAll ??= `over ${MOST_SOURCES} source files have changed`;
      break;
    }
    const change = isReadable ? await changeOf(file, modified.includes(path) ? await textAtBase(path) : '') : undefined;
    if (change === undefined) whyAll ??= `${path} ${deleted.includes(path) ? 'is gone' : 'has changed'}`;
    else if (change.hasChangedOutsideFunctions || change.functions.some((one) => one.change))
      sources.set(file, { ...change, path, isTest });
  }
  const isGenerated = (file: string): boolean => !known.has(relative(root, file));
  const changedLinesOf = async (file: string) =>
    sources.has(file) ? linesInHunks(await hunksOf(relative(root, file))) : [];
  return { ref, root, sources, templates, isGenerated, changedLinesOf, ...(whyAll && { whyAll }) };
}

/** The commit of a project, and after a `+` a digest of its uncommitted changes. Undefined outside of git. */
export async function versionOfCode(directory: string): Promise<string | undefined> {
  const changed = await changedFiles('HEAD', directory, []).catch(() => undefined);
  if (changed === undefined) return undefined;
  const commit = changed.base.slice(0, DIGITS);
  const paths = changed.paths.filter((path) => roleOf(path) !== 'inert');
  if (paths.length === 0) return commit;
  const hash = createHash('sha256');
  for (const path of paths) {
    const file = join(changed.root, path);
    const stats = await lstat(file).catch(() => undefined);
    hash.update(`${path} ${stats?.size}\n`);
    if (stats?.isFile() && stats.size <= MOST_SOURCE_BYTES) hash.update(await readFile(file).catch(() => ''));
  }
  return `${commit}+${hash.digest('hex').slice(0, DIGITS)}`;
}

/** The changes since the commit of such a version. Undefined where git no longer has it, as in a shallow clone. */
export const changesSinceVersion = (version: string, directory: string): Promise<Changes | undefined> =>
  changesSince(version.slice(0, DIGITS), directory).catch(() => undefined);

/** `@@ -7,2 +8,3 @@` stands for the lines 8 to 10, and `+8,0` for a removal after line 8. */
const linesInHunks = (diff: string): readonly number[] =>
  [...diff.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)].flatMap(([, start, count = '1']) =>
    count === '0' ? Number(start) + 1 : range(Number(start), Number(start) + Number(count)),
  );

const roleOf = (path: string) => roles.find(([, pattern]) => pattern.test(path))?.[0];

/** Undefined for a link or a submodule. A file that cannot be parsed has changed as a whole. */
async function changeOf(file: string, before: string): Promise<SourceChange | undefined> {
  const stats = await lstat(file);
  const whole = { functions: [], hasChangedOutsideFunctions: true };
  if (!stats.isFile()) return undefined;
  if (Math.max(stats.size, before.length) > MOST_SOURCE_BYTES) return whole;
  return compareSources(file, before, await readFile(file, 'utf8')).catch(() => whole);
}
