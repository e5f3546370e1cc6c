import { createHash } from 'node:crypto';

const [MAGIC, VERSION, TRUSTED_ENTRY] = [0xfeedfeed, 2, 2];
/** The format mixes this text into its checksum. */
const SALT = 'Mighty Aphrodite';
/** That of the JDK's own store. Java checks it only where an application gives one. */
const PASSWORD = 'changeit';

function integer(value: number, size = 4): Buffer {
  const bytes = Buffer.alloc(size);
  bytes.writeUIntBE(value, 0, size);
  return bytes;
}

const counted = (bytes: Buffer, size: number): Buffer => Buffer.concat([integer(bytes.length, size), bytes]);

/** These PEM certificates as a JKS file, since Java reads no PEM. */
export function javaStoreOf(certificates: readonly string[]): Buffer {
  const entries = certificates.flatMap((pem, place) => {
    const [alias, createdAt] = [Buffer.from(`root-${place}`), Buffer.alloc(8)];
    const der = Buffer.from(pem.replace(/-----.*?-----/g, ''), 'base64');
    return [integer(TRUSTED_ENTRY), counted(alias, 2), createdAt, counted(Buffer.from('X.509'), 2), counted(der, 4)];
  });
  const content = Buffer.concat([integer(MAGIC), integer(VERSION), integer(certificates.length), ...entries]);
  const checked = Buffer.concat([Buffer.from(PASSWORD, 'utf16le').swap16(), Buffer.from(SALT), content]);
  return Buffer.concat([content, createHash('sha1').update(checked).digest()]);
}
