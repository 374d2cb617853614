/** Repairs the missing and damaged files of one member of an archive from the others. */
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import type { CatalogFile } from "../integrity/file-integrity.ts";
import { type RepairFile, repairFiles } from "../integrity/repair-files.ts";
import { adoptPlaces } from "../locations/in-place/shared-places.ts";
import type { StoredFiles } from "../services/stored-files.ts";
import type { BlobStore } from "../storage/blob-store.ts";
import { StorageError } from "../storage/errors.ts";
import type { Primary } from "./primary.ts";

export interface MemberRepairParts {
  /** Of a read replica: its primary. Of a primary: its read replicas, some of which may not exist. */
  readonly members: readonly (Pick<Primary, "file"> & { readonly close?: () => Promise<void> })[];
  readonly stored: Pick<StoredFiles, "damaged" | "sizeOf" | "check" | "repair">;
  readonly blobs: Pick<BlobStore, "checkRoom" | "receive" | "locations">;
  readonly logger: Pick<Logger, "error" | "warn" | "debug">;
}

const AGAIN_MS = 10 * 60_000;

export function createMemberRepair(parts: MemberRepairParts): Component {
  const lifetime = new AbortController();
  let repairing: Promise<void> | undefined;
  return {
    name: "repair from other members",
    start: async () => {
      if (parts.members.length === 0) return;
      repairing = repairFiles(
        {
          ...parts,
          beginPass: () => repairPass(parts),
          found: () => {},
          againMs: AGAIN_MS,
          monotonicMs: () => performance.now(),
        },
        lifetime.signal,
      );
    },
    stop: async () => {
      lifetime.abort(new DOMException("the node is stopping", "AbortError"));
      await repairing;
      for (const member of parts.members) await member.close?.();
    },
  };
}

/** A member that cannot be reached is not asked again in the same pass. */
function repairPass(parts: MemberRepairParts): RepairFile {
  const reachable = new Set(parts.members);
  return async (file, signal) => {
    for (const member of reachable) {
      const isRepaired = await repairFromMember(parts, member, file, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        if (error instanceof StorageError) throw error;
        if (error instanceof PeerError && error.code !== "BAD_ANSWER") reachable.delete(member);
        parts.logger.debug({ err: error, hash: file.hash }, "could not repair a damaged file from this member");
        return false;
      });
      if (isRepaired) return true;
    }
    return false;
  };
}

/** @returns whether the file is intact here now */
export async function repairFromMember(
  {
    stored,
    blobs,
    logger,
  }: {
    readonly stored: Pick<StoredFiles, "check" | "repair">;
    readonly blobs: MemberRepairParts["blobs"];
    readonly logger: Pick<Logger, "warn">;
  },
  member: Pick<Primary, "file">,
  { hash, size }: CatalogFile,
  signal: AbortSignal,
): Promise<boolean> {
  const state = await blobs.locations.stateOf(hash);
  if (state !== undefined || !blobs.locations.inPlace.exists) await blobs.checkRoom(size);
  const body = await member.file(hash, signal);
  if (body === undefined) return false;
  if ("places" in body) {
    // The other member reads the same source, which helps only if this one has forgotten the place.
    if (state !== undefined) return false;
    adoptPlaces(blobs.locations.inPlace, hash, body.places);
    return stored.check(hash, signal);
  }
  const received = await blobs.receive(body, signal);
  try {
    const isRepaired = received.hash === hash && (await stored.repair(received));
    if (isRepaired && state?.source === undefined) logger.warn({ hash }, "repaired a damaged file from another member");
    return isRepaired;
  } finally {
    await received.discard({ named: false });
  }
}
