import {
  type Control,
  controls,
  type ExecutionStatus,
  executionIdPattern,
  executionStatuses,
  type FlowsView,
} from '@qflow/engine';
import { type Context, Hono } from 'hono';
import * as z from 'zod';
import type { StepMessages } from '../trace/step-messages.ts';
import { ApiError, checked } from './api-error.ts';
import { jsonBody } from './json-body.ts';
import type { OrderedRequests } from './ordered-requests.ts';
import { identityFields, identityQuery } from './request-identity.ts';

const listQuery = z.strictObject({
  flow: z.string().optional(),
  status: z.enum(executionStatuses).optional(),
});
/** `local`: as of this node's last final block, without proof; the answer says of which height. */
const readQuery = z.strictObject({ ...identityQuery.shape, consistency: z.enum(['ordered', 'local']).optional() });
const controlBody = z.strictObject(identityFields);

/** The runs of flows: an ordered read with its proof, the local view that people watch, and pause, resume, abort. */
export function executions(
  { bodyBytes, carryOut }: OrderedRequests,
  view: FlowsView,
  stepMessages: Pick<StepMessages, 'of'>,
): Hono {
  const routes = new Hono();

  const reportOf = (id: string) => {
    const report = view.execution(id);
    if (report === null) {
      throw new ApiError(404, 'not-found', `this node knows no execution "${id}"`);
    }
    return report;
  };

  routes.get('/', (context) => {
    const { flow, status } = checked(listQuery, context.req.query());
    return context.json(view.executions(selection(flow, status)));
  });

  routes.get('/:id', async (context) => {
    const { consistency = 'ordered', ...identity } = checked(readQuery, context.req.query());
    const execution = identifierIn(context);
    if (consistency === 'ordered') {
      return carryOut(context, identity, { kind: 'read-execution', execution });
    }
    const { height, execution: state, checkpoints } = reportOf(execution);
    const { log, linesDropped, definition, ...rest } = state;
    const json = JSON.stringify({ height, execution: { ...rest, definition: hex(definition) }, checkpoints });
    return context.body(json, 200, { 'content-type': 'application/json' });
  });

  routes.get('/:id/logs', (context) => {
    const { height, execution } = reportOf(context.req.param('id'));
    const { id, status, log, linesDropped } = execution;
    return context.json({ height, execution: id, status, linesDropped, lines: log, messages: stepMessages.of(id) });
  });

  for (const control of controls) {
    routes.post(`/:id/${control satisfies Control}`, async (context) => {
      const identity = checked(controlBody, await jsonBody(context, bodyBytes));
      return carryOut(context, identity, { kind: 'control-execution', execution: identifierIn(context), control });
    });
  }
  return routes;
}

function selection(flow: string | undefined, status: ExecutionStatus | undefined) {
  return { ...(flow !== undefined && { flow }), ...(status !== undefined && { status }) };
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** What is no identifier names no execution. @throws ApiError */
function identifierIn(context: Context): string {
  const id = context.req.param('id')!;
  if (!executionIdPattern.test(id)) {
    throw new ApiError(404, 'not-found', `there is no execution "${id}": its name is 32 characters of [0-9a-f]`);
  }
  return id;
}
