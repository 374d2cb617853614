/** Gathers what all pages of a collection show above their content. */
import type { Caller } from "../../../archive/caller.ts";
import type { CollectionTotals } from "../../../archive/collections/collection-totals.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import type { CollectionHead } from "./pages.ts";

export interface HeadOptions extends Pick<ConsoleRoutesOptions, "access" | "peerName"> {
  readonly services: Pick<ConsoleRoutesOptions["services"], "collections" | "collectionList">;
}

const NOTHING = { files: 0, lostFiles: 0, captures: 0, bytes: 0, from: undefined, to: undefined };

export async function totalsOf({ services }: HeadOptions, name: string): Promise<CollectionTotals> {
  return (await services.collections.totals()).get(name) ?? NOTHING;
}

/** @throws {AccessError} */
export async function headOf(options: HeadOptions, caller: Caller, name: string): Promise<CollectionHead> {
  const { access, services, peerName } = options;
  const collection = access.readable(caller, name);
  return {
    name,
    access: collection.access,
    mirror: collection.mirror,
    peerName,
    description: services.collectionList.descriptionOf(name),
    imageHash: services.collectionList.images.hashOf(name),
    isWritable: access.isWritable(caller, name),
    isManageable: access.isManageable(caller, name),
    isOverseeable: access.isOverseeable(caller, name),
    totals: access.isDownloadable(caller, name) ? await totalsOf(options, name) : undefined,
  };
}
