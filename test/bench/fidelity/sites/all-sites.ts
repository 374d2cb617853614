/** The sites of the fidelity bench. */
import type { Site } from "./site.ts";

export const SITES: readonly Site[] = [];
