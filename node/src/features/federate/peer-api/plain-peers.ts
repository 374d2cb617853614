/** The response to a plain peer (`protocol/peer-floor.ts`) that asks for a role that it cannot have. */
import type { PeerCaller } from "../../../archive/caller.ts";
import { ASFP_VERSIONS } from "../../../protocol/limits.ts";
import { PLAIN_PEER_REFUSAL } from "../../../protocol/peer-floor.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";

/** @throws {HttpProblem} `version-unsupported` */
export function refusePlainPeer({ isPlain }: Pick<PeerCaller, "isPlain">): void {
  if (isPlain)
    throw new HttpProblem("version-unsupported", PLAIN_PEER_REFUSAL, { members: { versions: ASFP_VERSIONS } });
}
