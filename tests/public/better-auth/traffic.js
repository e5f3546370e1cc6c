import assert from 'node:assert/strict';

const { BASE_URL, MAIL_URL, ORDER } = process.env;
const lastMail = async () => (await fetch(MAIL_URL)).json();

function browser() {
  let cookie = '';
  return async (path, body, status = 200) => {
    const response = await fetch(`${BASE_URL}/api/auth/${path}`, {
      method: body ? 'POST' : 'GET',
      redirect: 'manual',
      headers: { 'content-type': 'application/json', origin: BASE_URL, cookie },
      body: body && JSON.stringify(body),
    });
    const cookies = response.headers.getSetCookie();
    if (cookies.length > 0) cookie = cookies.map((line) => line.split(';')[0]).join('; ');
    assert.equal(response.status, status, path);
    return response.json();
  };
}

async function signUp(name) {
  const user = browser();
  await user('sign-up/email', { name, email: `${name}@example.com`, password: 'password-123' });
  await user('get-session');
  return user;
}

async function membership() {
  const ann = await signUp('ann');
  const bob = await signUp('bob');
  const cy = await signUp('cy');
  const { id: organizationId } = await ann('organization/create', { name: 'Acme', slug: 'acme' });
  const organization = `organization/get-full-organization?organizationId=${organizationId}`;
  await ann(organization);
  const forBob = await ann('organization/invite-member', { email: 'bob@example.com', role: 'owner', organizationId });
  const forCy = await ann('organization/invite-member', { email: 'cy@example.com', role: 'member', organizationId });
  await bob('organization/accept-invitation', { invitationId: forBob.id });
  // The limit is two members.
  await cy('organization/accept-invitation', { invitationId: forCy.id }, 403);
  await ann(organization);
  await ann('organization/leave', { organizationId });
  // Bob is the last owner.
  await bob('organization/leave', { organizationId }, 400);
  await bob(organization);
}

async function passwordReset() {
  const dee = await signUp('dee');
  await dee('sign-out', {});
  await dee('get-session');
  await dee('request-password-reset', { email: 'dee@example.com' });
  const { token } = await lastMail();
  await dee('reset-password', { token, newPassword: 'password-456' });
  await dee('reset-password', { token, newPassword: 'password-789' }, 400);
}

async function magicLink() {
  const eve = browser();
  await eve('sign-in/magic-link', { email: 'eve@example.com' });
  await eve(`magic-link/verify?token=${(await lastMail()).token}`);
  await eve('get-session');
}

const orders = {
  written: [membership, passwordReset, magicLink],
  reversed: [magicLink, passwordReset, membership],
  mixed: [passwordReset, membership, magicLink],
};
for (const scenario of orders[ORDER]) await scenario();
