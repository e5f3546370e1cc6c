import tls from 'node:tls';
import { quietly } from '../../quietly.ts';
import { files } from '../hooks/originals.ts';
import { wrap } from '../hooks/wrap.ts';

const FIRST_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/;

/** The option `ca` replaces all other certificates, also those of `NODE_EXTRA_CA_CERTS`. */
export function trustRun(trustFile: string): void {
  let certificate: string | undefined;
  wrap(tls, 'createSecureContext', (create, args) => {
    const secure = create(...args);
    if (!args[0]?.ca) return secure;
    certificate ??= quietly(() => FIRST_CERTIFICATE.exec(files.readFileSync(trustFile, 'utf8'))?.[0]);
    if (certificate !== undefined) secure.context.addCACert(certificate);
    return secure;
  });
}
