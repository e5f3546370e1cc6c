import { server } from './app.js';

server.listen(0, '127.0.0.1', () => console.log(`port ${server.address().port}`));
