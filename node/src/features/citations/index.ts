/** Citations: references to captures, and links that find a cited capture again. */
import type { Feature } from "../feature.ts";
import { citationRoutes } from "./routes.ts";

export const CITATIONS: Feature = { pages: [citationRoutes] };
