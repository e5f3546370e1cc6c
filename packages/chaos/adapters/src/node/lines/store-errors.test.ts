import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { errorsIn } from './store-errors.ts';

const postgres = (type: string, body: string) => `${type}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
const mongodb = (fields: string) => `${'\x7f'.padEnd(12, '\0')}${'\xdd\x07'.padEnd(13, '\0')}${fields}\0`;
const deadlock = postgres('E', 'SFEHLER\0C40P01\0MVerklemmung\0\0');
const conflict = '\x10code\0\x70\0\0\0';

test.each([
  ['postgres', '40P01', postgres('1', '') + deadlock, postgres('D', deadlock)],
  ['mysql', '1213', '\x09\0\0\x01\xff\xbd\x04#40001', '\x0a\0\0\x01\x09\xff\xbd\x04#40001'],
  ['redis', 'READONLY', '$2\r\n\r\n\r\n-READONLY no\r\n', '$12\r\n-READONLY no\r\n'],
  ['mongodb', '112', mongodb(`\x02errmsg\0\x02\0\0\0x\0${conflict}`), mongodb(`\x03value\0\x0f\0\0\0${conflict}\0`)],
])('an error of %s gives the code %s, and the same bytes in a value give none', (protocol, code, error, value) => {
  expect(errorsIn(Buffer.from(error, 'latin1'))).toEqual([{ protocol, code }]);
  expect(errorsIn(Buffer.from(value, 'latin1'))).toEqual([]);
});

test('no bytes make it throw or hang', async () => {
  const starts = fc.constantFrom('', '$9', 'E\0\0', mongodb('\x03').slice(0, -1));

  await fc.assert(
    fc.property(starts, fc.uint8Array(), (start, rest) => {
      errorsIn(Buffer.concat([Buffer.from(start, 'latin1'), rest]));
    }),
  );
});
