import type { HttpWrite } from '@qflow/core';
import { clipped } from '../wire/framer.ts';
import type { OpenCall } from '../wire/session.ts';
import { utf8 } from '../wire/shape.ts';
import type { Description } from '../wire/tapped-connection.ts';

const MAX_RECIPIENTS = 1_000;
const MAX_CONTENT = 64 * 1024;

/** A trap decides at MAIL FROM, before recipients and subject are known. So all mails have one shape. */
export const sending: Description = {
  protocol: 'smtp',
  shape: 'MAIL',
  kind: 'write',
  touches: ['mail'],
  writes: ['mail'],
};

/** One mail, from MAIL FROM to the reply to its content. */
export class Mail {
  readonly call: OpenCall;
  /** The caller has sent all of it. */
  isSent = false;
  hasEnded = false;
  readonly #recipients = new Set<string>();
  #content = '';

  constructor(call: OpenCall) {
    this.call = call;
  }

  /** A trap has chosen it for an error, so the server gets none of its commands. */
  get isRefused(): boolean {
    return this.call.trace?.fails === true;
  }

  /** @param command a RCPT that the server has accepted */
  addRecipient(command: string): void {
    const [, bracketed, bare = ''] = /:\s*(?:<([^>]*)>|(\S+))/.exec(command) ?? [];
    if (this.#recipients.size < MAX_RECIPIENTS) this.#recipients.add(utf8(bracketed ?? bare));
  }

  addContent(text: string): void {
    if (this.#content.length < MAX_CONTENT) this.#content += text;
  }

  /** Equal for two attempts at one mail: the date and the id in its header are left out. */
  get identity(): string {
    return this.#content.replace(/^(date|message-id):.*/gim, '');
  }

  /** The reply is left out: a mock that gives each mail the same id would make two mails count as one. */
  get write(): HttpWrite {
    return {
      method: 'MAIL',
      target: clipped([...this.#recipients].sort().join(', ')),
      idempotencyKey: null,
      request: JSON.stringify({ subject: subjectOf(this.#content) }),
      response: '',
    };
  }
}

/** Unfolded (RFC 5322, section 2.2.3) and decoded (RFC 2047). */
function subjectOf(content: string): string {
  const [header = ''] = content.split(/(?:^|\n)\r?\n/, 1);
  const [, subject = ''] = /^subject:(.*)/im.exec(header.replace(/\r?\n(?=[ \t])/g, '')) ?? [];
  return utf8(clipped(subject))
    .trim()
    .replace(/=\?([\w-]+)(?:\*[\w-]+)?\?([bq])\?([^?]*)\?=(?:\s+(?==\?))?/gi, decodedWord);
}

function decodedWord(word: string, charset: string, encoding: string, text: string): string {
  const byteOf = (_: string, hex: string): string => String.fromCharCode(Number.parseInt(hex, 16));
  const bytes =
    encoding.toLowerCase() === 'b'
      ? Buffer.from(text, 'base64')
      : Buffer.from(text.replaceAll('_', ' ').replace(/=([\da-f]{2})/gi, byteOf), 'latin1');
  try {
    return new TextDecoder(charset).decode(bytes);
  } catch {
    return word;
  }
}
