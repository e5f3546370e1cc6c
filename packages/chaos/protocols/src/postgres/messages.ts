export function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`, 'latin1');
  bytes.writeUInt32BE(bytes.length - 1, 1);
  return bytes;
}

/** The SQLSTATE in the body of an ErrorResponse. */
export const codeIn = (body: string): string | undefined => /(?:^|\0)C(\w{5})\0/.exec(body)?.[1];

/** The primary message in the body of an ErrorResponse. */
export const messageIn = (body: string): string | undefined => /(?:^|\0)M([^\0]*)/.exec(body)?.[1];
