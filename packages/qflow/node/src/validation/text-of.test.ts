import { expect, test } from 'vitest';
import { textOf } from './text-of.ts';

test.each([
  ['UTF-8', Buffer.from('Größe'), 'Größe'],
  ['UTF-8 with a mark', Buffer.from('\ufeffGröße'), 'Größe'],
  ['UTF-16 as Windows saves it', Buffer.from('\ufeffGröße', 'utf16le'), null],
  ['nothing', Buffer.of(), ''],
  ['Latin-1', Buffer.from('Größe', 'latin1'), null],
])('%s is read as it was meant, or not at all', (_name, bytes, text) => {
  expect(textOf(bytes)).toBe(text);
});
