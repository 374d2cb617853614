/** Creates the capture services of a read replica, which reaches peers only through its primary. */

import type { ArchiveServices, View } from "../archive/archive.ts";
import { UNKNOWN_ARCHIVES } from "../archive/services/archive-outcomes.ts";
import { otherArchivesIn } from "../archive/services/other-archive-views.ts";
import { activeOtherArchives } from "../contract/settings/other-archives.ts";
import { createFederatedCaptures } from "../federation/captures/federated-captures.ts";
import {
  type Primary,
  type ReplicaCapturesDeps,
  throughPrimary,
  unknownHolders,
} from "../federation/captures/through-primary.ts";
import { readToken } from "../federation/identity/access-token.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { matches } from "../federation/sync/policies/plan.ts";
import type { PublicAppOptions } from "./apps/public-app.ts";

export function replicaCaptures(
  {
    captures,
    captureLists,
    collectionList,
    settings,
  }: Pick<ArchiveServices, "captures" | "captureLists" | "collectionList" | "settings">,
  identity: Pick<NodeIdentity, "federation" | "tokenFile">,
  primary: Primary,
): Pick<PublicAppOptions, "mementos" | "siteCaptures" | "isDividedMirror"> {
  const isDividedMirror = (name: string | undefined): boolean =>
    settings.list("mirrors").some((mirror) => mirror.divided === true && mirror.name === (name ?? mirror.name)) ||
    collectionList.all().some((one) => one.mirror?.isIndexOnly === true && one.name === (name ?? one.name));
  const divisionOf: ReplicaCapturesDeps["divisionOf"] = (name) => {
    if (isDividedMirror(name)) return "mirror";
    const policies = [...settings.list("policies"), ...(identity.federation.current?.policies ?? [])];
    return policies.some((policy) => policy.replication !== undefined && matches(policy, name)) ? "policy" : undefined;
  };
  const isPublic = (name: string) => collectionList.all().some((one) => one.name === name && one.access === "Public");
  const shared = throughPrimary({
    local: captures,
    primary,
    divisionOf,
    isPublic,
    token: () => readToken(identity.tokenFile),
  });
  const alone = createFederatedCaptures({
    captures,
    lists: captureLists,
    mayAskAnonymously: () => false,
    dividedOf: () => undefined,
    peers: {
      ask: () => [],
      shown: async () => [],
      served: () => {},
      outcomes: () => [],
      away: () => [UNKNOWN_ARCHIVES],
    },
    remote: { open: async () => undefined },
  });
  const otherArchives = (view: View) => otherArchivesIn(view, activeOtherArchives(settings.list("otherArchives")));
  return {
    isDividedMirror,
    siteCaptures: { ...shared, otherArchives },
    // Requests for all archives, and most for divided mirrors, arrive here only if forwarding them failed.
    mementos: {
      ...alone,
      otherArchives,
      nearest: (view, ...wanted) => (view.holders === undefined ? alone : shared).nearest(view, ...wanted),
      holderOutcomes: (view) => unknownHolders(view, divisionOf),
    },
  };
}
