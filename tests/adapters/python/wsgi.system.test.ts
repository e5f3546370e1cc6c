import { expect, test } from 'vitest';
import { guarded } from '../egress/guarded.ts';

/** Offers one request to a stub that repeats it at once, and prints the environment that the application gets. */
const REPLAY = `
import io, json, sys, types
pause = types.SimpleNamespace(offer=lambda request, send, route: send(request), MOST_BODY_BYTES=100)
sys.modules["qflow_chaos_adapter.pause"] = pause
from qflow_chaos_adapter.clients import wsgi

environ = {"REQUEST_METHOD": "POST", "PATH_INFO": "/", "wsgi.input": io.BytesIO(), **json.loads(sys.argv[1])}
wsgi.offer(environ, lambda own: print(json.dumps(own, default=str)), None)
`;

async function replayed(environ: object): Promise<unknown> {
  const [line = ''] = await guarded().run('python3', '-B', '-c', REPLAY, JSON.stringify(environ));
  return JSON.parse(line);
}

test.each([
  { CONTENT_TYPE: 'multipart/form-data; boundary=x', HTTP_CONTENT_TYPE: 'application/json' },
  { HTTP_CONTENT_TYPE: 'application/json', CONTENT_TYPE: 'multipart/form-data; boundary=x' },
  { CONTENT_LENGTH: '0', HTTP_CONTENT_LENGTH: '7' },
])('a replay keeps both values of %j', async (environ) => {
  expect(await replayed(environ)).toMatchObject(environ);
});

test('HTTP_CONTENT_TYPE stands in for an empty CONTENT_TYPE', async () => {
  const environ = { CONTENT_TYPE: '', HTTP_CONTENT_TYPE: 'application/json' };

  expect(await replayed(environ)).toMatchObject({ CONTENT_TYPE: 'application/json' });
});
