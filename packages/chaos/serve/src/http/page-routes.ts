import { markup } from '@qflow/report';
import * as z from 'zod';
import { auditLog, overview, pastRuns } from '../page/history.ts';
import { LiveView } from '../page/live.ts';
import { nextRuns, notices, startForm, stateBadge } from '../page/now.ts';
import { shell } from '../page/shell.ts';
import type { Service } from '../serve/service.ts';
import { type Route, route } from './route.ts';

/** The page, and its parts by the ids of their elements. These routes are no part of the API. */
export function pageRoutes(service: Service): readonly Route[] {
  const { setup, store, archive, events } = service;
  const dashboard = archive.derived((records) => overview(records, archive).text);
  const live = new LiveView();
  events.subscribe((event) => live.note(event));

  return [
    route({ id: 'page', method: 'GET', path: '/', summary: 'The page', text: 'text/html', handle: () => shell }),
    route({
      id: 'pageNow',
      method: 'GET',
      path: '/page/now',
      summary: 'The parts that change during a run',
      handle() {
        const [run] = store.unfinished;
        const parts = {
          target: markup`${setup.title ?? setup.target} on ${setup.environment}`.text,
          state: stateBadge(service).text,
          notices: notices(service).text,
          live: run?.status === 'running' ? live.draw(run, setup).text : '',
          start: startForm(service).text,
          schedules: nextRuns(service).text,
        };
        return { parts, disabled: { stop: run === undefined, halt: store.halt !== null, go: store.halt !== null } };
      },
    }),
    route({
      id: 'pageHistory',
      method: 'GET',
      path: '/page/history',
      summary: 'The parts that change between runs',
      query: z.strictObject({ offset: z.int().min(0).default(0) }),
      handle: ({ query }) => ({
        parts: { dashboard: dashboard(), runs: pastRuns(archive, query.offset).text, log: auditLog(store.recent).text },
      }),
    }),
  ];
}
