// Each client calls NAME.DOMAIN, and prints its name with "served" or with its error. The argument is DOMAIN.
import { execFile, execFileSync } from 'node:child_process';
import dns from 'node:dns/promises';
import { once } from 'node:events';
import http2 from 'node:http2';
import https from 'node:https';
import os from 'node:os';
import { rootCertificates } from 'node:tls';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { S3 } from '@aws-sdk/client-s3';
import axios from 'axios';
import got from 'got';
import OpenAI from 'openai';
import Stripe from 'stripe';
import undici from 'undici';

const post = (options) => once(https.request({ method: 'POST', ...options }).end(), 'response');
const scriptFor = (host) =>
  `require('https').request('https://${host}', { method: 'POST' }, (got) => got.resume()).end()`;
const mail = (port) => (host) =>
  nodemailer
    .createTransport({ host, port, requireTLS: true, auth: { user: 'shop', pass: 'secret' } })
    .sendMail({ from: 'shop@shop.test', to: 'ann@shop.test', subject: host, text: 'Hello' });

const clients = {
  fetch: (host) => fetch(`https://${host}`, { method: 'POST' }),
  plain: (host) => fetch(`http://${host}`, { method: 'POST' }),
  'own-agent': (host) => post({ host, agent: new https.Agent() }),
  'own-ca': (host) => post({ host, ca: rootCertificates[0] }),
  'own-lookup': async (host) => post({ host: (await dns.lookup(host)).address, headers: { host } }),
  'own-resolver': async (host) => post({ host: (await new dns.Resolver().resolve4(host))[0], headers: { host } }),
  axios: (host) => axios.post(`https://${host}`),
  got: (host) => got.post(`https://${host}`),
  undici: (host) => new undici.Client(`https://${host}`).request({ method: 'POST', path: '/' }),
  stripe: (host) =>
    new Stripe('sk_test_matrix', { host, telemetry: false, maxNetworkRetries: 0 }).customers.create({ name: 'Ann' }),
  openai: (host) =>
    new OpenAI({ baseURL: `https://${host}`, apiKey: 'key', maxRetries: 0 }).moderations.create({ input: 'Hello' }),
  aws: (host) =>
    new S3({
      endpoint: `https://${host}`,
      forcePathStyle: true,
      maxAttempts: 1,
      region: 'eu-west-1',
      credentials: { accessKeyId: 'key', secretAccessKey: 'secret' },
    }).putObject({ Bucket: 'receipts', Key: 'first', Body: 'Paid' }),
  http2(host) {
    const session = http2.connect(`https://${host}`).on('error', () => {});
    return once(session.request({ ':method': 'POST' }).end(), 'response');
  },
  thread: (host) => once(new Worker(scriptFor(host), { eval: true, env: {}, execArgv: [] }), 'exit'),
  child: (host) => promisify(execFile)(process.execPath, ['-e', scriptFor(host)], { env: {} }),
  'sync-child': (host) => execFileSync(process.execPath, ['-e', scriptFor(host)], { env: {}, stdio: 'pipe' }),
  'nodemailer.mail': mail(587),
  'nodemailer-tls.mail': mail(465),
};

// nodemailer looks up names itself only on a machine with an interface beyond loopback.
os.networkInterfaces = () => ({ eth0: [{ family: 'IPv4', internal: false, address: '127.0.0.1' }] });
const { default: nodemailer } = await import('nodemailer');

for (const [name, call] of Object.entries(clients)) {
  try {
    await call(`${name}.${process.argv[2]}`);
    console.log(name, 'served');
  } catch (error) {
    console.log(name, JSON.stringify(String(error.cause ?? error)));
  }
}
process.exit();
