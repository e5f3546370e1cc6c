// Each guest gets one invitation. With BUG, the row that prevents a second one is written only after the mail.
import { createServer } from 'node:http';
import { createTransport } from 'nodemailer';
import pg from 'pg';

const { BUG, DATABASE_URL, PORT, SMTP_URL } = process.env;
const db = new pg.Pool({ connectionString: DATABASE_URL }).on('error', () => {});
const mailer = createTransport({ url: SMTP_URL, auth: { user: 'shop', pass: 'private-login' } });
await db.query('create table if not exists invitations (guest text primary key)');

const insert = 'insert into invitations values ($1) on conflict do nothing';
const send = (guest) =>
  mailer.sendMail({ from: 'shop@a.test', to: `${guest}@b.test`, subject: 'Café at five', text: 'private-body' });

async function inviteUnlocked(guest) {
  if ((await db.query('select from invitations where guest = $1', [guest])).rowCount > 0) return;
  await send(guest);
  await db.query(insert, [guest]);
}

async function invite(guest) {
  const client = (await db.connect()).on('error', () => {});
  try {
    await client.query('begin');
    if ((await client.query(insert, [guest])).rowCount > 0) await send(guest);
    await client.query('commit');
  } finally {
    // The end of the connection rolls an open transaction back.
    client.release(true);
  }
}

createServer(async ({ method, url }, response) => {
  try {
    if (method === 'POST') await (BUG ? inviteUnlocked : invite)(url.split('/')[2]);
    response.end();
  } catch {
    response.writeHead(503).end();
  }
}).listen(PORT, '127.0.0.1');
