import { entryFile } from '@qflow/host';
import type { NodePlace } from '../../system/place.ts';
import type { Preset } from '../preset.ts';

/** A port with a name would take one of the few names that the user's commands may have. */
const inboxPortOf = ({ ports }: NodePlace): number => ports[1]!;

export const smtp: Preset = {
  program: () => ({ name: process.execPath }),
  fixedSettings: /^/,
  stopSignal: 'SIGTERM',
  protocol: 'smtp',
  // The server speaks first, and its inbox listens by then.
  ping: { request: new Uint8Array(), whyNotReady: (greeting) => (greeting.startsWith('220') ? null : greeting.trim()) },
  url: (port) => `smtp://127.0.0.1:${port}`,
  inboxUrl: (place) => `http://127.0.0.1:${inboxPortOf(place)}`,
  isCopyable: () => true,
  command: (place) => ({
    executable: process.execPath,
    arguments: [entryFile(import.meta.url, 'presets/smtp/main.js'), `${place.port()}`, `${inboxPortOf(place)}`],
    directory: place.data,
    // The user's preloads are meant for the application.
    environment: { NODE_OPTIONS: '' },
  }),
};
