import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type ConnectionOptions, createSecureContext } from 'node:tls';
import * as z from 'zod';
import { WrongSetting } from '../system/wrong-setting.ts';

const pemFile = z.string('must name a PEM file').min(1).optional();

export const tlsSchema = z
  .strictObject({
    /** The authority that signed the nodes' certificates. Absent: one that Node.js trusts. */
    ca: pemFile,
    /** The client's certificate and key, for mutual TLS. */
    cert: pemFile,
    key: pemFile,
    /** The name in the nodes' certificates, where it is not their address. */
    servername: z.string().min(1).optional(),
  })
  .refine(({ cert, key }) => (cert === undefined) === (key === undefined), 'needs both "cert" and "key", or neither');

export type Tls = Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'servername' | 'secureContext'>;

/** @throws RangeError that names the file which is missing or unusable */
export function loadTls({ servername, ...files }: z.output<typeof tlsSchema>, directory: string): Tls {
  const pems = Object.fromEntries(
    Object.entries(files).flatMap(([name, file]) =>
      file === undefined ? [] : [[name, pemIn(resolve(directory, file), name)]],
    ),
  );
  try {
    // Agents pool connections by the PEM texts; the context spares parsing them for each connection.
    return { ...pems, secureContext: createSecureContext(pems), ...(servername === undefined ? {} : { servername }) };
  } catch (thrown) {
    throw new RangeError(`tls.cert and tls.key are no usable pair: ${(thrown as Error).message}`);
  }
}

function pemIn(path: string, name: string): string {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (thrown) {
    throw new WrongSetting(['tls', name], `${path} cannot be read (${(thrown as NodeJS.ErrnoException).code})`);
  }
  if (!text.includes('-----BEGIN ')) throw new WrongSetting(['tls', name], `${path} is not in PEM format`);
  return text;
}

/** The setting that cures an error of a connection, or undefined. */
export function tlsAdvice(code: string): string | undefined {
  if (/SELF_SIGNED|UNABLE_TO_(VERIFY|GET_ISSUER)/.test(code)) return 'name the authority with "tls: { ca: FILE }"';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return `give the certificate's name with "tls: { servername: NAME }"`;
  if (code.endsWith('CERTIFICATE_REQUIRED')) return 'give a client certificate with "tls: { cert: FILE, key: FILE }"';
  return code === 'EPROTO' ? 'the TLS handshake failed: does the node speak HTTPS?' : undefined;
}
