import { isIPv6 } from 'node:net';
import { narrowestFirst, normalHost, type Rule, type Stub } from '@qflow/outside';
import * as z from 'zod';
import { either } from './schema-parts.ts';

const MOST_HOSTS = 64;
const MOST_STUBS = 256;
const ANY: Stub = { method: '*', path: '*', status: 200, headers: {} };
const ofHost = /^((?:\*\.)?[\w-]{1,63}(?:\.[\w-]{1,63}){0,15}\.?|\[[\da-f:]+\])(?::([1-9]\d{0,4}))?$/i;
const ofCall = /^([A-Z]{3,16}|\*) (\/[^\s?#*]*(?:\*[^\s?#*]*){0,2})$/;

const wantedStatus = 'must be a status from 200 to 599';
const wantedHeaders = 'must be headers, as in { location: /v1/labels/1 }';
const answer = z.strictObject(
  {
    status: z.int(wantedStatus).min(200, wantedStatus).max(599, wantedStatus).default(200),
    headers: z
      .record(
        z.string().regex(/^(?!content-length$|transfer-encoding$)[\w-]+$/i),
        z.coerce.string().regex(/^[ -~]*$/, 'must be one line of ASCII'),
        wantedHeaders,
      )
      .default({}),
    body: z.unknown().optional(),
  },
  "must be an answer, as in { status: 201, body: { id: '{id}' } }",
);

const stubs = z
  .record(z.string(), answer, "must be calls with their answers, as in { 'POST /v1/labels': { status: 201 } }")
  .refine((all) => Object.keys(all).length <= MOST_STUBS, `must be at most ${MOST_STUBS} calls`)
  .transform((all, context) =>
    Object.entries(all).map(([call, written]): Stub => {
      const [, method = '', path = ''] = ofCall.exec(call) ?? [];
      const message = 'must be a method and a path without a query, as in "POST /v1/labels/{id}/void"';
      if (method === '') context.addIssue({ code: 'custom', path: [call], message });
      return { method, path, ...written };
    }),
  );

type Treatment = Omit<Rule, 'key' | 'host'>;

const wanted = 'must be stub, record, refuse, { stub: { CALL: ANSWER } } or { service: NAME }';
const words = { stub: { stubs: [ANY] }, record: { records: true }, refuse: { refuses: true } };
const treatment = either(
  (said) => typeof said === 'string',
  z.enum(['stub', 'record', 'refuse'], wanted).transform((word): Treatment => words[word]),
  z
    .strictObject(
      {
        stub: stubs.optional(),
        /** The calls without a stub. */
        record: z.boolean('must be true or false').optional(),
        service: z.string('must be the name of a service').optional(),
      },
      wanted,
    )
    .refine(({ stub, record, service }) => (service === undefined) === Boolean(stub || record), wanted)
    .transform(({ stub, record, service }): Treatment => ({ stubs: stub, records: record, service })),
);

/** The hosts that the application may call beside its services. */
export const outsideSchema = z
  .record(z.string(), treatment, 'must be hosts, as in { api.stripe.com: stub }, or {} to refuse all')
  .refine((all) => Object.keys(all).length <= MOST_HOSTS, `must be at most ${MOST_HOSTS} hosts`)
  .transform((all, context) => {
    const rules: Rule[] = [];
    for (const [key, written] of Object.entries(all)) {
      const [, host = '', port] = ofHost.exec(key) ?? [];
      const rule = { key, host: normalHost(host), port: port === undefined ? undefined : Number(port), ...written };
      const message = mistakeIn(rule, rules);
      if (message !== undefined) context.addIssue({ code: 'custom', path: [key], message });
      rules.push(rule);
    }
    return narrowestFirst(rules);
  });

function mistakeIn({ host, port }: Rule, earlier: readonly Rule[]): string | undefined {
  if (host === '' || (port ?? 0) > 65_535 || (host.includes(':') && !isIPv6(host)))
    return "must be a host without a scheme or a path, such as api.stripe.com, '*.amazonaws.com' or localhost:4010";
  const same = earlier.find((one) => one.host === host && one.port === port);
  return same && `is the same address as ${same.key}; remove one`;
}
