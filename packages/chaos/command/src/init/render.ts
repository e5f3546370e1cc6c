import { applicationSuites, MARK } from '@qflow/runner';
import { Document, type Node, Pair, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import { Marked, marked, oneLine, type Proposal, unmarked } from './proposal.ts';

export const exampleRequests: Proposal = {
  found: [],
  keys: {
    write: marked(
      'POST /items {"name": {value}}',
      'give a write of your API and its read. The tool chooses {value}; {write.id} is a field of the response',
    ),
    read: 'GET /items/{write.id}',
  },
};

const hints = {
  login: `'POST /session {"user": "test", "password": "test"}'`,
  headers: `{ authorization: 'Bearer {login.token}' }`,
  ready: 'GET /health      # responds with less than 400 once the server is ready',
  startsWithin: '90s       # for a slow start',
  promises: '{ becomes: { state: done } }     # fields that each item has in the end',
};

const OF_OUTSIDE =
  '# The run refuses all other hosts, for downloads too, and names them; see docs/testing/outside.md.\n';

const textOf = (contents: unknown): string =>
  new Document(contents).toString({ singleQuote: true, lineWidth: 0, flowCollectionPadding: false });

export function render(proposals: readonly Proposal[], traffic = 'manual'): string {
  const unused = Object.entries(hints).filter(([key]) => proposals.every(({ keys }) => isEmpty(keys[key])));
  const parts = [
    ...proposals.map(
      ({ keys: { outside, ...keys } }) => textOf(nodeOf(keys)) + (outside ? OF_OUTSIDE + textOf({ outside }) : ''),
    ),
    `# To test every write endpoint, use this in place of the requests above; see docs/testing/traffic.md.\n# traffic: ${traffic}\n`,
    unused.map(([key, hint]) => `# ${key}: ${hint}\n`).join(''),
  ];
  return `# qflow-chaos run --config FILE starts this application, injects faults, and checks its promises.
# See docs/testing/getting-started.md. For a replicated key-value store, see docs/testing/stores.md.
target:
${parts.join('\n').replace(/^(?=.)/gm, '  ')}
experiments: [${suitesFor(proposals).join(', ')}]
`;
}

/** Only processes can be taken through their first start again. */
function suitesFor(proposals: readonly Proposal[]): readonly string[] {
  const isInContainers = proposals.some(({ keys }) => keys.compose !== undefined);
  return applicationSuites.filter((name) => !isInContainers || name !== 'races/start');
}

const isEmpty = (value: unknown): boolean =>
  value === undefined || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);

function nodeOf(said: unknown): Node {
  const value = unmarked(said);
  if (typeof value !== 'object' || value === null) return new Scalar(value);
  if (Array.isArray(value)) {
    const items = value.map((item) => withNote(nodeOf(item), item));
    return Object.assign(new YAMLSeq(), { items, flow: value.every((item) => typeof item === 'number') });
  }
  const items = Object.entries(value)
    .filter(([, part]) => !isEmpty(part))
    .map(([key, part]) => new Pair(withNote(new Scalar(key), part), nodeOf(part)));
  return Object.assign(new YAMLMap(), { items });
}

const withNote = (node: Node, value: unknown): Node =>
  value instanceof Marked ? Object.assign(node, { commentBefore: ` ${MARK} ${oneLine(value.note)}` }) : node;
