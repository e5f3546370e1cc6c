const { mkdirSync, writeFileSync } = require('node:fs');

const outside = { host: '127.0.0.1', port: Number(process.env.OUTSIDE_PORT) };
const post = () => require('../clients.js').supertest({ spend: async () => 200 })('/cards/1/spend');

const ways = {
  driver: () => new (require('ioredis'))(outside),
  bytes: () => require('node:net').connect(outside).end('*1\r\n$4\r\nPING\r\n'),
  'postgres-tls': () => new (require('pg').Client)({ ...outside, ssl: true }).connect(),
  'mysql-tls': () =>
    require('mysql2')
      .createConnection({ ...outside, ssl: {} })
      .on('error', () => {}),
  'redis-tls': () => new (require('ioredis'))({ ...outside, tls: {} }),
  sqlite() {
    new (require('node:sqlite').DatabaseSync)(':memory:').exec('create table cards (id int)');
    return post();
  },
  pglite: () => require('@electric-sql/pglite').PGlite.create().then(post),
  misfit() {
    mkdirSync('traps/node_modules/koa/lib', { recursive: true });
    writeFileSync('traps/node_modules/koa/package.json', '{ "version": "99.0.0", "main": "lib/application.js" }');
    writeFileSync('traps/node_modules/koa/lib/application.js', 'module.exports = class {};');
    require('koa');
  },
};

ways[process.argv[2]]();
