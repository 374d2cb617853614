/** Decides by which name people see a collection. Paths, commands and the API use its stored name. */
import type { AccessPolicy } from "../../archive/access.ts";
import type { ArchiveServices } from "../../archive/archive.ts";
import { type Caller, hasRole } from "../../archive/caller.ts";
import { cleanTitle, shortId } from "../../contract/identity/peer-name.ts";
import { type CollectionConfig, publicNameOf } from "../../contract/settings/collections.ts";
import { withoutOwner } from "../../model/collections/copy-name.ts";
import type { OriginMessage } from "../../protocol/search-messages.ts";
import { skeletonOf } from "./display-name.ts";

export type TitleSources = Pick<ArchiveServices, "collectionList" | "mirrorStates">;

export interface NameSources {
  readonly services: TitleSources;
  readonly access: Pick<AccessPolicy, "isReadable">;
  readonly peerName?: (nodeId: string) => string;
}

/** The title, else the public name, else the stored name without the id of an owner. It checks no rights. */
export function titleOf(
  { collectionList, mirrorStates }: TitleSources,
  { name, publicName }: Pick<CollectionConfig, "name" | "publicName">,
): string {
  const { title } = collectionList.descriptionOf(name);
  // The state stays after an adoption or a handover, like the name and the title that another archive chose.
  if (!mirrorStates.all.has(name)) return title || (publicName ?? name);
  return cleanTitle(title) ?? publicName ?? withoutOwner(name);
}

/**
 * The names for one caller and one response. A mirror whose title looks like another one is shown with its owner.
 * Collections that the caller may not see keep their stored name, and have no influence on the names of others.
 */
export function shownNames(
  { services, access, peerName = shortId }: NameSources,
  caller: Caller,
): (name: string) => string {
  const maySee = (name: string) => access.isReadable(caller, name) || hasRole(caller, "administrator", name);
  const visible = services.collectionList
    .all()
    .flatMap((one) => (maySee(one.name) ? { one, title: titleOf(services, one) } : []));
  const byName = new Map(visible.map((each) => [each.one.name, each]));
  const bySkeleton = Map.groupBy(visible, ({ title }) => skeletonOf(title));
  return (name) => {
    const found = byName.get(name);
    if (found === undefined)
      return maySee(name) && !services.collectionList.isErased(name) ? titleOf(services, { name }) : name;
    const similar = bySkeleton.get(skeletonOf(found.title))?.filter((other) => other !== found) ?? [];
    return distinctName(found, similar, peerName);
  };
}

interface Titled {
  readonly one: CollectionConfig;
  readonly title: string;
}

function distinctName(
  { one, title }: Titled,
  similar: readonly Titled[],
  peerName: (nodeId: string) => string,
): string {
  const { mirror } = one;
  const hasTwin = similar.some((other) => other.title === title && other.one.mirror?.owner === mirror?.owner);
  if (mirror === undefined) return hasTwin ? `${title} (${publicNameOf(one)})` : title;
  if (similar.length === 0) return title;
  return `${title} (${peerName(mirror.owner)}${hasTwin ? `, ${mirror.collection}` : ""})`;
}

/** What a search says about these collections of this archive. It checks no rights. */
export function originsOf(services: TitleSources, self: string, names: Iterable<string>): OriginMessage[] {
  const wanted = new Set(names);
  return services.collectionList.all().flatMap((one) => {
    if (!wanted.has(one.name)) return [];
    const { owner = self, collection = one.name } = one.mirror ?? {};
    return { name: one.name, owner, collection, title: titleOf(services, one) };
  });
}
