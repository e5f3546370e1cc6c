/** A request that is not carried out. The client gets the status and the message. */
export class Refusal extends Error {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;

  constructor(status: number, message: string, headers: Readonly<Record<string, string>> = {}) {
    super(message);
    this.status = status;
    this.headers = headers;
  }
}

export const unwritableLog = (): Refusal =>
  new Refusal(507, 'the audit log cannot be written; check the space and permissions of the results folder');
