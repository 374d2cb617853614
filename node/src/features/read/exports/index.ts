/** Exports of captures, texts and links as rows. Read replicas serve them too, so `start/archive/` creates their service. */
import type { Feature } from "../../feature.ts";

export const EXPORTS: Feature = { apis: async () => [(await import("./api.ts")).exportRoutes] };
