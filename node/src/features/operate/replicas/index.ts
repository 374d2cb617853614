/** Read replicas. `member-api.ts` has the routes with which the members of an archive call each other. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const REPLICAS = defineFeature({
  needs: NEEDS,
  operations: { replica: async () => (await import("./operations.ts")).REPLICA_OPERATIONS },
});
