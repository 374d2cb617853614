/**
 * When a replaced primary rejoins as a replica, supersedes the collection records and backups that it made after it was
 * replaced. A frozen machine whose clocks stood still wakes up believing that it may still write, and can sign records for
 * some seconds. If an administrator has confirmed it as the primary by hand, it also makes backups. See
 * docs/internals/fencing.md.
 */
import type { ReturningMembers } from "../../features/primary-services.ts";
import { versionIn } from "../../federation/mirrors/owner/known-versions.ts";
import type { WithCopies } from "./copies.ts";

export function returningMembers({ loaded, publishing, buckets, logger }: WithCopies): ReturningMembers {
  const term = loaded.assigned?.started.term ?? 0;
  const following = new Set<string>();
  /** For each former primary, and then by collection: the versions of collection records that it has reported as signed. */
  const returned = new Map<string, Map<string, Set<number>>>();
  return {
    term,
    onEdits: (member, edits) => {
      following.delete(member);
      const versions = returned.get(member) ?? new Map<string, Set<number>>();
      returned.set(member, versions);
      for (const { collection, version } of edits.flatMap((edit) => versionIn(edit) ?? []))
        versions.set(collection, (versions.get(collection) ?? new Set<number>()).add(version));
    },
    // Called when a replica follows this primary. A former primary does so only after it has sent all its changes, so its
    // entry in `returned` is complete by now.
    onFollowing: (member) => {
      if (term === 0 || following.has(member)) return;
      following.add(member);
      buckets.supersedeForeignBackups();
      for (const [collection, versions] of returned.get(member) ?? [])
        void publishing.recovery
          .afterMerge(collection, versions)
          .catch((err: unknown) => logger.warn({ err, collection }, "cannot replace the record of a former primary"));
      returned.delete(member);
    },
  };
}
