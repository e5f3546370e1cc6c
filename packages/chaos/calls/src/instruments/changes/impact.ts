import { extname, relative } from 'node:path';
import type { CoverageLine } from '@qflow/adapters';
import type { LeftOut } from '@qflow/core';
import type { ChangedSource, Changes } from './changes.ts';
import type { ComparedFunction } from './compare.ts';
import { functionsAt } from './outline.ts';

/**
 * `start`: before the first request. `other`: outside any request. `request`: one that has succeeded. `nearby` selects its endpoint
 * too, but is no proof that cases will reach a function, since a test may have called it.
 */
export type Occasion =
  { readonly kind: 'start' | 'other' } | { readonly kind: 'request' | 'refusal' | 'nearby'; readonly endpoint: string };

const isPython = (file: string): boolean => extname(file) === '.py';

function addTo<Key>(sets: Map<Key, Set<string>>, key: Key, endpoint: string): void {
  sets.set(key, (sets.get(key) ?? new Set<string>()).add(endpoint));
}

/** The endpoints that a change may affect, by the functions that have run so far. The selection only grows. */
export class Impact {
  /** Changed code that has selected no endpoint by running. */
  readonly unreached: LeftOut[] = [];
  whyAll: string | undefined;
  readonly #changes: Changes;
  readonly #selected = new Set<string>();
  readonly #loaded = new Set<string>();
  readonly #services = new Set<string>();
  readonly #endpointsByFile = new Map<ChangedSource, Set<string>>();
  readonly #refusersOf = new Map<ComparedFunction, Set<string>>();
  readonly #ran = { start: new Set<ComparedFunction>(), request: new Set<ComparedFunction>() };

  constructor(changes: Changes) {
    this.#changes = changes;
    this.whyAll = changes.whyAll;
  }

  has(endpoint: string): boolean {
    return this.whyAll !== undefined || this.runsChange(endpoint);
  }

  /** Whether a change has selected this very endpoint, and not only all of them. */
  runsChange(endpoint: string): boolean {
    return this.#selected.has(endpoint);
  }

  add(lines: readonly CoverageLine[], occasion: Occasion): void {
    for (const line of lines) {
      if ('isBlind' in line) this.whyAll ??= `a process of ${line.service} cannot tell which functions run`;
      else if ('loaded' in line) this.#onLoad(line.loaded, line.service);
      else this.#onCall(line.file, line.line, occasion);
    }
  }

  /** Decides on the changes that no request has run. @param services of the application @param writes the endpoints with a path */
  conclude(services: readonly string[], writes: readonly string[]): void {
    const { sources, templates, root, isGenerated } = this.#changes;
    const silent = services.find((name) => !this.#services.has(name));
    if (silent) this.whyAll ??= `${silent} shows no code of this repository on Node.js, or on Python from 3.10 on`;
    // The refusals of several endpoints show a handler of errors, which a fault at any other endpoint may reach too.
    for (const [one, [endpoint, other]] of this.#refusersOf)
      if (other === undefined && writes.includes(endpoint!)) this.#ran.request.add(one);
    const generated = [...this.#loaded].filter(isGenerated);
    for (const [file, source] of sources) {
      if (source.isTest && !this.#endpointsByFile.has(source)) continue;
      if (this.#loaded.has(file)) {
        this.#selectByFile(source);
        continue;
      }
      const copy = generated.find((one) => isPython(one) === isPython(file));
      if (copy)
        this.whyAll ??= `${source.path} may run as a copy, or as a build without source maps, like ${relative(root, copy)}`;
      this.unreached.push({ what: `the change to ${source.path}`, why: 'no process loads that file' });
    }
    for (const path of templates)
      this.unreached.push({ what: `the change to ${path}`, why: 'a template selects no endpoint' });
  }

  #onLoad(file: string, service: string): void {
    this.#loaded.add(file);
    this.#services.add(service);
    const source = this.#changes.sources.get(file);
    if (source && !source.isTest) this.#selectByStatements(source);
  }

  #onCall(file: string, line: number, occasion: Occasion): void {
    const source = this.#changes.sources.get(file);
    if (source === undefined || (source.isTest && occasion.kind !== 'request')) return;
    this.#loaded.add(file);
    const called = functionsAt(source.functions, line);
    if (occasion.kind === 'start' || occasion.kind === 'request')
      for (const one of called) this.#ran[occasion.kind].add(one);
    if (!('endpoint' in occasion)) return;
    if (called.some(({ change }) => change)) this.#selected.add(occasion.endpoint);
    if (occasion.kind === 'refusal') for (const one of called) addTo(this.#refusersOf, one, occasion.endpoint);
    if (occasion.kind === 'request') addTo(this.#endpointsByFile, source, occasion.endpoint);
  }

  /** Any code may read a constant or a model, without a call into its file. */
  #selectByStatements({ path, hasChangedOutsideFunctions }: ChangedSource): void {
    if (hasChangedOutsideFunctions) this.whyAll ??= `${path} has changed outside its functions`;
  }

  #selectByFile(source: ChangedSource): void {
    this.#selectByStatements(source);
    const endpoints = this.#endpointsByFile.get(source);
    for (const one of source.functions) {
      if (one.change === undefined || one.change === 'inside' || this.#ran.request.has(one)) continue;
      const name = `${one.name} (${source.path}:${one.lines[0]})`;
      if (this.#ran.start.has(one)) this.whyAll ??= `${name} has changed, and runs before the first request`;
      // It may have been a hook of any request.
      if (one.change === 'decorators' && !source.isTest)
        this.whyAll ??= `${name} has other decorators, and no request runs it`;
      if (endpoints === undefined) this.whyAll ??= `no successful request runs the file of ${name}, but a fault may`;
      for (const endpoint of endpoints ?? []) this.#selected.add(endpoint);
      if (!source.isTest)
        this.unreached.push({
          what: `the change to ${name}`,
          why: 'no successful request runs it, so it selects by its file',
        });
    }
  }
}
