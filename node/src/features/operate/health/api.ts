/**
 * `/healthz` reports that the process responds, `/readyz` that the archive is open and accepts requests. `/metrics`
 * serves Prometheus metrics.
 */

import type { FastifyPluginAsync } from "fastify";
import type { NodePhase } from "../../../platform/lifecycle/node-state.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";

export interface HealthRoutesOptions {
  readonly phase: () => NodePhase;
  readonly isOutdated: () => boolean;
}

const READY: ReadonlySet<NodePhase> = new Set<NodePhase>(["Serving", "Degraded"]);

export const healthRoutes: FastifyPluginAsync<HealthRoutesOptions> = async (app, options) => {
  app.get("/healthz", { config: PUBLIC, schema: { hide: true } as object }, () => ({ status: "ok" }));
  app.get("/readyz", { config: PUBLIC, schema: { hide: true } as object }, (_request, reply) => {
    const phase = options.phase();
    return reply.code(READY.has(phase) && !options.isOutdated() ? 200 : 503).send({ phase });
  });
};

export interface MetricsRoutesOptions {
  readonly metrics: { readonly contentType: string; metrics(): Promise<string> };
}

export const metricsRoutes: FastifyPluginAsync<MetricsRoutesOptions> = async (app, options) => {
  app.get("/metrics", { config: PUBLIC, schema: { hide: true } as object }, async (_request, reply) =>
    reply.type(options.metrics.contentType).send(await options.metrics.metrics()),
  );
};
