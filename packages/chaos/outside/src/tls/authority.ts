import { createHash, generateKeyPairSync, type KeyObject, randomBytes, sign, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { createSecureContext, type SecureContext } from 'node:tls';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2';
const COMMON_NAME = '2.5.4.3';
/** In both directions, since a fault may move the clock. Apple refuses a server's certificate of over 825 days. */
const VALID_MS = 400 * 86_400_000;
const MOST_HOSTS = 256;

const newKeys = () => generateKeyPairSync('ec', { namedCurve: 'P-256' });
const derOf = (key: KeyObject): Buffer => key.export({ type: 'spki', format: 'der' });
const bytesOf = (bytes: Iterable<number>): ArrayBuffer => Uint8Array.from(bytes).buffer;
const identifierOf = (key: KeyObject): ArrayBuffer => bytesOf(createHash('sha1').update(derOf(key)).digest());

function nameOf(utf8String: string): x509.Name {
  const attribute = new x509.AttributeTypeAndValue({
    type: COMMON_NAME,
    value: new x509.AttributeValue({ utf8String }),
  });
  return new x509.Name([new x509.RelativeDistinguishedName([attribute])]);
}

const extension = (extnID: string, value: object, critical = false) =>
  new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });

/** The certificate authority of one deployment. Its keys exist only in the memory of this process. */
export class Authority {
  readonly #own = newKeys();
  readonly #ofServers = newKeys();
  readonly #name = `Qflow Chaos test run ${randomBytes(4).toString('hex')}`;
  readonly #contexts = new Map<string, SecureContext>();
  /** As PEM. */
  readonly certificate = this.#issue(this.#name, this.#own.publicKey, [
    extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }), true),
    extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.keyCertSign), true),
  ]);

  contextFor(host: string): SecureContext {
    if (this.#contexts.size > MOST_HOSTS) this.#contexts.clear();
    if (!this.#contexts.has(host)) this.#contexts.set(host, this.#newContext(host));
    return this.#contexts.get(host)!;
  }

  #newContext(host: string): SecureContext {
    const { publicKey, privateKey } = this.#ofServers;
    const names = (host === 'localhost' ? [host, '127.0.0.1', '::1'] : [host]).map(
      (one) => new x509.GeneralName(isIP(one) ? { iPAddress: one } : { dNSName: one }),
    );
    const cert = this.#issue('server', publicKey, [
      extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth])),
      extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(names)),
    ]);
    return createSecureContext({ cert, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) });
  }

  #issue(subject: string, key: KeyObject, extensions: readonly x509.Extension[]): string {
    const signature = new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 });
    const keyIdentifier = new x509.KeyIdentifier(identifierOf(this.#own.publicKey));
    const tbsCertificate = new x509.TBSCertificate({
      version: x509.Version.v3,
      // The first byte keeps the number positive.
      serialNumber: bytesOf([1, ...randomBytes(15)]),
      signature,
      issuer: nameOf(this.#name),
      subject: nameOf(subject),
      validity: new x509.Validity({
        notBefore: new Date(Date.now() - VALID_MS),
        notAfter: new Date(Date.now() + VALID_MS),
      }),
      subjectPublicKeyInfo: AsnConvert.parse(derOf(key), x509.SubjectPublicKeyInfo),
      extensions: new x509.Extensions([
        ...extensions,
        // Python verifies strictly from 3.13 on, and then needs these two.
        extension(x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(identifierOf(key))),
        extension(x509.id_ce_authorityKeyIdentifier, new x509.AuthorityKeyIdentifier({ keyIdentifier })),
      ]),
    });
    const signatureValue = bytesOf(
      sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), this.#own.privateKey),
    );
    const certificate = new x509.Certificate({ tbsCertificate, signatureAlgorithm: signature, signatureValue });
    return new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString();
  }
}
