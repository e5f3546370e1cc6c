// Passes connections on, as "ssh -L" does. Arguments: its own host and port, and those of the server.
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

const [host, port, toHost, toPort] = process.argv.slice(2);
createServer((caller) => pipeline(caller, connect(toPort, toHost), caller, () => undefined)).listen(port, host);
