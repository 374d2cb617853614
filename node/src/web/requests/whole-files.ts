/**
 * Restricts downloads of stored files that contain withdrawn pages to administrators and custodians, and those of restricted
 * copies to the peers that their sources allow.
 */

import type { FastifyRequest } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import type { BlobQueries } from "../../archive/archive.ts";
import { type Caller, missesAttachments } from "../../archive/caller.ts";
import type { PolicyCopies } from "../../archive/copies/policy-copies.ts";
import { AccessError } from "../../archive/errors.ts";
import type { PageWithdrawalService, WithdrawalService } from "../../archive/services/withdrawal-service.ts";
import { type Permission, whileAllowed } from "../responses/running-permission.ts";
import { requestSignal } from "./request-signal.ts";

export interface Restrictions {
  readonly policyCopies: Pick<PolicyCopies, "withheldFrom">;
  readonly access: Pick<AccessPolicy, "isUnrestricted" | "isWritable">;
  readonly withdrawnPages: Pick<
    PageWithdrawalService,
    "of" | "restrictedOf" | "withHiddenCaptures" | "withHiddenAttachments"
  >;
}

/** @throws {AccessError} `CONTENT_RESTRICTED` */
export function checkWholeFile(
  caller: Caller,
  { collection, hash }: { readonly collection: string; readonly hash: string },
  restrictions: Restrictions,
  signal: AbortSignal,
): Promise<void> {
  return checkWholeFiles(caller, { collection, hashes: [hash] }, restrictions, signal);
}

/** For a download of several files, such as a package. @throws {AccessError} `CONTENT_RESTRICTED` */
async function checkWholeFiles(
  caller: Caller,
  { collection, hashes }: { readonly collection: string; readonly hashes: readonly string[] },
  restrictions: Restrictions,
  signal: AbortSignal,
): Promise<void> {
  const restricted = await restrictedFor(caller, collection, hashes, { ...restrictions, signal });
  if (restricted.size > 0) throw new AccessError("CONTENT_RESTRICTED", { collection });
}

/** The check can read every capture of these files, and other lookups wait meanwhile. */
const FILES_PER_CHECK = 20;

/**
 * A withdrawn page restricts the collection only while a file has it, so its erasure ends that.
 *
 * @throws {AccessError} `CONTENT_RESTRICTED`
 */
export async function checkWholeCollection(
  caller: Caller,
  collection: string,
  parts: Restrictions & { readonly blobs: Pick<BlobQueries, "blobs"> },
  signal: AbortSignal,
): Promise<void> {
  if (!mayHaveRestrictedFiles(caller, collection, parts)) return;
  let after: string | undefined;
  do {
    const page = await parts.blobs.blobs(collection, { limit: FILES_PER_CHECK, after }, signal);
    if (page === undefined) throw new AccessError("CONTENT_RESTRICTED", { collection });
    await checkWholeFiles(caller, { collection, hashes: page.blobs.map(({ hash }) => hash) }, parts, signal);
    after = page.next;
  } while (after !== undefined);
}

export function mayHaveRestrictedFiles(
  caller: Caller,
  collection: string,
  { access, withdrawnPages }: Restrictions,
): boolean {
  return !access.isUnrestricted(caller, collection) && withdrawnPages.of(collection).length > 0;
}

/** Returns the files that the caller may not download, even though it may download other files of the collection. */
export async function restrictedFor(
  caller: Caller,
  collection: string,
  hashes: readonly string[],
  parts: Restrictions & { readonly signal: AbortSignal },
): Promise<ReadonlySet<string>> {
  const withheld = await parts.policyCopies.withheldFrom(caller, collection, hashes, parts.signal);
  return withheld.union(await withHiddenRecords(caller, collection, hashes, parts));
}

async function withHiddenRecords(
  caller: Caller,
  collection: string,
  hashes: readonly string[],
  { access, withdrawnPages, signal }: Restrictions & { readonly signal: AbortSignal },
): Promise<ReadonlySet<string>> {
  if (access.isUnrestricted(caller, collection))
    return missesAttachments(caller) ? withdrawnPages.withHiddenAttachments(collection, hashes, signal) : new Set();
  // Contributors may have excluded and embargoed captures.
  if (access.isWritable(caller, collection)) return withdrawnPages.restrictedOf(collection, hashes, signal);
  return withdrawnPages.withHiddenCaptures(collection, hashes, signal);
}

interface FileGuards extends Pick<Permission, "callerOf">, Restrictions {
  readonly access: Permission["access"] & Restrictions["access"];
  readonly withdrawals: Pick<WithdrawalService, "withdrawnAt">;
}

/** Ends the response if one of its files is withdrawn, or may no longer be downloaded. */
export function whileFilesAllowed(
  request: FastifyRequest,
  files: readonly { readonly collection: string; readonly hash: string }[],
  guards: FileGuards,
): void {
  const { access, callerOf, withdrawals } = guards;
  const byCollection = Map.groupBy(files, ({ collection }) => collection);
  const confirm = async (caller: Caller): Promise<boolean> => {
    const signal = requestSignal(request);
    for (const [collection, held] of byCollection) {
      const hashes = held.map(({ hash }) => hash);
      const times = await Promise.all(hashes.map((hash) => withdrawals.withdrawnAt(collection, hash, signal)));
      const restricted = await restrictedFor(caller, collection, hashes, { ...guards, signal });
      if (restricted.size > 0 || times.some((time) => time !== undefined)) return false;
    }
    return true;
  };
  whileAllowed(request, { access, callerOf, collections: [...byCollection.keys()], isWholeFiles: true, confirm });
}
