/** Sources: folders, buckets and servers from which archive files are imported, or served in place. */

import { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import { type Core, defineFeature } from "../../feature.ts";
import { createSourceMetrics } from "./metrics.ts";
import { NEEDS } from "./needs.ts";
import { sourceReports } from "./source-reports.ts";
import type { SourceService } from "./source-service.ts";
import { createSources } from "./sources.ts";

type Needs = Pick<Core, "config" | "services" | "intake" | "secrets" | "registry" | "state" | "logger">;

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly sources: SourceService;
  }
}

export const SOURCES = defineFeature({
  needs: NEEDS,
  operations: { source: async () => (await import("./operations.ts")).SOURCE_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).sourcePageRoutes],
  create({ config, services, intake, secrets, registry, state, logger }: Needs) {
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
  },
});
