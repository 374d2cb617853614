/** Errors of the node-identity controller. Codes appear in logs: add new ones, but never rename them. */
import { errorKind } from "@archivestream/node/contract";

export const IdentityError = errorKind("IdentityError", {
  /** A Secret does not hold the expected kind of key. */
  BAD_KEY: ({ secret, field, reason }: { secret: string; field: string; reason: string }) =>
    `Secret ${secret}: ${field} ${reason}`,
});
export type IdentityError = typeof IdentityError.prototype;
