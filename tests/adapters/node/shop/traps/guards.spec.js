const assert = require('node:assert');
const { exec, execFileSync } = require('node:child_process');
const { createSocket } = require('node:dgram');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const tls = require('node:tls');
const { promisify } = require('node:util');
const Database = require('libsql');
const endpoint = require('./endpoint.js');

const [host, port] = ['127.0.0.1', Number(process.env.OUTSIDE_PORT)];
const kept = net
  .connect(port, host)
  .on('error', () => {})
  .unref();
const udp = createSocket('udp4').unref();
const log = fs.openSync('old.log', 'a');
const sqlite = new Database(':memory:');
sqlite.exec('create table visits (id int)');

endpoint('fetch', () => fetch(`http://${host}:${port}/fetch`));
endpoint('tls', () =>
  once(tls.connect(port, host), 'error').then(([{ code }]) => assert.notEqual(code, 'ECONNREFUSED')),
);
endpoint('kept', async () => {
  const socket = kept.destroyed
    ? net
        .connect(port, host)
        .on('error', () => {})
        .unref()
    : kept;
  await promisify(socket.write).call(socket, 'GET /kept HTTP/1.1\r\nHost: outside\r\n\r\n');
});
endpoint('udp', () => promisify(udp.send).call(udp, 'visit', Number(process.env.OUTSIDE_UDP_PORT), host));
endpoint('shell', () => promisify(exec)('echo shell >> old.txt'));
endpoint('program', () => execFileSync('mkdir', ['-p', 'made']));
endpoint('append', () => fs.promises.appendFile('old.txt', 'append\n'));
endpoint('stream', () => once(fs.createWriteStream('old.txt', { flags: 'a' }).end('stream\n'), 'close'));
endpoint('remove', () => fs.rmSync(`drafts/${fs.readdirSync('drafts')[0]}`, { recursive: true }));
endpoint('sqlite', () => sqlite.prepare('insert into visits values (1)').run(), {
  around: (send) => send().then(() => assert.equal(sqlite.prepare('select * from visits').all().length, 1)),
});
endpoint('log', () => fs.writeSync(log, 'log\n'));

// Cases may change only what their own process has made.
for (const path of ['young', 'young.txt']) fs.rmSync(path, { recursive: true, force: true });
fs.mkdirSync('young');
fs.writeFileSync('young/draft.txt', 'draft\n');
fs.appendFileSync('young.txt', '');
endpoint('young', () => {
  fs.mkdirSync('uploads/cards', { recursive: true });
  fs.mkdtempSync('uploads/cards/');
  if (fs.existsSync('young')) fs.appendFileSync('young.txt', fs.readFileSync('young/draft.txt'));
  fs.rmSync('young', { recursive: true, force: true });
});
