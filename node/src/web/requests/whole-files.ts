/** Restricts downloads of stored files that contain withdrawn pages to token holders. */
import { type Caller, hasRole } from "../../archive/caller.ts";
import { AccessError } from "../../archive/errors.ts";
import type { PageWithdrawalService } from "../../archive/services/withdrawal-service.ts";

type Restrictions = Pick<PageWithdrawalService, "of" | "restrictedOf">;

/** @throws {AccessError} `CONTENT_RESTRICTED` */
export async function checkWholeFile(
  caller: Caller,
  { collection, hash }: { readonly collection: string; readonly hash: string },
  withdrawnPages: Restrictions,
  signal: AbortSignal,
): Promise<void> {
  const restricted = await restrictedFor(caller, collection, [hash], { withdrawnPages, signal });
  if (restricted.has(hash)) throw new AccessError("CONTENT_RESTRICTED", { collection });
}

/** @throws {AccessError} `CONTENT_RESTRICTED` */
export function checkWholeCollection(caller: Caller, collection: string, withdrawnPages: Restrictions): void {
  const isRestricted = !hasRole(caller, "contributor", collection) && withdrawnPages.of(collection).length > 0;
  if (isRestricted) throw new AccessError("CONTENT_RESTRICTED", { collection });
}

/** Returns the files that the caller may not download, even though it may download other files of the collection. */
export async function restrictedFor(
  caller: Caller,
  collection: string,
  hashes: readonly string[],
  { withdrawnPages, signal }: { readonly withdrawnPages: Restrictions; readonly signal: AbortSignal },
): Promise<ReadonlySet<string>> {
  return hasRole(caller, "contributor", collection)
    ? new Set()
    : withdrawnPages.restrictedOf(collection, hashes, signal);
}
