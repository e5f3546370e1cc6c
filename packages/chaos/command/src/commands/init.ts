import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { placeholders } from '@qflow/own-systems';
import { installedSchema, schemaFileName, schemaText } from '../configuration/json-schema.ts';
import type { Io } from '../io.ts';
import { shellWord } from '../runs/shell-word.ts';

/** Writes a commented configuration for a system of the user's own. Resolves with the exit code. @throws Misuse */
export async function init(file: string, io: Pick<Io, 'workingDirectory' | 'out'>): Promise<number> {
  const path = resolve(io.workingDirectory, file);
  if (!/\.ya?ml$/.test(file)) throw new Misuse(file, `${file}: must be a .yaml file`);
  const schema = installedSchema(dirname(path)) ?? join(dirname(path), schemaFileName);
  const forEditors = `# yaml-language-server: $schema=./${relative(dirname(path), schema)}\n`;
  try {
    writeFileSync(path, forEditors + template(startIn(io.workingDirectory)), { flag: 'wx' });
  } catch (thrown) {
    const { code, message } = thrown as NodeJS.ErrnoException;
    const why = code === 'EEXIST' ? 'is there already, and stays as it is; give another name' : message;
    throw new Misuse(file, `${file} ${why}`);
  }
  if (!existsSync(schema)) {
    writeFileSync(schema, schemaText(), { flag: 'wx' });
    io.out(`Wrote ${schemaFileName}, with which editors complete and check the file.\n`);
  }
  io.out(`Wrote ${file}. Say in it how to start and ask your nodes, then:\n`);
  io.out(`  qflow-chaos run --config ${shellWord(file)} --dry-run   print the plan\n`);
  io.out(`  qflow-chaos run --config ${shellWord(file)} --quick     get a first verdict\n`);
  return 0;
}

/** What starts the service of this folder, where its package.json says so and no shell is needed for it. */
function startIn(directory: string): string {
  try {
    const { scripts, main } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as {
      readonly scripts?: Readonly<Record<string, string>>;
      readonly main?: string;
    };
    const start = scripts?.start ?? (main === undefined ? undefined : `node ${main}`);
    return start === undefined || /[\n&|;<>$`=#]/.test(start) ? 'node server.mjs' : start;
  } catch {
    return 'node server.mjs';
  }
}

const template = (
  start: string,
): string => `# qflow-chaos run --config FILE starts this system, harms it, and tells whether it lost anything.
target:
  # The tool starts this many nodes, each with this command. No shell reads it. It runs in the folder of this file.
  nodes: 3
  start: ${start} --port {port} --peers {peers} --data {data}
  # Placeholders, also for "env":
${Object.entries(placeholders)
  .map(([name, meaning]) => `  #   ${name.padEnd(12)} ${meaning}`)
  .join('\n')}
  # env: { PORT: '{port}', PEERS: '{peers}' }

  # How to read and write a value, at any node. 2xx means done; 404 to a read means that there is no value.
  read: GET /{key}
  write: PUT /{key} {value}
  # With JSON, in quotes: 'PUT /{key} {"value": {value}}'
  # cas: POST /{key}?from={expected} {value}     # your system answers 409 where another value is there
  # nothing: not found     # part of the answer where there is no value, unless that is a 404
  # headers: { authorization: Bearer test }

  # leader: GET /leader     # answers with the name or address of the leading node, which the tool then hits on purpose
  # ready: GET /health      # answers with less than 400 once a node is ready
  # tolerates: 1            # how many nodes the system survives losing; without it, fewer than half
  # promises: { consistency: eventual, failover: 15s, within: 30s }     # the bounds that your system is held to
  # startsWithin: 90s       # for a node that needs more than 20 s to start
  # upgrade: node server-next.mjs --port {port} --peers {peers} --data {data}     # the tool changes the nodes to it one by one, and back

# Suites (nodes, network) or single experiments; without them, all that fit. qflow-chaos list shows them.
# experiments: [nodes]
# environment: namespaces     # on Linux, also cuts, delays and loses packets between the nodes

# Any tool is a fault; see docs/testing/faults-and-experiments.md.
# faults: { hot-cpu: { inject: stress-ng --cpu 1, verify: pgrep -x stress-ng-cpu, undo: SIGTERM } }
`;
