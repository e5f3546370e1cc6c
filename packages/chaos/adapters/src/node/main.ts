import { SETTINGS_VARIABLE, type Settings } from '../contract.ts';
import { installLines } from './lines/install.ts';

const settings: Settings | null = JSON.parse(process.env[SETTINGS_VARIABLE] ?? 'null');

if (settings !== null) installLines(settings);
