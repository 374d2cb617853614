/** Tries the places that may have an intact copy of a file: the archive's bucket, then each peer. */
import { join } from "node:path";
import type { RepairFile } from "../../../archive/integrity/repair-files.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { type PeerCall, type PeerCalls, withHeaders } from "../../peers/peer-calls.ts";
import { isPeerFault } from "../errors.ts";
import { type RepairDeps, repairFromPeer } from "./repair-from-peer.ts";

export interface RepairSources extends RepairDeps {
  /** The folder in which repaired files are assembled. Unfinished ones are removed at the next start. */
  readonly folder: string;
  /** Node ids of peers that may hold the file, best first. */
  readonly peers: (hash: string, signal: AbortSignal) => Promise<readonly string[]>;
  /** For the requests for a file. */
  readonly headersOf?: (hash: string) => Promise<PeerCall["headers"]>;
  readonly calls: PeerCalls;
  /** Switches a file to being read from the bucket. @returns false if the bucket has no intact copy */
  readonly fromBucket: RepairFile;
  /** Keeps policies from fetching the file at the same time. @returns `undefined` if one is fetching it */
  readonly claim: (hash: string) => Disposable | undefined;
  /** Waits until the peer's limit of concurrent transfers allows another one. */
  readonly slot: (peer: string, signal: AbortSignal) => Promise<Disposable>;
  readonly logger: Pick<Logger, "info" | "warn">;
}

/** For one pass over the damaged files. A peer that cannot be reached is not asked again in this pass. */
export function repairPass(sources: RepairSources): RepairFile {
  const offline = new Set<string>();
  return async (file, signal) => {
    using claim = sources.claim(file.hash);
    if (claim === undefined) return false;
    return (await repairFromBucket(sources, file, signal)) || (await repairFromPeers(sources, offline, file, signal));
  };
}

/** @param offline - peers that are skipped; those that cannot be reached are added */
async function repairFromPeers(
  sources: RepairSources,
  offline: Set<string>,
  ...[file, signal]: Parameters<RepairFile>
): Promise<boolean> {
  const { folder, logger } = sources;
  const { hash } = file;
  const deps = { ...sources, calls: withHeaders(sources.calls, await sources.headersOf?.(hash)) };
  for (const peer of (await sources.peers(hash, signal)).filter((one) => !offline.has(one))) {
    try {
      using _slot = await sources.slot(peer, signal);
      const fetched = await repairFromPeer(deps, { ...file, peer, copy: join(folder, `${hash}.mended`) }, signal);
      if (fetched !== undefined) logger.warn({ hash, peer, fetched }, "repaired a damaged file from a peer");
      return fetched !== undefined;
    } catch (error) {
      signal.throwIfAborted();
      if (isPeerFault(error)) offline.add(peer);
      logger.info({ err: error, hash, peer }, "could not repair a damaged file from this peer");
    }
  }
  return false;
}

async function repairFromBucket(
  { fromBucket, logger }: RepairSources,
  ...[file, signal]: Parameters<RepairFile>
): Promise<boolean> {
  const { hash } = file;
  try {
    if (!(await fromBucket(file, signal))) return false;
    logger.warn({ hash }, "a stored file was damaged and is now read from the bucket");
    return true;
  } catch (error) {
    signal.throwIfAborted();
    logger.info({ err: error, hash }, "could not repair a damaged file from the bucket");
    return false;
  }
}
