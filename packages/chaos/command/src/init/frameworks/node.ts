import * as z from 'zod';
import { parsed } from '../parse.ts';
import type { Project } from '../project.ts';
import { marked } from '../proposal.ts';
import { servers } from '../servers.ts';
import { allIn, type Detector } from './framework.ts';

const texts = z.record(z.string(), z.string()).catch({});
const manifestSchema = z.object({
  main: z.string().optional().catch(undefined),
  packageManager: z.string().catch(''),
  scripts: texts,
  dependencies: texts,
  devDependencies: texts,
});
type Manifest = z.output<typeof manifestSchema>;

const migration = /^((db|prisma|knex)[:-])?(migrate([:-](deploy|latest|up|run))?|migrations?[:-](run|up))$/;
const worker = /^(start[:-])?(workers?|consumer|jobs)(:start)?$/;

export const isOfServer = (library: string): boolean =>
  /^(express|fastify|koa|hono)$/.test(library) || servers.some(({ clients }) => clients.test(library));

export const node: Detector = (project) => {
  const manifest = manifestIn(project);
  if (manifest === undefined) {
    const start = marked('npm start', 'package.json is not valid JSON; fix it, and run "init" again');
    return project.first('package.json') ? { name: 'Node.js', start, libraries: [] } : undefined;
  }
  const prisma = allIn(project.text(...project.files(/\.prisma$/)), /provider\s*=\s*"(\w+)"/g);
  const libraries = [...Object.keys({ ...manifest.dependencies, ...manifest.devDependencies }), ...prisma];
  const start = startOf(manifest, project);
  if (start === undefined && !libraries.some(isOfServer)) return undefined;

  const scripts = Object.keys(manifest.scripts);
  const migrate = scripts.find((name) => migration.test(name));
  const ofPrisma7 = project.files(/migration\.sql$/).length > 0 ? 'migrate deploy' : 'db push';
  const ofPrisma = libraries.some((name) => name.startsWith('@prisma/orm-'))
    ? ['npx prisma db init']
    : prisma.slice(0, 1).map(() => `npx prisma ${ofPrisma7}`);
  const script = manifest.scripts[start?.replace(/^npm (run )?/, '') ?? ''] ?? '';
  return {
    name: 'Node.js',
    start: marked(
      start ?? (scripts.includes('dev') ? 'npm run dev' : 'node server.js'),
      start === undefined && 'give the command that starts your server',
      /\b(nodemon|pm2|forever|watch)\b/.test(script) && 'a supervisor hides crashes; start the server itself',
      scripts.includes('build') && !project.first('dist', 'build', '.next', '.output') && 'run "npm run build" first',
    ),
    before: migrate === undefined ? ofPrisma : [`npm run ${migrate}`],
    workers: Object.fromEntries(
      scripts.filter((name) => worker.test(name)).map((name) => [worker.exec(name)![2], commandOf(manifest, name)]),
    ),
    libraries,
    sources: /\.([cm]?[jt]s|prisma)$/,
    urls: prisma.includes('sqlite') ? { sqlite: 'file:' } : {},
  };
};

function startOf(manifest: Manifest, project: Project): string | undefined {
  const script = ['start:prod', 'start', 'serve'].find((name) => name in manifest.scripts);
  if (script !== undefined) return commandOf(manifest, script);
  const file = project.first(manifest.main || 'server.js', 'server.js', 'app.js', 'web.js', 'index.js');
  return file && `node ${/\s/.test(file) ? `"${file}"` : file}`;
}

/** A plain `node` command starts faster without npm. Any other may need a shell, node_modules/.bin or its pre script. */
function commandOf({ scripts }: Manifest, name: string): string {
  const script = scripts[name]!;
  if (/^node [\w ./=@:-]+$/.test(script) && !(`pre${name}` in scripts)) return script;
  return name === 'start' ? 'npm start' : `npm run ${name}`;
}

export function manifestIn(project: Project): Manifest | undefined {
  try {
    return manifestSchema.parse(parsed(project.text('package.json')));
  } catch {
    return undefined;
  }
}
