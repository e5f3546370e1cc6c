// The process of the preset: main.js SMTP_PORT INBOX_PORT, in the folder of its data.
import { once } from 'node:events';
import { Inbox } from './inbox.ts';
import { inboxServer } from './inbox-server.ts';
import { mailServer } from './mail-server.ts';

const [smtpPort, inboxPort] = process.argv.slice(2).map(Number);
const inbox = new Inbox(process.cwd());

process.on('SIGTERM', () => process.exit());
await once(inboxServer(inbox).listen(inboxPort, '127.0.0.1'), 'listening');
await once(mailServer(inbox).listen(smtpPort, '127.0.0.1'), 'listening');
