/** Opens the archive of a stopped node for one command. */

import type { ArchiveServices } from "../archive/archive.ts";
import type { HiddenPreview, PageWithdrawal, WithdrawnBlob } from "../archive/services/withdrawal-service.ts";
import { revokeFreed } from "../archive/withdrawals/freed-copies.ts";
import type { Candidate } from "../archive/withdrawals/other-collections.ts";
import { WantedStore } from "../federation/sync/wanted/store.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { NodeState } from "../platform/lifecycle/node-state.ts";
import { createLogger } from "../platform/observability/logging.ts";
import { createRegistry } from "../platform/observability/registry.ts";
import { stoppedConfig } from "../start/archive/last-run.ts";
import { type Archive, openArchive } from "../start/archive/open-archive.ts";
import type { Elsewhere } from "../start/control/commands.ts";

/** Work that is left from the last run is not interrupted, because that would save no time. */
const NEVER = new AbortController().signal;

/** The caller must hold the folder's lock. */
export async function withdrawFromStopped(
  dataDir: string,
  { collection, hash }: { readonly collection: string; readonly hash: string },
  signal: AbortSignal,
): Promise<(WithdrawnBlob & Elsewhere) | undefined> {
  await using archive = await openStoppedArchive(dataDir);
  await archive.startIndexing(NEVER);
  const { services } = archive;
  const { withdrawals, edits } = services;
  services.collectionList.checkOwn(collection);
  const stillIn = await withdrawals.stillHeldIn(collection, hash, await collectionsOf(services), signal);
  const wanted = new WantedStore(dataFiles(dataDir).wanted, () => undefined);
  try {
    // Otherwise a freed copy could be fetched again.
    if (wanted.exists) await wanted.call("forgetFreed", { collection, hash });
    await revokeFreed(edits, { collection, hash });
    const withdrawn = await withdrawals.withdraw(collection, hash, signal);
    return withdrawn && { ...withdrawn, stillIn };
  } finally {
    await wanted.close();
  }
}

/** The caller must hold the folder's lock. */
export async function withdrawPageFromStopped(
  dataDir: string,
  collection: string,
  page: PageWithdrawal,
  signal: AbortSignal,
): Promise<HiddenPreview & Elsewhere> {
  await using archive = await openStoppedArchive(dataDir);
  const { services } = archive;
  const { withdrawnPages } = services;
  services.collectionList.checkOwn(collection);
  await withdrawnPages.withdraw(collection, page, "");
  const stillIn = await withdrawnPages.stillShownIn(collection, page, await collectionsOf(services), signal);
  return { ...(await withdrawnPages.covered(collection, page, signal)), stillIn };
}

/** All collections with files. The exclusions of those in a configuration file are unknown here. */
async function collectionsOf({ collections, collectionList }: ArchiveServices): Promise<readonly Candidate[]> {
  const known = new Map(collectionList.all().map((collection) => [collection.name, collection]));
  return [...(await collections.totals()).keys()].map((name) => known.get(name) ?? { name, exclude: [] });
}

/** The caller must hold the folder's lock. */
export async function openStoppedArchive(
  dataDir: string,
): Promise<AsyncDisposable & Pick<Archive, "services" | "startIndexing">> {
  const config = await stoppedConfig(dataDir);
  const logger = createLogger("warn", config.name);
  const archive = openArchive({ config, entries: {}, logger, registry: createRegistry(), state: new NodeState() });
  await archive.open(NEVER);
  return { ...archive, [Symbol.asyncDispose]: () => archive.stop(NEVER) };
}
