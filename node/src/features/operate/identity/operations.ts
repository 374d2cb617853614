/** The operation that logs an export of the identity key. */
import { operationsWith } from "../../../operations/operation.ts";
import type { Services } from "../../services.ts";

export const IDENTITY_OPERATIONS = {
  "identity-export": operationsWith<Pick<Services, "nodeId">>()({
    summary: "Record an export of the identity key in the audit log",
    description: "The command line reads the key itself, so that it never crosses the socket.",
    localOnly: true,
    whenStopped: "nothing",
    run: async () => null,
    audit: (_input, _result, { nodeId }) => ({ action: "export-identity", subject: nodeId() }),
  }),
};
