import { createReadStream, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { $RefParser, type FileInfo, JSONParserErrorGroup } from '@apidevtools/json-schema-ref-parser';
import { type Fields, fieldsOf, parsed, textOf } from '../parse.ts';

/** Of all parts of a document together. */
const most = { bytes: 32_000_000, files: 2_000, redirects: 5, ms: 60_000 };

export interface Loaded {
  /** With objects in place of its references, so it may have cycles. */
  readonly document: Fields;
  /** Why references were left empty. */
  readonly problems: readonly string[];
}

/** @throws Error whose message says what is wrong with the source */
export async function load(source: string, project: string): Promise<Loaded> {
  const root = /^https?:\/\//i.test(source) ? new URL(source) : pathToFileURL(resolve(project, source));
  if (root.username + root.password !== '')
    throw new Error('has credentials; download the document, and name the file');
  const reader = new Reader(root, project);
  const { text, url } = await reader.read(root);
  if (/^\s*</.test(text)) throw new Error('is a web page; name the document that it shows, such as /openapi.json');
  const document = fieldsOf(parsed(text));
  const version = document.openapi ?? document.swagger;
  if (typeof version === 'object' || !/^[23](\.|$)/.test(String(version)))
    throw new Error('is no OpenAPI document: it needs "openapi: 3.x" or "swagger: 2.0"');

  // The library's own resolvers would read any file and any host.
  const problems = new Set<string>();
  const ownErrors = new Set<unknown>();
  async function read(file: FileInfo): Promise<string> {
    try {
      return (await reader.read(new URL(file.url, url))).text;
    } catch (thrown) {
      // The library drops the reason.
      problems.add(`${basename(file.url)}: ${(thrown as Error).message}`);
      ownErrors.add(thrown);
      throw thrown;
    }
  }
  const parse = ({ data }: FileInfo) => parsed(String(data));
  try {
    await new $RefParser().dereference(url.href, document, {
      resolve: { file: false, http: false, own: { order: 1, canRead: true, read } },
      parse: { json: false, yaml: false, text: false, binary: false, own: { order: 1, canParse: true, parse } },
      continueOnError: true,
      timeoutMs: most.ms,
    });
  } catch (thrown) {
    if (thrown instanceof RangeError) throw new Error('is nested too deeply');
    if (!(thrown instanceof JSONParserErrorGroup)) throw thrown;
    for (const { code, message, cause } of thrown.errors) {
      if (code !== 'ERESOLVER') problems.add(message);
      // Any other error of this kind is the library's own refusal, after which it resolves nothing in that part.
      else if (!ownErrors.has(cause))
        throw new Error('refers to a local file; download the document, and name the file');
    }
  }
  return { document, problems: [...problems] };
}

/** Reads the parts of one document: from its own origin, or else from its folder and the project. */
class Reader {
  readonly #root: URL;
  readonly #project: string;
  readonly #deadline = new AbortController();
  #bytes = 0;
  #files = 0;

  constructor(root: URL, project: string) {
    this.#root = root;
    this.#project = project;
    setTimeout(() => this.#deadline.abort(new Error('takes more than a minute to download')), most.ms).unref();
  }

  async read(url: URL, redirects = 0): Promise<{ readonly text: string; readonly url: URL }> {
    if (++this.#files > most.files) throw new Error(`has more than ${most.files} parts`);
    if (url.protocol !== this.#root.protocol || url.host !== this.#root.host)
      throw new Error(`leads to ${url.protocol}//${url.host}${url.pathname}, and no other host is followed`);
    if (url.protocol === 'file:') return { url, text: await this.#text(createReadStream(this.#pathOf(url)), url) };

    const response = await fetch(url, { redirect: 'manual', signal: this.#deadline.signal });
    if (response.ok && response.body !== null) return { url, text: await this.#text(response.body, url) };
    await response.body?.cancel();
    const location = response.headers.get('location');
    if (location !== null && redirects < most.redirects) return this.read(new URL(location, url), redirects + 1);
    throw new Error(`responds with ${response.status}; check the address, or download the document and name the file`);
  }

  #pathOf(url: URL): string {
    if (url === this.#root) return fileURLToPath(url);
    const path = realpathSync(url);
    const folders = [this.#project, dirname(fileURLToPath(this.#root))];
    if (folders.some((folder) => path.startsWith(join(realpathSync(folder), sep)))) return path;
    throw new Error(`leads to ${path}, outside the project and the document's folder`);
  }

  async #text(stream: AsyncIterable<Uint8Array>, url: URL): Promise<string> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of stream) {
      this.#bytes += chunk.length;
      if (this.#bytes > most.bytes) throw new Error(`is larger than ${most.bytes / 1e6} MB`);
      chunks.push(chunk);
    }
    return textOf(Buffer.concat(chunks), basename(url.pathname));
  }
}
