import { onSource } from '../hooks/esm.ts';
import { type Around, type Internal, wrapped } from '../hooks/wrap.ts';
import { isOfCaseOrRequest } from '../pause/gate.ts';
import { copyOf, jsonOf } from './arguments.ts';
import { reported } from './errors.ts';
import { type Outcome, offer, standingFor } from './offer.ts';

/** As tRPC responds over HTTP. Any other code but a server's own error is a refusal. */
const STATUSES: Readonly<Record<string, number>> = {
  UNAUTHORIZED: 401,
  FORBIDDEN: 403,
  NOT_FOUND: 404,
  TIMEOUT: 408,
  CONFLICT: 409,
  TOO_MANY_REQUESTS: 429,
  INTERNAL_SERVER_ERROR: 500,
  NOT_IMPLEMENTED: 501,
  BAD_GATEWAY: 502,
  SERVICE_UNAVAILABLE: 503,
  GATEWAY_TIMEOUT: 504,
};

const outcomeOf = (result: unknown): Outcome => ({ status: 200, body: jsonOf({ result }) });

const outcomeOfError = (error: Internal): Outcome => ({
  status: error?.name === 'TRPCError' ? (STATUSES[error.code] ?? 400) : 500,
  body: jsonOf({ error: error?.code }),
});

const callProcedure: Around = (call, [options]) => {
  if (isOfCaseOrRequest() || !/^(query|mutation)$/.test(options?.type)) return call(options);
  const offered = (input: unknown) =>
    offer({
      ...standingFor(
        { kind: 'procedure', name: options.path },
        jsonOf(input),
        options.type === 'query' ? 'GET' : 'POST',
      ),
      mayWait: true,
      proceed: () => call(options),
      outcomeOf,
      outcomeOfError,
      prepare() {
        const kept = copyOf(input);
        return () => {
          const own = copyOf(kept);
          return call({ ...options, ctx: copyOf(options.ctx, 1), rawInput: own, getRawInput: async () => own }).then(
            outcomeOf,
            (error: Internal) => reported(error?.cause ?? error, outcomeOfError(error)),
          );
        };
      },
    });
  return options.getRawInput ? options.getRawInput().then(offered) : offered(options.rawInput);
};

export function hookTrpc(): void {
  const patch = {
    url: /\/node_modules\/@trpc\/server\/dist\/.*\.[cm]?js$/,
    find: /^function createProcedureCaller\(/m,
    put: 'createProcedureCaller = HOOK(createProcedureCaller); $&',
  };
  onSource(patch, (_, create) => wrapped(create, (make, args) => wrapped(make(...args), callProcedure)));
}
