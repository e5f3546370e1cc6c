import { basename } from 'node:path';
import type { Project } from '../project.ts';
import { marked } from '../proposal.ts';
import { urlWith } from '../variables.ts';
import { allIn, type Detector, type Framework } from './framework.ts';

const manifests = /^(requirements[^/]*(\/[^/]+)?\.(txt|in)|pyproject\.toml|Pipfile|setup\.(py|cfg))$/;
const ADDRESS = '--host {host} --port {port}';

type Commands = Pick<Framework, 'name' | 'start' | 'before' | 'urls'>;
interface Context {
  readonly project: Project;
  readonly libraries: readonly string[];
  installed(command: string): string;
}

export const pythonManifestsOf = (project: Project): readonly string[] => project.files(manifests);

export const pythonLibrariesOf = (project: Project): readonly string[] =>
  librariesIn(project.text(...pythonManifestsOf(project)));

export function librariesIn(manifest: string): readonly string[] {
  const listed = manifest.toLowerCase();
  return allIn(listed.replace(/#.*/g, '').replaceAll('_', '-'), /(?:^|["'[,])[ \t]*([a-z][\w.-]*)/gm);
}

/** The command with the project's own installation of its program. */
export function installedIn(project: Project, command: string): string {
  if (!/^(python3?|[gu]\w+corn|daphne|flask|fastapi|alembic|celery|rq|waitress-serve) /.test(command)) return command;
  const environment = project.first('.venv/bin', 'venv/bin', 'env/bin', '../.venv/bin');
  if (environment !== undefined) return `${environment}/${command}`;
  const manager = project.first('uv.lock', '../uv.lock', 'poetry.lock', 'Pipfile.lock')?.replace('Pipfile', 'pipenv');
  return manager ? `${basename(manager, '.lock')} run ${command}` : command.replace(/^python /, 'python3 ');
}

export const isDjango = (project: Project): boolean => /django/i.test(project.text('manage.py'));

/** Django, FastAPI and Flask. */
export const python: Detector = (project) => {
  const libraries = pythonLibrariesOf(project);
  const installed = (command: string): string => installedIn(project, command);
  const context = { project, libraries, installed };
  const commands = isDjango(project) ? django(context) : fastApiOrFlask(context);
  if (commands === undefined) return undefined;
  const celery = libraries.includes('celery') ? definitionOf(project, /^(\w+) = Celery\(/m) : undefined;
  return {
    ...commands,
    workers: celery ? { worker: installed(`celery --app ${celery} worker --concurrency 2`) } : {},
    libraries,
    sources: /\.py$/,
    urls: { sqlite: 'sqlite:///', ...commands.urls },
    env: () => (project.first('src') && !project.first('src/__init__.py') ? { PYTHONPATH: 'src' } : {}),
    installed,
  };
};

function django({ project, libraries, installed }: Context): Commands {
  const wsgi = libraries.includes('gunicorn') && definitionOf(project, /^(\w+) = get_wsgi_application/m);
  return {
    name: 'Django',
    start: marked(
      installed(wsgi ? `gunicorn ${wsgi} --bind {host}:{port}` : 'python manage.py runserver --noreload {host}:{port}'),
      !wsgi && developmentServer,
    ),
    before: [installed('python manage.py migrate')],
  };
}

const developmentServer = 'this is a development server; start the one that you deploy';

function fastApiOrFlask({ project, libraries, installed }: Context): Commands | undefined {
  const imported = allIn(project.text('main.py', 'app.py'), /^(?:from|import) (\w+)/gm);
  const name = ['FastAPI', 'Flask'].find((one) => [...libraries, ...imported].includes(one.toLowerCase()));
  if (name === undefined) return undefined;
  const instance = definitionOf(
    project,
    /^(\w+)(?:: \w+)? = (?:\w+\.)?(?:FastAPI|Flask|(?:create|get|make)_app\w*)\(/m,
  );
  const factory = instance ? undefined : definitionOf(project, /^def ((?:create|get|make)_app\w*)\(/m);
  const app = instance ?? factory ?? 'app:app';
  const ofFlask = libraries.includes('gunicorn')
    ? `gunicorn ${factory ? `"${app}()"` : app} --bind {host}:{port}`
    : `flask --app ${app} run --no-reload ${ADDRESS}`;
  const start = name === 'Flask' ? ofFlask : `uvicorn ${factory ? '--factory ' : ''}${app} ${ADDRESS}`;
  const migration =
    (project.first('alembic.ini') && 'alembic upgrade head') ??
    (project.first('migrations/alembic.ini') && `flask --app ${app} db upgrade`);
  // SQLAlchemy takes its driver from the URL.
  const urlFor = (scheme: string, drivers: readonly string[]): string => {
    const driver = drivers.find((one) => libraries.includes(one));
    return driver && libraries.some((one) => /sqlalchemy|sqlmodel/.test(one)) ? urlWith(`${scheme}+${driver}`) : '{db}';
  };
  return {
    name,
    start: marked(
      installed(start),
      !instance && !factory && 'name the module and the variable of your application',
      start.startsWith('flask') && developmentServer,
    ),
    before: migration ? [installed(migration)] : [],
    urls: {
      postgres: urlFor('postgresql', ['asyncpg', 'psycopg', 'pg8000']),
      mysql: urlFor('mysql', ['aiomysql', 'asyncmy', 'pymysql']),
    },
  };
}

/** `module:name` of the first match. */
function definitionOf(project: Project, pattern: RegExp): string | undefined {
  for (const path of project.files(/\.py$/)) {
    const [, name] = pattern.exec(project.text(path)) ?? [];
    if (name === undefined) continue;
    const inPackage = project.first('src/__init__.py') ? path : path.replace(/^src\//, '');
    return `${inPackage.replace(/(\/__init__)?\.py$/, '').replaceAll('/', '.')}:${name}`;
  }
  return undefined;
}
