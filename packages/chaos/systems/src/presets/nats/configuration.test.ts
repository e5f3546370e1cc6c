import { expect, test } from 'vitest';
import { examplePlaces } from '../../system/place.ts';
import { configurationOf } from './configuration.ts';

test('settings join the blocks of the preset, with sizes bare and other text in quotes', () => {
  const text = configurationOf(examplePlaces(1)[0]!, { 'jetstream.sync_interval': '2m', max_payload: '8MB' });

  expect(text).toContain('jetstream {\nstore_dir: "DATA-OF-n1"\nsync_interval: "2m"\n}\nmax_payload: 8MB\n');
});
