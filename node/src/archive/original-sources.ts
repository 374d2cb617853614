/** Decides from which collections an export may take the originals of its revisits. */
import type { AccessPolicy } from "./access.ts";
import type { Caller } from "./caller.ts";
import { AccessError } from "./errors.ts";
import type { OriginalSources } from "./services/raw-capture-service.ts";

/** An export can outlast a login. `undefined`: the credentials are no longer valid. */
export type CurrentCaller = () => Caller | undefined;

export function originalSources(
  access: Pick<AccessPolicy, "allReadable" | "isReadable" | "watchRestrictions">,
  currentCaller: CurrentCaller,
): OriginalSources {
  return () => {
    const caller = currentCaller();
    const collections = caller === undefined ? [] : access.allReadable(caller).map(({ name }) => name);
    const watched = new Map(collections.map((name) => [name, access.watchRestrictions([name])]));
    const confirm = (collection: string): void => {
      const now = currentCaller();
      const isAllowed =
        now !== undefined && access.isReadable(now, collection) && watched.get(collection)?.() === false;
      if (isAllowed) return;
      // A watch reports each change only once, and several callers may ask.
      watched.delete(collection);
      throw new AccessError("CONTENT_RESTRICTED", { collection });
    };
    return { collections, confirm };
  };
}
