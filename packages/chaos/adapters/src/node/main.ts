import { SETTINGS_VARIABLE, type Settings } from '../contract.ts';
import { installLines } from './lines/install.ts';
import { RELAY_VARIABLE } from './variables.ts';

const WITHOUT_TESTS = /\/(npm|npx|yarn|pnpm|tsc)(-cli)?(\.c?js)?$/;

const settings: Settings | null = JSON.parse(process.env[SETTINGS_VARIABLE] ?? 'null');

if (settings !== null) installLines(settings);

// The bundle evaluates a module of `require` only here, and an imported one in every process.
if (process.env[RELAY_VARIABLE]) require('./tool/relay.ts').relay();
else if (settings?.tests && !WITHOUT_TESTS.test(process.argv[1] ?? '')) require('./install.ts').install();
