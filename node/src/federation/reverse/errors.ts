/** Why a request for a control connection, a call or a relayed connection is refused. */
import { errorKind } from "../../contract/coded-error.ts";

export const ReverseError = errorKind("ReverseError", {
  NOT_RELAYING: () => "this node does not relay; ask its administrators to switch relaying on",
  NOT_CONNECTED: () => "the called node has no control connection here; both nodes must be peers of this one",
  CALL_UNKNOWN: () => "no such call is waiting for you; it has expired or was answered",
  NOT_ANSWERED: () => "the called node did not open a connection in time; retry",
  TOO_MANY: ({ what }: { what: string }) => `too many ${what}; retry later`,
  SUSPENDED: () => "this node has suspended yours; ask its administrators to resume it",
  STOPPING: () => "this node is stopping; retry later",
});
export type ReverseError = typeof ReverseError.prototype;
