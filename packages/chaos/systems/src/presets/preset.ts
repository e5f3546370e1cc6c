import type { CommandSpecification, PrepareRequest } from '@qflow/core';
import type { NeededProgram } from '../system/program.ts';
import type { Ping } from './ping.ts';

export type Command = Pick<CommandSpecification, 'executable' | 'arguments' | 'environment' | 'directory'>;

/** A server that one word starts. It listens on 127.0.0.1, and keeps every acknowledged write by default. */
export interface Preset {
  /** The installed server, or its bare name where none is found. */
  program(): NeededProgram;
  /** Settings that would move its address or data, or leave something behind. */
  readonly fixedSettings: RegExp;
  readonly stopSignal: NonNullable<CommandSpecification['stopSignal']>;
  readonly ping: Ping;
  url(port: number): string;
  /** Fills an empty data directory. */
  initialize?(data: string, run: NonNullable<PrepareRequest['run']>): Promise<void>;
  command(data: string, port: number, settings: Readonly<Record<string, string | number | boolean>>): Command;
}
