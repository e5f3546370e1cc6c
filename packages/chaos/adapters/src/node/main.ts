// The adapter of Qflow Chaos for Node.js, which NODE_OPTIONS loads into each process of the user. Under `qflow-chaos test -- jest`, it
// tells the tool of each request of a test, and pauses the test while the tool repeats that request under faults. Start reading at
// pause/pause.ts. contract.ts has the messages, and install.ts lists the hooks.
import { SETTINGS_VARIABLE, type Settings } from '../contract.ts';
import { quietly } from '../quietly.ts';
import { installLines } from './lines/install.ts';
import { LOADER_VARIABLE, RELAY_VARIABLE } from './tool/variables.ts';

const LAUNCHER = /\/(npm|npx|yarn|pnpm|turbo|tsc)(-cli)?(\.[cm]?js)?$/;

const settings: Settings | null = JSON.parse(process.env[SETTINGS_VARIABLE] ?? 'null');
const isLauncher = LAUNCHER.test(process.argv[1] ?? '');

if (settings !== null) installLines(settings);

// The bundle evaluates a module of `require` only here, and an imported one in every process.
if (process.env[RELAY_VARIABLE]) require('./tool/relay.ts').relay();
else if (settings?.tests && !isLauncher) require('./install.ts').install();
else if (settings?.egress) quietly(() => require('./network/install.ts').guardNetwork(isLauncher));

if (settings?.tests && isLauncher) require('./launchers/scripts.ts').followScripts(settings);

if (settings?.coverage && !isLauncher && !process.env[LOADER_VARIABLE]) {
  quietly(() => require('./coverage/install.ts').installCoverage());
}
