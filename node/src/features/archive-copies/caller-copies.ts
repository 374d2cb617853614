/** The copies from other archives that a caller may start, see and cancel: those into collections to which it contributes. */
import { authorOf, type Caller } from "../../archive/caller.ts";
import { ArchiveCopyError } from "../../collect/archive-copies/errors.ts";
import type { ArchiveCopy, CopyRequest } from "../../contract/archive-copies.ts";
import type { FeatureOptions } from "../options.ts";

export const COPYING = { role: "contributor", in: "any-collection", runsOn: "primary" } as const;

export interface CallerCopies {
  readonly collections: readonly string[];
  readonly all: () => readonly ArchiveCopy[];
  readonly get: (id: string) => ArchiveCopy;
  readonly begin: (request: CopyRequest) => Promise<ArchiveCopy>;
  readonly cancel: (id: string) => Promise<ArchiveCopy>;
}

/** The functions throw `ArchiveCopyError` and `AccessError`. */
export function copiesOf({ access, archiveCopies, changes }: FeatureOptions, caller: Caller): CallerCopies {
  const collections = access.allWritable(caller).map(({ name }) => name);
  const all = () => archiveCopies.all().filter(({ collection }) => collections.includes(collection));
  const get = (id: string) => {
    const copy = all().find((one) => one.id === id);
    if (copy === undefined) throw new ArchiveCopyError("COPY_UNKNOWN", { id });
    return copy;
  };
  const recorded = async (action: "start-copy" | "cancel-copy", copy: ArchiveCopy) => {
    const { collection, url, archive_name } = copy;
    await changes.record(authorOf(caller), { action, collection, subject: `${url} from ${archive_name}` });
    return copy;
  };
  return {
    ...{ collections, all, get },
    begin: async (request) => {
      access.writable(caller, request.collection);
      return recorded("start-copy", await archiveCopies.begin(request, authorOf(caller)));
    },
    cancel: async (id) => recorded("cancel-copy", await archiveCopies.cancel(get(id).id)),
  };
}
