// Runs the clients for each domain before it listens, and keeps their output in a file. The arguments are their command.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [program, ...words] = process.argv.slice(2);
for (const domain of ['named.test', 'other.test']) writeFileSync(domain, execFileSync(program, [...words, domain]));

createServer((_, response) => response.end()).listen(process.env.PORT, '127.0.0.1');
