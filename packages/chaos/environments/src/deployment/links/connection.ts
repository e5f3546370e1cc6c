import type { Socket } from 'node:net';
import type { CallLog, LinkTap, Wire } from '@qflow/protocols';
import { type Decoder, decode, Session } from '@qflow/protocols';
import type { Direction } from './direction.ts';
import { Flow } from './flow.ts';

/** The two directions of a link: `forward` is what the dialling side says, `backward` what it hears. */
export interface Directions {
  readonly forward: Direction;
  readonly backward: Direction;
}

/** What stands for a connection in all that is decided once for each, and how one side hears that the other has broken it. */
export interface Joining {
  readonly connection: object;
  readonly broken: 'reset' | 'end';
  /** Present where the listener is a dependency of the dialler. */
  readonly log?: CallLog | undefined;
  readonly tap?: LinkTap | undefined;
  readonly address?: Wire['address'];
}

/** Lets two sockets talk over a link, until both have ended or one has broken. */
export function join(
  dialler: Socket,
  listener: Socket,
  { forward, backward }: Directions,
  { connection, broken, log, tap, address }: Joining,
): void {
  const breakOff = (): void => {
    session?.endAll('broken');
    there.close();
    back.close();
    dialler.resetAndDestroy();
    listener.resetAndDestroy();
  };
  const endOff = (): void => {
    session?.endAll('broken');
    there.close();
    back.close();
    dialler.destroySoon();
    listener.destroySoon();
  };
  const wire: Wire = {
    address,
    toDependency: (bytes) => there.send(bytes),
    toCaller: (bytes) => void (dialler.writable && dialler.write(bytes)),
    end: endOff,
    reset: breakOff,
    resume: () => back.reconsider(),
  };
  const tapped = tap?.(wire);
  // Before the flows listen: bytes that the tap has kept go ahead of the caller's end.
  if (tapped) for (const event of ['end', 'close']) dialler.once(event, () => tapped.close());
  const holdsEnd = (isOrderly: boolean): boolean => tapped?.holdsEnd(isOrderly) ?? false;
  const findRule = (kind: string) =>
    forward.rules.find(({ rule, active }) => rule.kind === kind && active.hits(connection));
  const session = log && new Session(wire, log, findRule, tapped);
  const decoder: Decoder = session ? decode(session) : { fromCaller: wire.toDependency, fromDependency: wire.toCaller };
  const ends = { connection, broken, breakOff, endOff };
  const there: Flow = new Flow(
    { ...ends, from: dialler, to: listener, deliver: (bytes) => listener.write(bytes) },
    forward,
  );
  const back: Flow = new Flow(
    { ...ends, from: listener, to: dialler, deliver: decoder.fromDependency, holdsEnd },
    backward,
  );
  dialler.on('data', decoder.fromCaller);
  listener.on('data', (bytes: Buffer) => back.send(bytes));
  if (session) {
    for (const event of ['end', 'error']) dialler.once(event, () => session.endAll('abandoned'));
    for (const event of ['finish', 'close']) dialler.once(event, () => session.endAll('broken'));
  }

  for (const [side, saying, hearing] of [
    [dialler, there, back],
    [listener, back, there],
  ] as const) {
    side.once('close', () => {
      // Nobody is there to hear any more.
      hearing.close();
      if (side.readableEnded && side.writableFinished) {
        return;
      }
      // A side that breaks breaks the other one, once what it had said has arrived.
      saying.reset();
    });
  }
  dialler.once('close', () => closeWhenBoth());
  listener.once('close', () => closeWhenBoth());

  function closeWhenBoth(): void {
    if (dialler.destroyed && listener.destroyed) {
      there.close();
      back.close();
    }
  }
}
