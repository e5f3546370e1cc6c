import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import * as z from 'zod';
import type { Proposer } from './proposal.ts';

const texts = z.record(z.string(), z.string()).catch({});
const manifestSchema = z.object({
  main: z.string().optional().catch(undefined),
  scripts: texts,
  dependencies: texts,
  devDependencies: texts,
});
type Manifest = z.output<typeof manifestSchema>;

/** Servers by their client libraries. Those without a preset are proposed in a comment. */
const servers = [
  {
    name: 'db',
    variable: 'DATABASE_URL',
    preset: 'postgres',
    clients: /^(pg|postgres|pg-promise|pg-boss|slonik|graphile-worker|@fastify\/postgres|@prisma\/adapter-pg)$/,
  },
  {
    name: 'redis',
    variable: 'REDIS_URL',
    preset: 'redis',
    clients: /^(redis|ioredis|iovalkey|bull|bullmq|bee-queue|@redis\/client|@(fastify|keyv)\/redis)$/,
  },
  { name: 'mysql', variable: 'MYSQL_URL', url: 'mysql://root@127.0.0.1:3306/test', clients: /^(mysql2?|mariadb)$/ },
  { name: 'mongo', variable: 'MONGODB_URL', url: 'mongodb://127.0.0.1:27017/test', clients: /^(mongodb|mongoose)$/ },
  { name: 'rabbit', variable: 'AMQP_URL', url: 'amqp://127.0.0.1:5672', clients: /^amqplib$/ },
  { name: 'nats', variable: 'NATS_URL', url: 'nats://127.0.0.1:4222', clients: /^(nats|@nats-io\/.*)$/ },
];

const migration = /^((db|prisma|knex)[:-])?(migrate([:-](deploy|latest|up|run))?|migrations?[:-](run|up))$/;
const worker = /^(start[:-])?(workers?|consumer|jobs)(:start)?$/;

/** Proposes the start command, the migration, workers and servers from the scripts and dependencies of package.json. */
export const fromPackageJson: Proposer = (project, fromFile) => {
  const manifest = manifestIn(project);
  if (manifest === undefined) return null;
  const libraries = Object.keys({ ...manifest.dependencies, ...manifest.devDependencies });
  const hasPrisma = /provider\s*=\s*"postgres/.test(textOf(join(project, 'prisma/schema.prisma')));
  const used = servers.filter(({ clients }) =>
    [...libraries, hasPrisma ? 'pg' : ''].some((name) => clients.test(name)),
  );
  const start = startOf(manifest, project) ?? (used.length === 0 ? undefined : 'node server.js');
  if (start === undefined) return null;

  const scripts = Object.keys(manifest.scripts);
  const migrate = scripts.find((name) => migration.test(name));
  const before = migrate === undefined ? hasPrisma && 'npx prisma migrate deploy' : `npm run ${migrate}`;
  const presets = used.filter(({ preset }) => preset !== undefined);
  const services = Object.fromEntries([
    ...presets.map(({ name, preset }) => [name, preset]),
    ...scripts.filter((name) => worker.test(name)).map((name) => [worker.exec(name)![2], commandOf(manifest, name)]),
  ]);
  const names = Object.keys(services);
  const target = {
    ...(fromFile === '' ? {} : { directory: fromFile }),
    start,
    ...(before ? { before } : {}),
    env: { PORT: '{port}', ...Object.fromEntries(presets.map(({ name, variable }) => [variable, `{${name}}`])) },
    ...(names.length === 0 ? {} : { services }),
  };
  return {
    found: `From package.json: "${start}"${names.length === 0 ? '' : `, with the services ${names.join(', ')}`}.`,
    hosting: [
      '# Use the names of variables that your code reads. Otherwise it may reach your real database, through .env or a default.',
      ...stringify(target, { singleQuote: true, lineWidth: 0 }).trimEnd().split('\n'),
      ...used.flatMap(({ name, variable, url }) =>
        url === undefined
          ? []
          : `# Add the service "${name}: { url: '${url}' }", and the variable "${variable}: '{${name}}'".`,
      ),
      '# A service is a command, postgres, redis or { url: … }; see docs/testing/services.md.',
    ],
  };
};

function startOf(manifest: Manifest, project: string): string | undefined {
  const script = ['start:prod', 'start', 'serve'].find((name) => name in manifest.scripts);
  if (script !== undefined) return commandOf(manifest, script);
  const file = [manifest.main, 'server.js', 'app.js', 'web.js', 'index.js'].find(
    (name) => name && existsSync(join(project, name)),
  );
  return file && `node ${/\s/.test(file) ? `"${file}"` : file}`;
}

/** A plain `node` command starts faster without npm. Any other may need a shell, node_modules/.bin or its pre script. */
function commandOf({ scripts }: Manifest, name: string): string {
  const script = scripts[name]!;
  if (/^node [\w ./=@:-]+$/.test(script) && !(`pre${name}` in scripts)) return script;
  return name === 'start' ? 'npm start' : `npm run ${name}`;
}

function manifestIn(project: string): Manifest | undefined {
  try {
    return manifestSchema.parse(JSON.parse(textOf(join(project, 'package.json')).trim()));
  } catch {
    return undefined;
  }
}

const textOf = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
