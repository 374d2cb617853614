/**
 * Attestations. The feature shows readers what a capture's file claims, what this archive knows and what
 * holders attest, offers that as a signed download, and answers the requests of peers for attestations.
 */

import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";
import type { AttestationService } from "./service.ts";

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly attestations: AttestationService;
  }
}

export const ATTESTATIONS = defineFeature({
  needs: NEEDS,
  operations: { attestation: async () => (await import("./operations.ts")).ATTESTATION_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).attestationRoutes],
});
