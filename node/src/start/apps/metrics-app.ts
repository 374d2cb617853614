/** The `metrics` listener: probes and Prometheus metrics, without access to the archive. */

import type { FastifyInstance } from "fastify";
import { healthRoutes, type MetricsRoutesOptions, metricsRoutes } from "../../features/operate/health/api.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import { type AppOptions, createApp } from "../../web/app.ts";
import { enforceRoles } from "../../web/requests/enforce-roles.ts";
import { watchMethods } from "../../web/requests/wrong-methods.ts";

export interface MetricsAppOptions extends AppOptions {
  readonly registry: MetricsRoutesOptions["metrics"];
  readonly state: NodeState;
}

export async function createMetricsApp(options: MetricsAppOptions): Promise<FastifyInstance> {
  const app = createApp(options);
  enforceRoles(app);
  const refuseOtherMethods = watchMethods(app);
  await app.register(healthRoutes, {
    phase: () => options.state.probedPhase,
    isOutdated: () => options.state.refusesReaders,
  });
  await app.register(metricsRoutes, { metrics: options.registry });
  refuseOtherMethods();
  return app;
}
