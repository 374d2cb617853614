/** Who can read a collection after a change, and whether they could before. It follows `mayRead`. Pure. */

import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { Shown } from "../../../model/collections/effects.ts";

export interface Readers {
  readonly audience: Shown["audience"];
  /** Some of them could read nothing of it before. */
  readonly isNew: boolean;
}

/** @param before - `undefined` if nobody can read it now */
export function readersAfter(before: CollectionConfig | undefined, after: CollectionConfig): readonly Readers[] {
  const former = before === undefined ? [] : audiencesOf(before);
  const hasNewNetwork = (after.networks ?? []).some((network) => before?.networks?.includes(network) !== true);
  return audiencesOf(after).map((audience) => ({
    audience,
    isNew: !former.includes("everyone") && (audience === "networks" ? hasNewNetwork : !former.includes(audience)),
  }));
}

function audiencesOf({ access, networks = [], mirror }: CollectionConfig): readonly Shown["audience"][] {
  if (access === "Public") return [mirror?.show === "Hidden" ? "peers" : "everyone"];
  if (mirror !== undefined) return [];
  return ([access === "Federation" && "trusted-peers", networks.length > 0 && "networks", "users"] as const).filter(
    (audience) => audience !== false,
  );
}
