import type { CommandSpecification, PrepareRequest, Service } from '@qflow/core';
import type { ServerSettings } from '../database/settings.ts';
import type { NodePlace } from '../system/place.ts';
import type { NeededProgram } from '../system/program.ts';
import type { Ping } from './ping.ts';

export type Command = Pick<CommandSpecification, 'executable' | 'arguments' | 'environment' | 'directory'>;

/** A Docker image that has the server of a preset in its PATH. */
export interface ServerImage {
  readonly name: string;
  /** The name of that program. */
  readonly server: string;
  /** Such as linux/amd64. Default: that of the engine. */
  readonly platform?: string | undefined;
}

/** In a container, a server has to listen on all addresses. The engine publishes its port on loopback alone. */
export const listeningHostOf = (image?: ServerImage): string => (image === undefined ? '127.0.0.1' : '0.0.0.0');

/** A server that one word starts. It listens on 127.0.0.1, and keeps every acknowledged write by default. */
export interface Preset {
  /** The installed server, or its bare name where none is found. */
  program(): NeededProgram;
  /** Present where it can run in Docker: its usual image, and the names that its program may have in an image. */
  readonly inDocker?: {
    readonly image: string;
    readonly servers: readonly string[];
    /** The file in its data by which a running server proves to be the run's own. */
    readonly lockFile?: string;
  };
  /** Settings that would move its address or data, or leave something behind. */
  readonly fixedSettings: RegExp;
  readonly stopSignal: NonNullable<CommandSpecification['stopSignal']>;
  readonly protocol?: Service['protocol'];
  /** Its default start timeout, where the usual one is too short on a busy machine. */
  readonly startsWithinMs?: number;
  readonly ping: Ping;
  url(port: number): string;
  /** The origin at which a mail server serves `/mails` over HTTP. */
  inboxUrl?(place: NodePlace): string;
  /** Whether its folder holds all data after a graceful stop, and serves at another port. Default: no. */
  isCopyable?(settings: ServerSettings): boolean;
  /** Defaults that make readings of its data quicker. Other experiments go without, since a log changes how a server fails. */
  settingsForReader?(image?: ServerImage): ServerSettings;
  /** For a project's own tests, whose cases never kill a store. */
  readonly settingsWithoutCrashes?: ServerSettings;
  /** Fills an empty data directory. */
  initialize?(
    place: NodePlace,
    run: NonNullable<PrepareRequest['run']>,
    settings: ServerSettings,
    image?: ServerImage,
  ): Promise<void>;
  /** With an image, the command is one for its container. */
  command(place: NodePlace, settings: ServerSettings, image?: ServerImage): Command;
}
