import { placeholders } from '@qflow/systems';
import type { Proposal } from './proposal.ts';

export const applicationTemplate = ({
  hosting,
}: Proposal): string => `# qflow-chaos run --config FILE starts this application, injects faults, and checks its promises.
target:
${hosting.map((line) => `  ${line}`).join('\n')}

  # Replace these by two requests of your API. The tool chooses {value}; {write.id} is a field of the write's response.
  write: 'POST /items {"name": {value}}'
  read: GET /items/{write.id}
  # login: 'POST /session {"user": "test", "password": "test"}'
  # headers: { authorization: 'Bearer {login.token}' }
  # ready: GET /health      # responds with less than 400 once the server is ready
  # startsWithin: 90s       # for a slow start
  # promises: { becomes: { state: done } }     # fields that each item has in the end

# For a replicated key-value store, see docs/testing/describing-a-system.md.
`;

/** For a folder in which no project is recognized. */
export const storeTemplate = `# qflow-chaos run --config FILE starts this system, injects faults, and tells whether it lost anything.
# For a web application with a database or workers, see docs/testing/services.md.
target:
  # The tool starts this many nodes, each with this command. No shell reads it. It runs in the folder of this file.
  nodes: 3
  start: node server.mjs --port {port} --peers {peers} --data {data}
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
