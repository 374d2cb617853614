/** Creates the services of sources on the primary. */

import { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import type { Core } from "../../feature.ts";
import { createSourceMetrics } from "./metrics.ts";
import { sourceReports } from "./source-reports.ts";
import { createSources } from "./sources.ts";

type Needs = Pick<Core, "config" | "services" | "intake" | "secrets" | "registry" | "state" | "logger">;

export function createSourceServices({ config, services, intake, secrets, registry, state, logger }: Needs) {
  const { settings, inPlace, stored } = services;
  const component = createSources({
    ...{ settings, inPlace, stored, intake, state, logger },
    dataDir: config.dataDir,
    secrets: new SavedSecrets(secrets, "source"),
    metrics: createSourceMetrics(registry),
  });
  const sources = component.service;
  const status = sourceReports({ settings, sources, monotonicMs: () => performance.now() });
  return { services: { sources }, component, status };
}
