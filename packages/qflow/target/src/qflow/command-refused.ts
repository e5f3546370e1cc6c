/** A node that did not do what an experiment told it to. */
export class CommandRefused extends Error {
  override readonly name = 'CommandRefused';

  constructor(command: string, endpoint: string, status: number, body: string) {
    super(`The node at ${endpoint} refused "${command}" with status ${status}: ${body.slice(0, 300)}`);
  }
}
