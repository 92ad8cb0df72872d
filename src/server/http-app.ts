import type { IncomingMessage } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { constants, createGzip } from 'node:zlib';

import express from 'express';
import type { Express, NextFunction, Request, Response } from 'express';
import type { Logger } from 'pino';

import { systemErrorCode } from '../util/system-error.js';
import type { CallerRefusal } from './client-certificates.js';
import type { HealthCheck, ReviewHandler } from './contract.js';
import { exposition } from './exposition.js';
import { healthDocument, rootReport, singleReport } from './health.js';
import type { HealthReport } from './health.js';
import { type Metrics, type Route, ROUTES } from './metrics.js';
import { BodyBudget, declaresTooMuch, readBody } from './request-body.js';
import { refuse, sendText, statusDocument } from './status-reply.js';

export interface AppOptions {
  readonly live: readonly HealthCheck[];
  /** Read on each request, because the checks change during startup. */
  readonly ready: readonly HealthCheck[];
  readonly metrics: Metrics;
  readonly log: Logger;
  /** In `rendergate follow`: the JSON for /occurrence, which reports what its HAProxy runs. */
  readonly occurrence?: (() => object) | undefined;
  /** For /readyz?output=json. */
  readonly facts?: (() => object) | undefined;
  /** Absent on the plain port, which answers health and metrics only. */
  readonly validate?: {
    readonly review: ReviewHandler;
    readonly maxBodyBytes: number;
    /** The `performance.now()` time at which the request's headers arrived, less the wait for a connection. */
    receivedAt(req: IncomingMessage): number;
    /** Undefined if the caller is allowed. */
    refusal?(req: IncomingMessage): CallerRefusal | undefined;
  };
}

const JSON_TYPE = 'application/json';
const TEXT_TYPE = 'text/plain; charset=utf-8';

/** The routes of one port. Every response has a known content type, and none contains a stack trace. */
export function createApp(options: AppOptions): Express {
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  app.enable('case sensitive routing');
  app.use((req, res, next) => {
    res.once('finish', () => options.metrics.recordRequest(routeOf(req.path), res.statusCode));
    next();
  });
  if (options.validate !== undefined) mountValidate(app, options.validate);
  mountHealth(app, 'livez', () => options.live);
  mountHealth(app, 'readyz', () => options.ready, options.facts);
  mountMetrics(app, options.metrics);
  if (options.occurrence !== undefined) mountOccurrence(app, options.occurrence);
  app.use((req, res) => refuse(req, res, 404, 'there is nothing at this path'));
  app.use(errorHandler(options.log));
  return app;
}

/** The memory for all request bodies, in bodies of the maximum size. Normal load needs far less. */
const MAX_BUFFERED_BODIES = 16;
/** The part of that which is reserved for small bodies. */
const RESERVED_FOR_SMALL = 4;

function mountValidate(app: Express, validate: NonNullable<AppOptions['validate']>): void {
  const budget = new BodyBudget(
    MAX_BUFFERED_BODIES * validate.maxBodyBytes,
    RESERVED_FOR_SMALL * validate.maxBodyBytes,
  );
  app.post('/validate', (req, res) => answerReview(req, res, validate, budget));
  app.all('/validate', (req, res) => methodNotAllowed(req, res, 'POST'));
}

async function answerReview(
  req: Request,
  res: Response,
  validate: NonNullable<AppOptions['validate']>,
  budget: BodyBudget,
): Promise<void> {
  const { maxBodyBytes } = validate;
  const refusal = validate.refusal?.(req);
  if (refusal !== undefined) return refuse(req, res, refusal.status, refusal.message);
  const tooLarge = `the body is larger than ${maxBodyBytes} bytes; nothing was reviewed`;
  if (!isJson(req)) return refuse(req, res, 415, `send an AdmissionReview as ${JSON_TYPE}, without content encoding`);
  if (declaresTooMuch(req, maxBodyBytes)) return refuse(req, res, 413, tooLarge);
  if (req.headers.expect !== undefined && req.httpVersion === '1.1') res.writeContinue();
  const body = await readBody(req, maxBodyBytes, budget);
  if (body.kind === 'too-large') return refuse(req, res, 413, tooLarge);
  if (body.kind === 'crowded') return refuse(req, res, 503, 'too many large reviews are in progress; try again');
  if (body.kind !== 'read') return;
  try {
    const reply = await validate.review({
      body: body.bytes.toString('utf8'),
      timeout: strings(req.query['timeout'])[0],
      receivedAt: validate.receivedAt(req),
      signal: goneSignal(res),
    });
    sendText(res, reply.status, JSON_TYPE, reply.body);
  } finally {
    budget.give(body.bytes.length);
  }
}

/** Parameters such as charset are ignored. */
function isJson(req: Request): boolean {
  const type = req.headers['content-type']?.split(';', 1)[0]?.trim().toLowerCase();
  const encoding = req.headers['content-encoding'] ?? 'identity';
  return type === JSON_TYPE && encoding === 'identity';
}

function goneSignal(res: Response): AbortSignal {
  const controller = new AbortController();
  const check = (): void => {
    if (!res.writableFinished) controller.abort();
  };
  if (res.destroyed) check();
  else res.once('close', check);
  return controller.signal;
}

function mountHealth(
  app: Express,
  endpoint: 'livez' | 'readyz',
  checks: () => readonly HealthCheck[],
  facts?: () => object,
): void {
  app.get(`/${endpoint}`, async (req, res) => {
    if (req.query['output'] === 'json')
      return sendText(res, 200, JSON_TYPE, JSON.stringify(await healthDocument(checks(), facts?.())));
    const query = { verbose: 'verbose' in req.query, exclude: strings(req.query['exclude']) };
    sendReport(res, await rootReport(endpoint, checks(), query));
  });
  app.get(`/${endpoint}/:name`, async (req, res, next) => {
    const check = checks().find(({ name }) => name === req.params.name);
    if (check === undefined) return next();
    const { name, own } = check;
    sendReport(res, await singleReport('own' in req.query && own !== undefined ? { name, check: own } : check));
  });
  app.all([`/${endpoint}`, `/${endpoint}/:name`], getOnly);
}

function strings(value: unknown): readonly string[] {
  const list: readonly unknown[] = Array.isArray(value) ? value : [value];
  return list.filter((entry) => typeof entry === 'string');
}

function sendReport(res: Response, report: HealthReport): void {
  res.setHeader('Cache-Control', 'no-cache, private');
  sendText(res, report.status, TEXT_TYPE, report.text);
}

function mountMetrics(app: Express, metrics: Metrics): void {
  app.get('/metrics', async (req, res) => {
    const text = exposition(metrics.registry);
    res.setHeader('Content-Type', metrics.registry.contentType).setHeader('X-Content-Type-Options', 'nosniff');
    try {
      if (req.acceptsEncodings('gzip') === false) await pipeline(text, res);
      else
        await pipeline(text, createGzip({ level: constants.Z_BEST_SPEED }), res.setHeader('Content-Encoding', 'gzip'));
    } catch (error) {
      if (systemErrorCode(error) !== 'ERR_STREAM_PREMATURE_CLOSE') throw error;
    }
  });
  app.all('/metrics', getOnly);
}

function mountOccurrence(app: Express, occurrence: () => object): void {
  app.get('/occurrence', (_req, res) => {
    res.setHeader('Cache-Control', 'no-cache, private');
    sendText(res, 200, JSON_TYPE, JSON.stringify(occurrence()));
  });
  app.all('/occurrence', getOnly);
}

/** Answers 405 to other methods. A GET that no route took stays a 404. */
function getOnly(req: Request, res: Response, next: NextFunction): void {
  if (req.method === 'GET' || req.method === 'HEAD') return next();
  methodNotAllowed(req, res, 'GET, HEAD');
}

function methodNotAllowed(req: Request, res: Response, allow: string): void {
  res.setHeader('Allow', allow);
  refuse(req, res, 405, `${req.method} is not allowed here; allowed: ${allow}`);
}

/** Express recognizes an error handler by its four parameters. Its errors for unreadable requests have a 4xx status. */
function errorHandler(log: Logger) {
  return (error: unknown, req: Request, res: Response, _next: NextFunction): void => {
    const code = clientStatusOf(error);
    if (code !== undefined) return refuse(req, res, code, 'the request cannot be read');
    log.error({ err: error, route: routeOf(req.path) }, 'request failed');
    if (res.headersSent) {
      res.destroy();
      return;
    }
    sendText(res, 500, JSON_TYPE, statusDocument(500, 'the request failed inside rendergate; its log has the cause'));
  };
}

function clientStatusOf(error: unknown): number | undefined {
  const status = typeof error === 'object' && error !== null && 'status' in error ? error.status : undefined;
  return typeof status === 'number' && status >= 400 && status < 500 ? status : undefined;
}

function routeOf(path: string): Route {
  const first = path.split('/', 2)[1];
  return ROUTES.find((route) => route === first) ?? 'other';
}
