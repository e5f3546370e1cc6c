import { stripVTControlCharacters } from 'node:util';
import type { Mask } from '@qflow/host/secrets';
import type { Io } from '../terminal/io.ts';

/** The same streams without credentials, and without control characters that a system under test could send to the terminal. */
export function maskedIo(io: Io, mask: Mask): Io {
  const isTerminal = (): boolean => io.colors || io.columns() !== undefined;
  return {
    ...io,
    out: (text) => io.out(mask.ownText(isTerminal() ? withOwnCodes(text) : plain(text))),
    error: (text) => io.error(mask.ownText(plain(text))),
  };
}

const plain = (text: string): string =>
  stripVTControlCharacters(text).replace(/(?![\t\n])[\p{Cc}\p{Bidi_Control}]/gu, '\ufffd');

/** The console's colours, and its code that clears the status line. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these characters are the subject
const ownCodes = /(\u001b\[(?:2|22|3\d)m|^\r\u001b\[2K)/;

const withOwnCodes = (text: string): string =>
  text
    .split(ownCodes)
    .map((part, at) => (at % 2 === 1 ? part : plain(part)))
    .join('');
