import { createHash } from 'node:crypto';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hostFilesOf, sidecarDockerfile, sidecarPrograms } from '@qflow/environments/containers';
import type { Engine } from '@qflow/host/programs';

const programs = [...sidecarPrograms, 'cp'];
const BUILD_MS = 600_000;

/** Named after localhost, so that no registry is ever asked for it. */
const tagOf = (...inputs: readonly string[]): string =>
  `localhost/qflow-chaos-sidecar:${createHash('sha256').update(inputs.join()).digest('hex').slice(0, 12)}`;
const idOf = (engine: Engine, image: string): Promise<string | null> =>
  engine.run(['image', 'inspect', '--format={{.Id}}', image]).catch(() => null);

/** The sidecar image: the named one, or else one that is built on first use. @throws Error in one line */
export async function sidecarImage(engine: Engine, named: string | undefined, signal?: AbortSignal): Promise<string> {
  const image = named ?? tagOf(sidecarDockerfile);
  try {
    if ((await idOf(engine, image)) === null) {
      const words = named === undefined ? ['build', '--force-rm', '--tag', image, '-'] : ['pull', named];
      await engine.run(words, { input: sidecarDockerfile, timeoutMs: BUILD_MS, signal });
    }
  } catch (error) {
    signal?.throwIfAborted();
    const { message } = error as Error;
    if (named !== undefined) throw new Error(`the sidecar image ${named} is missing, and cannot be pulled: ${message}`);
    return completed(engine, 'scratch').catch(() => {
      throw new Error(`the sidecar image cannot be built (${message}); name a ready one with --sidecar-image`);
    });
  }
  return named === undefined ? image : completed(engine, named);
}

/** Adds the programs that the image lacks from this machine, which needs no registry. */
async function completed(engine: Engine, base: string): Promise<string> {
  const image = base === 'scratch' || !(await missingIn(engine, base)) ? await extended(engine, base, ['node']) : base;
  const whole = await extended(engine, image, (await missingIn(engine, image)) ?? []);
  const missing = (await missingIn(engine, whole)) ?? ['node'];
  const needed = missing.find((name) => name === 'node' || name === 'nft');
  if (needed !== undefined)
    throw new Error(`the sidecar image ${base} lacks "${needed}"; it should hold ${programs.join(', ')}`);
  return whole;
}

/** Null where Node.js does not run in the image. The `ip` and `tc` of BusyBox can do too little. */
function missingIn(engine: Engine, image: string): Promise<readonly string[] | null> {
  const script = `JSON.stringify(process.argv.slice(1).filter((name) => {
    const path = process.env.PATH.split(':').map((folder) => folder + '/' + name).find(fs.existsSync);
    return !path || (name !== 'cp' && fs.realpathSync(path).endsWith('busybox'));
  }))`;
  const words = ['run', '--rm', '--network=none', '--entrypoint=node', image, '--print', script, ...programs];
  return engine.run(words).then(JSON.parse, () => null);
}

async function extended(engine: Engine, base: string, names: readonly string[]): Promise<string> {
  const files = names.flatMap(hostFilesOf);
  if (files.length === 0) return base;
  const tag = tagOf(`${await idOf(engine, base)}`, process.version, ...files.flat());
  if ((await idOf(engine, tag)) !== null) return tag;
  const context = await mkdtemp(join(tmpdir(), 'qflow-chaos-sidecar-'));
  try {
    for (const [file, path] of files) await cp(file, join(context, 'root', path), { dereference: true });
    await writeFile(join(context, 'Dockerfile'), `FROM ${base}\nCOPY root/ /\n`);
    await engine.run(['build', '--force-rm', '--tag', tag, context], { timeoutMs: BUILD_MS });
    return tag;
  } finally {
    await rm(context, { recursive: true, force: true });
  }
}
