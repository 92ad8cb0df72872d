import { Router } from 'express';
import PQueue from 'p-queue';
import * as z from 'zod';
import type { Session, Workspace } from './api.js';
import type { Evaluator } from './evaluator.js';
import { refuse } from './server.js';

const workspaceSchema = z.strictObject({
  example: z.string(),
  files: z.record(z.string(), z.string()),
  objects: z.string(),
  change: z.string(),
  operation: z.enum(['apply', 'delete']),
});

/** Evaluates one workspace at a time, and skips those whose client has gone. */
export function workspaceApi(session: Session, evaluator: Evaluator): Router {
  const queue = new PQueue({ concurrency: 1 });
  const api = Router();
  const post = (path: string, answer: (workspace: Workspace) => Promise<object>): void => {
    api.post(path, async (request, response) => {
      const { data, error } = workspaceSchema.safeParse(request.body);
      if (error !== undefined) return refuse(response, 400, z.prettifyError(error));
      await queue.add(async () => {
        if (!request.socket.destroyed) response.json(await answer(data));
      });
    });
  };
  api.get('/session', (_request, response) => void response.json(session));
  post('/evaluate', (workspace) => evaluator.evaluate(workspace));
  post('/source-map', (workspace) => evaluator.sourceMap(workspace));
  post('/export', (workspace) => evaluator.exportTest(workspace));
  return api;
}
