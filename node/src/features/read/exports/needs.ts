/** The services that this feature gets. */
import type { Given } from "../../services.ts";

export const NEEDS = ["draining", "peerName", "readerFor", "readers", "services", "untrusted"] as const;
export type FeatureNeeds = Given<typeof NEEDS>;
