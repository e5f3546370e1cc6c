import { expect, test } from 'vitest';
import { initialized } from '../testing/initialized.ts';

const db = { image: 'docker.io/library/postgres:17', ports: ['5432:5432'] };
const member = { image: 'etcd', ports: [{ target: 2379 }] };
const adminer = { image: 'adminer', ports: [8080] };
const workers = Array.from({ length: 200 }, (_, place) => `  worker${place}: { <<: *app }`).join('\n');

test.each([
  [
    'a built service',
    { 'compose.yml': { services: { db, adminer, shop: { build: '.', ports: ['127.0.0.1:80:3000/tcp'] } } } },
    { entry: 'shop:3000', reuse: true },
  ],
  ['a cluster', { 'docker-compose.yml': { services: { a: member, b: member } } }, { entry: ['a:2379', 'b:2379'] }],
  [
    'many anchors',
    { 'compose.yaml': `services:\n  web: { <<: &app { image: a }, ports: [3000] }\n${workers}` },
    { entry: 'web:3000' },
  ],
  [
    'an override file',
    { 'compose.yaml': 'services: { a: { image: a } }', 'compose.override.yaml': 'services: { a: { ports: [80] } }' },
    { entry: 'a:80' },
  ],
  [
    'only servers in Compose',
    { 'compose.yaml': { services: { db, adminer, queue: { image: 'rabbitmq:4', ports: [15672] } } } },
    { services: { db: 'postgres', rabbit: 'rabbitmq' } },
  ],
  [
    'Django beside a front end',
    {
      'manage.py': 'import django',
      'requirements.txt': 'Gunicorn==23\r\nmysqlclient',
      'shop/wsgi.py': 'application = get_wsgi_application()',
      'shop/settings.py': 'os.environ["DB_HOST"], env.int("DB_PORT")',
      '.venv/bin/python': '',
      'package.json': { scripts: { start: 'vite' } },
    },
    {
      start: '.venv/bin/gunicorn shop.wsgi:application --bind {host}:{port}',
      env: { DB_HOST: '{db.host}', DB_PORT: '{db.port}' },
      services: { db: 'mysql' },
    },
  ],
  [
    'Prisma 8',
    { 'package.json': { scripts: { start: 'node app.js' }, dependencies: { '@prisma/orm-postgres': '8' } } },
    { before: 'npx prisma db init', services: { db: 'postgres' } },
  ],
  [
    'FastAPI in a folder',
    {
      'backend/pyproject.toml': 'dependencies = ["fastapi", "sqlalchemy", "asyncpg"]',
      'backend/app/main.py': 'api = FastAPI()',
      'backend/.env.example': '',
    },
    {
      directory: 'backend',
      start: 'uvicorn app.main:api --host {host} --port {port}',
      env: { DATABASE_URL: expect.stringContaining('+asyncpg://') },
    },
  ],
  [
    'Flask with a factory',
    { 'requirements.txt': 'flask\ngunicorn', 'shop/__init__.py': 'def create_app(): os.getenv("DATABASE_URL")' },
    { start: 'gunicorn "shop:create_app()" --bind {host}:{port}', env: { DATABASE_URL: 'sqlite:///{data}/app.db' } },
  ],
  [
    'Go',
    {
      'go.mod': 'require github.com/lib/pq v1.10.9',
      'cmd/admin/main.go': 'func main() {}',
      'cmd/api/main.go': 'func main() { flag.Int("port", 1, "") }',
    },
    {
      before: 'go build -o {data}/server ./cmd/api',
      start: '{data}/server --port {port}',
      services: { db: 'postgres' },
    },
  ],
  [
    'Spring',
    {
      'build.gradle': "id 'org.springframework.boot'\n'org.postgresql:postgresql'",
      'build/libs/a-plain.jar': '',
      'build/libs/a.jar': '',
      'src/main/resources/application.properties': 'spring.profiles.active=h2,jpa',
      'src/main/resources/application-postgres.yml': '',
    },
    {
      start: 'java -jar build/libs/a.jar',
      env: { SPRING_DATASOURCE_URL: '{db.jdbc}', SPRING_PROFILES_ACTIVE: 'postgres,jpa' },
    },
  ],
  [
    'Rails',
    { Gemfile: 'gem "rails"\ngem "pg"\ngem "sidekiq"', 'config/database.yml': '' },
    { env: { DATABASE_URL: '{db}', REDIS_URL: '{redis}' }, services: { worker: 'bundle exec sidekiq' } },
  ],
  [
    'a Procfile',
    { Procfile: 'web: ./migrate && ./web -b 0.0.0.0:$PORT\nworker: rq worker' },
    { before: './migrate', start: './web -b {host}:{port}', services: { worker: 'rq worker --url {redis}' } },
  ],
])('describes a project with %s', async (_, files, expected) => {
  expect((await initialized(files)).target).toMatchObject(expected);
});

test('takes the names of variables from .env files, and none of their values', async () => {
  const { target, text, out } = await initialized({
    '.env': 'STORE=mysql://me:hunter2@db.invalid/x\nJWT_SECRET=hunter2',
    '.env.example': 'PAYMENTS=https://hunter2@pay.invalid/hunter2\nFILES=sftp://files.invalid',
  });

  expect(target).toMatchObject({ envFile: '.env.example', env: { STORE: '{db}' }, services: { db: 'mysql' } });
  expect(target.outside).toEqual({ 'pay.invalid': 'stub' });
  expect(out).toContain('may call the hosts in FILES;');
  expect(text + out).not.toContain('hunter2');
});

test('gives an SDK a stub, and mail the preset', async () => {
  const { target } = await initialized({
    'package.json': { scripts: { start: 'node app.js' }, dependencies: { express: '5', stripe: '23' } },
    '.env.example': 'SMTP_HOST=smtp.invalid\nSMTP_PORT=465\nSMTP_SECURE=true',
  });

  expect(target).toMatchObject({
    outside: { 'api.stripe.com': 'stub' },
    services: { mail: 'smtp' },
    env: { SMTP_HOST: '{mail.host}', SMTP_PORT: '{mail.port}', SMTP_SECURE: 'false' },
  });
});

test('names the line at which a Compose file is broken', async () => {
  expect((await initialized({ 'compose.yaml': 'services:\n  a: b: c' })).out).toMatch(/cannot be read .* line 2/);
});
