/** Exports of captures, texts and links as rows. Read replicas serve them too, so `start/archive/` creates their service. */
import type { Feature } from "../feature.ts";
import { exportRoutes } from "./api.ts";

export const EXPORTS: Feature = { apis: [exportRoutes] };
