import { createServer } from 'node:http';
import { betterAuth } from 'better-auth';
import { toNodeHandler } from 'better-auth/node';
import { options } from './options.js';

createServer(toNodeHandler(betterAuth(options))).listen(process.env.PORT, '127.0.0.1');
