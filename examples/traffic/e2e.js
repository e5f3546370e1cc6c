// An ordinary end-to-end test. It passes in spite of the bug, since it sends one request at a time.
import assert from 'node:assert/strict';

const send = (method, path, body) => fetch(process.env.BASE_URL + path, { method, body: JSON.stringify(body) });

const { id } = await (await send('POST', '/cards')).json();
assert.equal((await send('POST', `/cards/${id}/spend`, { cents: 60, token: 'Zq81mmTr7kLw' })).status, 200);
assert.equal((await (await send('GET', `/cards/${id}`)).json()).cents, 40);
