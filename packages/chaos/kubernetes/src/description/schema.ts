import { checkRequests, requestsSchema } from '@qflow/systems';
import * as z from 'zod';
import { parseSelector } from '../environment/selector.ts';

export const NAME = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
export const IMAGE = /^\w[\w./:@-]{0,400}$/;

const noContext = 'must name a context of your kubeconfig; the current one is never assumed';
const noEntry = 'must be a Service and its port, such as web:3000';

const clusterSchema = z
  .strictObject({
    context: z.string(noContext).min(1, noContext).describe('The context of kubectl.'),
    namespace: z
      .string()
      .regex(NAME, 'must be the name of a namespace')
      .optional()
      .describe('Attach to this namespace. It needs the label qflow-chaos/allowed=true.'),
    selector: z
      .string()
      .max(2_000)
      .optional()
      .describe('Selects Deployments and StatefulSets by the labels of their pods.'),
    manifests: z
      .string()
      .min(1)
      .optional()
      .describe("Deploy this file, directory or kustomization into a namespace of the run's own."),
    sidecarImage: z.string().regex(IMAGE, 'must name an image').optional().describe('The same as --sidecar-image.'),
    allow: z
      .array(z.enum(['keep-down']))
      .optional()
      .describe('Faults that do not expire by themselves.'),
  })
  .superRefine(({ namespace, selector, manifests }, context) => {
    const refuse = (message: string, ...path: string[]) => context.addIssue({ code: 'custom', message, path });
    if ((namespace === undefined) === (manifests === undefined)) {
      return refuse('needs either "namespace" and "selector" to attach, or "manifests" to deploy');
    }
    try {
      if ((selector ?? namespace) !== undefined) parseSelector(selector ?? '');
    } catch (error) {
      refuse((error as Error).message, 'selector');
    }
  });

export const descriptionSchema = z
  .strictObject({
    kubernetes: clusterSchema,
    entry: z
      .string(noEntry)
      .regex(/^[a-z0-9-]+:[a-z0-9-]+$/, noEntry)
      .describe('The Service that gets the requests, and its port.'),
    ...requestsSchema.shape,
  })
  .superRefine(checkRequests);

export type Description = z.output<typeof descriptionSchema>;
