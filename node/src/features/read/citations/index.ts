/** Citations: references to captures, and links that find a cited capture again. */
import type { Feature } from "../../feature.ts";

export const CITATIONS: Feature = { pages: async () => [(await import("./routes.ts")).citationRoutes] };
