import { magicLink, organization } from 'better-auth/plugins';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
// Without these listeners a cut connection ends the process, which would be a bug of this file.
pool.on('error', console.error);
pool.on('connect', (connection) => connection.on('error', () => {}));

async function mail(to, token) {
  const response = await fetch(`${process.env.MAIL_URL}/mails`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ to, token }),
  });
  if (!response.ok) throw new Error(`The mail service responded with ${response.status}`);
}

const planted = process.env.PLANT ? await (await import(process.env.PLANT)).plant(pool) : {};

export const options = {
  database: pool,
  baseURL: process.env.PUBLIC_URL,
  secret: 'test-secret-9f8a7b6c5d4e3f2a1b0c9d8e7f6a5b4c',
  telemetry: { enabled: false },
  emailAndPassword: { enabled: true, sendResetPassword: ({ user, token }) => mail(user.email, token) },
  plugins: [
    organization({ membershipLimit: 2, ...planted }),
    magicLink({ sendMagicLink: ({ email, token }) => mail(email, token) }),
  ],
};
