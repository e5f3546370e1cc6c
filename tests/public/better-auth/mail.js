import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

let lastMail = '{}';
createServer(async (request, response) => {
  if (request.method !== 'POST') return response.end(lastMail);
  lastMail = await text(request);
  response.end('{}');
}).listen(process.argv[2], '127.0.0.1');
