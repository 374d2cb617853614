/** Builds the status that the admin port serves: facts about the node that rarely change. */

import packageJson from "../../package.json" with { type: "json" };
import { ADMIN_CONTRACT, type AdminStatus } from "../contract/admin/admin-api.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { wholeSeconds } from "../model/whole-seconds.ts";
import type { LoadedConfig } from "../platform/config/config.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import { configuredHosts } from "./replay-hosts.ts";

export function nodeStatus(
  { config, digest: configDigest }: Pick<LoadedConfig, "config" | "digest">,
  identity: NodeIdentity,
  state: NodeState,
  ofParts: Partial<AdminStatus> & Pick<AdminStatus, "settings">,
): AdminStatus {
  const keys = identity.keys();
  return {
    nodeID: keys.nodeId,
    version: packageJson.version,
    contract: ADMIN_CONTRACT,
    configDigest,
    phase: state.phase,
    message: state.message,
    replayMode: configuredHosts(config).modeOf(true),
    trust: identity.trust.observed,
    federation: identity.federation.observed,
    certificate: { notAfter: wholeSeconds(keys.tls.notAfter), serial: keys.tls.serial },
    delegationNotAfter: wholeSeconds(new Date(keys.delegation.delegation.not_after)),
    ...ofParts,
  };
}
