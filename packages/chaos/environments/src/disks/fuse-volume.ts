import { rename, rm, stat, truncate } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { CorruptedFile, Corruption, Crash, DiskActivity, DiskRules, FileLoss } from '@qflow/core';
import { type ProgramFailed, runProgram } from '@qflow/host';
import { serialQueue } from '@qflow/host/child';
import { emptyDirectory, usedBytesIn } from '../deployment/directory-volume.ts';
import type { Program } from '../deployment/network.ts';
import type { Volume } from '../deployment/volume.ts';
import { corrupt } from './corruption.ts';
import { type Mount, type MountOptions, startMount } from './mount.ts';

const COPIES_WITHIN_MS = 600_000;
const idle: DiskActivity = { changes: 0, syncs: 0, hits: {}, steps: [], rules: {} };
const remove = (path: string): Promise<void> => rm(path, { recursive: true, force: true });

/** Damage that can be taken back if the node refuses to start, so that the rest of its data can still be checked. */
interface Repair {
  readonly damage: 'zeros' | 'corruption';
  run(): Promise<unknown>;
}

/** A FUSE mount while the power is on, and a plain directory while it is off. A crash of the node leaves the power on. */
export class FuseVolume implements Volume {
  readonly path: string;
  /** Called when the file server ends unasked, and takes the data along. */
  onBroken: (reason: string) => void = () => undefined;
  readonly #options: MountOptions;
  #mount: Mount | undefined;
  #rules: DiskRules = {};
  #repair: Repair | undefined;
  /** When the installation became durable; undefined before that. */
  #settledMs: number | undefined;
  #isSealed = false;
  #hasCrashState = false;
  /** An abort may restart the node while its power is still being cut. */
  readonly #inTurn = serialQueue();

  constructor(options: MountOptions) {
    this.path = resolve(options.directory);
    this.#options = { ...options, directory: this.path };
  }

  get rules(): DiskRules {
    return this.#rules;
  }

  get server(): Mount['server'] | undefined {
    return this.#mount?.server;
  }

  powerOn(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#isSealed) throw new Error('the run is over');
      if (this.#mount !== undefined) return this.#mount.call('set', {});
      const mount = await startMount(this.#options);
      this.#mount = mount;
      void mount.ended.then((reason) => this.#mount === mount && !this.#hasCrashState && this.onBroken(reason));
      await mount.call('set', this.#rules);
    });
  }

  wrap(program: Program, workingDirectory?: string): Program {
    if (this.#mount === undefined) throw new Error(`${this.path} has no power`);
    return this.#mount.wrap(program, workingDirectory);
  }

  reach(path: string): string {
    return this.#mount === undefined ? path : `/proc/${this.#mount.server.pid}/root${resolve(path)}`;
  }

  async settle(): Promise<void> {
    await this.#mount?.call('ready', { syncs: true });
    this.#settledMs = Date.now();
  }

  /** The node has accepted its data. */
  async started(): Promise<void> {
    this.#repair = undefined;
    await (this.#settledMs === undefined ? this.settle() : this.#mount?.call('ready', { syncs: false }));
  }

  async set(rules: DiskRules): Promise<void> {
    this.#rules = { ...this.#rules, ...rules };
    await this.#inTurn(async () => this.#mount?.call('set', rules));
  }

  activity(): Promise<DiskActivity> {
    return this.#inTurn(async () => this.#mount?.call('activity') ?? idle);
  }

  /** @param kill sends SIGKILL to all programs on the disk, which must never see the end of the server */
  powerOff(crash: Crash, kill: () => Promise<unknown>): Promise<readonly FileLoss[]> {
    return this.#inTurn(async () => {
      await this.#mount?.call('freeze');
      await kill();
      const losses = await this.#saveCrashState(crash);
      await this.#unmount();
      this.#rules = { ...this.#rules, error: null, freeze: null };
      const padded = losses.filter(({ zeros }) => zeros > 0);
      if (padded.length > 0) this.#repair = { damage: 'zeros', run: () => this.#cutZeros(padded) };
      return losses;
    });
  }

  corrupt(corruption: Corruption): Promise<readonly CorruptedFile[]> {
    return this.#inTurn(async () => {
      if (this.#mount !== undefined) throw new Error(`${this.path} is mounted; cut its power first`);
      await remove(this.#backup);
      // Unlike fs.cp, it keeps owners, holes and hard links.
      await runProgram(['cp', '-a', this.path, this.#backup], { withinMs: COPIES_WITHIN_MS }).catch(
        ({ errors, message }: ProgramFailed) => {
          throw new Error(`${this.path} could not be copied: ${errors.split('\n')[0] || message}`);
        },
      );
      this.#repair = { damage: 'corruption', run: () => this.#replaceBy(this.#backup) };
      return corrupt(this.path, corruption, this.#settledMs ?? 0);
    });
  }

  /** After a failed start: drops its writes, and takes the latest damage back. Undefined where there is none. */
  repair(): Promise<Repair['damage'] | undefined> {
    return this.#inTurn(async () => {
      const repair = this.#repair;
      if (repair === undefined) return undefined;
      this.#repair = undefined;
      await this.#unmount();
      await repair.run();
      return repair.damage;
    });
  }

  wipe(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#unmount();
      await emptyDirectory(this.path);
      [this.#repair, this.#settledMs] = [undefined, undefined];
    });
  }

  usedBytes(): Promise<number> {
    return usedBytesIn(this.reach(this.path));
  }

  /** Saves the data as evidence, before the server is killed with the rest of the cluster. */
  seal(): Promise<unknown> {
    this.#isSealed = true;
    const saving = this.#inTurn(() => this.#saveCrashState({ keep: 'all', filesystem: 'xfs', seed: 0 }));
    // `onBroken` has reported the failure.
    return saving.catch(() => undefined);
  }

  close(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#unmount();
      await Promise.all([remove(this.#backup), remove(this.#crashState)]);
    });
  }

  get #backup(): string {
    return `${this.path}.backup`;
  }

  get #crashState(): string {
    return `${this.path}.crashed`;
  }

  async #saveCrashState(crash: Crash): Promise<readonly FileLoss[]> {
    if (this.#mount === undefined || this.#hasCrashState) return [];
    await remove(this.#crashState);
    const losses = await this.#mount.call('crash', crash, this.#crashState);
    this.#hasCrashState = true;
    return losses;
  }

  async #unmount(): Promise<void> {
    const mount = this.#mount;
    this.#mount = undefined;
    await mount?.kill();
    if (this.#hasCrashState) await this.#replaceBy(this.#crashState);
    this.#hasCrashState = false;
  }

  async #replaceBy(directory: string): Promise<void> {
    await remove(this.path);
    await rename(directory, this.path);
  }

  async #cutZeros(padded: readonly FileLoss[]): Promise<void> {
    // All sizes first, since hard links name one file twice.
    const sizes = await Promise.all(padded.map(({ file }) => stat(join(this.path, file))));
    await Promise.all(padded.map(({ file, zeros }, at) => truncate(join(this.path, file), sizes[at]!.size - zeros)));
  }
}
