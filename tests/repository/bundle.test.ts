import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const programs = [
  'qflow/node/dist/bundle/qflow-node',
  'qflow/target/dist/bundle/harmed-node',
  'qflow/testkit/dist/bundle/broken-node',
] as const;

/** Starts the loader that it is given, and says whether V8 refused the code cache. */
const watching = `
const vm = require('node:vm');
const { Script } = vm;
vm.Script = class extends Script {
  constructor(source, options) {
    super(source, options);
    console.log('code cache refused:', this.cachedDataRejected);
  }
};
process.argv.push('--help');
require(process.argv[1]);
`;

test.for(programs)('V8 takes the code cache of %s, without which nodes start a third more slowly', (program) => {
  const loader = fileURLToPath(new URL(`../../packages/${program}-loader.cjs`, import.meta.url));
  const said = execFileSync(process.execPath, ['--eval', watching, loader], { encoding: 'utf8' });

  expect(said.split('\n')[0]).toBe('code cache refused: false');
});
