/** After an adoption, several members may ask for the same files. This finds the requests that must create no mirror. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PresentId, PresentNodeId } from "../../../contract/identity/present-id.ts";
import { type Ancestry, type Claims, lastChangeOf } from "../adoption/claims.ts";
import { ownAncestry } from "../adoption/orphans.ts";
import { keyOf } from "./new-owners.ts";

interface Parts {
  readonly services: Pick<ArchiveServices, "collectionList" | "settings">;
  readonly nodeId: () => PresentNodeId;
  readonly presentId: PresentId;
}

/**
 * A member's claim rules out only its own request. That of a former owner is ruled out by a decision at this archive,
 * until it gets the collection back, or an administrator adds its mirror.
 *
 * @param kept - the records of the copies that this archive has for the group
 */
export function duplicateTest(parts: Parts, claims: Claims, kept: readonly Ancestry[]): (asked: Ancestry) => boolean {
  const { collectionList, settings } = parts.services;
  const keyIn = ({ owner, collection }: Ancestry) => keyOf(parts.presentId(owner), collection);
  const here = claims.isEmpty ? [] : [...kept, ...collectionList.own().map(({ name }) => ownAncestry(parts, name))];
  const claimed = new Set(here.flatMap((ancestry) => claims.related(ancestry).map(keyIn)));
  const decided = collectionList.handovers.names().flatMap((name) => {
    const { adoptions = [], left = [] } = collectionList.handovers.of(name);
    return [...adoptions, ...left];
  });
  const given = Map.groupBy(decided, keyIn);
  for (const { value, owner } of settings.entries("mirrors"))
    if (owner !== "group") given.delete(keyIn({ ...value, owner: value.peer }));
  return (asked) =>
    claimed.has(keyIn(asked)) ||
    given.get(keyIn(asked))?.some(({ version }) => version > lastChangeOf(claims.get(asked) ?? asked)) === true;
}
