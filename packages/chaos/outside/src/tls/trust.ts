import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { rootCertificates } from 'node:tls';
import { javaStoreOf } from './java-store.ts';

/** Each replaces the roots of some clients. */
const BUNDLES = ['SSL_CERT_FILE', 'REQUESTS_CA_BUNDLE', 'CURL_CA_BUNDLE', 'AWS_CA_BUNDLE', 'HTTPLIB2_CA_CERTS'];

/** The files by which a process trusts the run's certificate. No store of the machine gets it. */
export class Trust {
  /** The run's certificate, and then the usual roots. */
  readonly bundle: string;
  readonly #folder: string;
  readonly #certificate: string;
  readonly #javaStore: string;

  constructor(certificate: string, folder: string) {
    this.#certificate = certificate;
    this.#folder = folder;
    this.bundle = this.#fileWith(rootCertificates);
    this.#javaStore = join(this.#folder, 'roots.jks');
    writeFileSync(this.#javaStore, javaStoreOf([certificate, ...rootCertificates]));
  }

  /** @param own the variables of a command, whose certificates stay trusted @param directory its working directory */
  variables(own: Readonly<Record<string, string | undefined>>, directory: string): Record<string, string> {
    const ownIn = (name: string) => (own[name] ? certificatesIn(resolve(directory, own[name])) : []);
    return {
      ...Object.fromEntries(BUNDLES.map((name) => [name, own[name] ? this.#fileWith(ownIn(name)) : this.bundle])),
      NODE_EXTRA_CA_CERTS: this.#fileWith(ownIn('NODE_EXTRA_CA_CERTS')),
      JAVA_TOOL_OPTIONS: `"-Djavax.net.ssl.trustStore=${this.#javaStore}" ${own.JAVA_TOOL_OPTIONS ?? ''}`.trim(),
    };
  }

  #fileWith(others: readonly string[]): string {
    const text = [this.#certificate, ...others, ''].join('\n');
    const file = join(this.#folder, `${createHash('sha256').update(text).digest('hex').slice(0, 12)}.pem`);
    if (!existsSync(file)) writeFileSync(file, text);
    return file;
  }
}

/** The user's file may also hold a key, which is not copied. */
function certificatesIn(file: string): readonly string[] {
  try {
    return readFileSync(file, 'latin1').match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  } catch {
    return [];
  }
}
