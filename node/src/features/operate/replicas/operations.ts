/**
 * The operations with which an administrator lets a cut-off primary accept writes again, or a cut-off replica serve readers. With
 * automatic failover, a primary stops writing when it reaches neither the operator nor its successor, the replica that would replace it.
 */

import Type from "typebox";
import { OperationError } from "../../../operations/errors.ts";
import { operationsWith } from "../../../operations/operation.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

export const REPLICA_OPERATIONS = {
  "primary-confirm": operation({
    summary: "Let a primary accept changes although neither the operator nor its successor confirms it",
    description:
      "First make sure that no other pod has become the primary. The effect ends with the next confirmation or restart.",
    output: Type.Object({ changed: Type.Boolean({ description: "False if the primary already accepted changes" }) }),
    run: async ({ confirmations }) => {
      if (confirmations?.standing === "replaced") {
        throw new OperationError("REFUSED", { message: "another pod is taking over as the primary" });
      }
      const changed = confirmations?.standing === "unconfirmed";
      confirmations?.override();
      return { changed };
    },
    audit: (_input, { changed }) => (changed ? { action: "confirm-primary", subject: "" } : undefined),
    whenUnconfirmed: true,
    http: "POST /api/v1/primary/confirm",
  }),
  "replica-allow": operation({
    summary: "Let a read replica serve readers although it was down for over five minutes and finds no primary",
    description: "It may then show pages that were withdrawn meanwhile.",
    output: Type.Object({ changed: Type.Boolean({ description: "False if this member already served readers" }) }),
    localOnly: true,
    // A replica handles this itself, in `start/control/replica-commands.ts`.
    run: async () => ({ changed: false }),
    audit: "by-service",
    whenUnconfirmed: true,
  }),
};
