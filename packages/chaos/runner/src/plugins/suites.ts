import { agreement, causalOrder, deliveredToAll } from '@qflow/checkers';
import type { Plugin } from '@qflow/core';
import { experimentCatalogue, withoutAdditions } from '@qflow/plugin';
import * as suites from '@qflow/suites';
import * as z from 'zod';

const none = z.strictObject({});
const share = z.number().min(0).max(1);
const positive = z.number().positive();
const allowed = z.record(z.string(), z.number().min(0));
/** A run replaces it with the tolerance of its target. */
const tolerance = z.int().min(0).default(0);

/** The five built-in suites, and those of their checks that fit any system. */
export const suitesPlugin: Plugin = {
  name: 'suites',
  experiments: experimentCatalogue.map(withoutAdditions),
  faults: { 'slow-requests': { make: suites.slowRequests, schema: suites.slowRequestsSchema } },
  checks: {
    available: { make: suites.availableFor, schema: z.strictObject({ share, phase: z.string().default('harm') }) },
    'degrades-at-most': {
      make: suites.degradesAtMost,
      schema: z.strictObject({ factor: positive, baselineAtLeastMs: positive }),
    },
    'serves-within-tolerance': {
      make: suites.servesWithinTolerance,
      schema: z.strictObject({ tolerance, withinMs: positive }),
    },
    'refuses-without-quorum': { make: suites.refusesWithoutQuorum, schema: z.strictObject({ tolerance }) },
    'serves-those-connected': {
      make: suites.servesThoseConnected,
      schema: z.strictObject({ share, under: z.string().optional() }),
    },
    'no-leak': { make: suites.noLeak, schema: z.strictObject({ allowed: allowed.optional() }) },
    'no-trend': { make: suites.noTrend, schema: z.strictObject({ allowed }) },
    'nodes-survive': { make: suites.nodesSurvive, schema: none },
    'nothing-piles-up': { make: suites.nothingPilesUp, schema: none },
    agreement: { make: agreement, schema: none },
    'accuses-no-honest-node': { make: suites.accusesNoHonestNode, schema: none },
    'both-halves-signed': { make: suites.bothHalvesSigned, schema: none },
    'excludes-accused': { make: suites.excludesAccused, schema: z.strictObject({ withinMs: positive }) },
    'finalizes-only-with-quorum': { make: suites.finalizesOnlyWithQuorum, schema: z.strictObject({ tolerance }) },
    'all-or-nothing': { make: suites.allOrNothing, schema: none },
    'documents-merged': { make: suites.documentsMerged, schema: none },
    'replaced-for-good': { make: () => suites.replacedForGood(), schema: none },
    'titles-agree': { make: suites.titlesAgree, schema: none },
    'blocks-true': { make: suites.blocksTrue, schema: none },
    'delivered-in-time': { make: suites.deliveredInTime, schema: z.strictObject({ withinMs: positive, share }) },
    'delivered-to-all': { make: () => suites.asRead(deliveredToAll()), schema: none },
    'fifo-order': { make: () => suites.asRead(suites.fifoOrder()), schema: none },
    'causal-order': { make: () => suites.asRead(causalOrder()), schema: none },
    'clocks-follow-causes': { make: suites.clocksFollowCauses, schema: none },
    'spent-once': { make: suites.spentOnce, schema: none },
  },
};
