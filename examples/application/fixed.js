import { pool } from './web.js';

// The pool reports a broken idle connection as an event. Without a listener, that ends the process.
pool.on('error', (error) => console.error(`an idle connection broke: ${error.message}`));
