import assert from 'node:assert/strict';

const client = (headers) => async (method, path, body, refusal) => {
  const response = await fetch(`${process.env.BASE_URL}/parse/${path}`, {
    method,
    headers: { 'content-type': 'application/json', 'x-parse-application-id': 'test', ...headers },
    body: body && JSON.stringify(body),
  });
  const text = await response.text();
  assert.ok(refusal ? response.status === refusal : response.ok, `${method} ${path}: ${text}`);
  return JSON.parse(text);
};
const pointer = (className, { objectId }) => ({ __type: 'Pointer', className, objectId });
const add = (...objects) => ({ __op: 'AddRelation', objects });
const relatedTo = (object, key) => new URLSearchParams({ where: JSON.stringify({ $relatedTo: { object, key } }) });

const admin = client({ 'x-parse-master-key': process.env.MASTER_KEY });
// The first sign-up and the first device would create these classes, and no replay would do so again.
for (const className of ['_Session', '_Installation']) await admin('POST', 'schemas', { className });
await admin('POST', 'schemas', { className: 'Tag', fields: { name: { type: 'String' }, uses: { type: 'Number' } } });
await admin('POST', 'schemas', {
  className: 'Post',
  fields: { title: { type: 'String' }, tags: { type: 'Relation', targetClass: 'Tag' } },
});

const guest = client({});
const account = { username: 'ann', password: 'password-123' };
const user = pointer('_User', await guest('POST', 'users', account));
await guest('POST', 'users', account, 400);
const ann = client({ 'x-parse-session-token': (await guest('POST', 'login', account)).sessionToken });
await ann('GET', 'users/me');

const news = pointer('Tag', await ann('POST', 'classes/Tag', { name: 'news', uses: 0 }));
const sport = pointer('Tag', await ann('POST', 'classes/Tag', { name: 'sport', uses: 0 }));
await ann('GET', 'classes/Tag?order=name');

async function tags() {
  await ann('PUT', `classes/Tag/${news.objectId}`, { uses: { __op: 'Increment', amount: 1 } });
  await ann('GET', `classes/Tag/${news.objectId}`);
}

async function posts() {
  const post = pointer('Post', await ann('POST', 'classes/Post', { title: 'Hello', tags: add(news) }));
  await ann('GET', 'classes/Post');
  await ann('PUT', `classes/Post/${post.objectId}`, { title: 'Results', tags: add(sport) });
  const reads = [`classes/Post/${post.objectId}`, `classes/Tag?order=name&${relatedTo(post, 'tags')}`];
  for (const path of process.env.ORDER === 'reversed' ? reads.reverse() : reads) await ann('GET', path);
  await ann('DELETE', `classes/Post/${post.objectId}`);
  await ann('GET', 'classes/Post');
}

async function roles() {
  await admin('POST', 'roles', { name: 'editors', ACL: { '*': { read: true } }, users: add(user) });
  await admin('GET', 'roles');
}

async function devices() {
  const device = { deviceType: 'android', installationId: '3b2f6c1e-8a54-4d7b-9c10-5e6f7a8b9c0d', channels: ['news'] };
  await guest('POST', 'installations', device);
  await admin('GET', 'installations');
}

const orders = {
  written: [tags, posts, roles, devices],
  reversed: [devices, roles, posts, tags],
  mixed: [posts, devices, tags, roles],
};
for (const scenario of orders[process.env.ORDER]) await scenario();

await ann('POST', 'logout', {});
await admin('PUT', `users/${user.objectId}`, { password: 'password-456' });
await guest('POST', 'login', account, 404);
await admin('GET', 'sessions');
