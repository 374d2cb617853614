/**
 * Repairs what a former primary did to records and backups after it was replaced. A machine whose clocks stood still wakes
 * with a valid confirmation, so it can sign records for some seconds. A primary that an administrator has confirmed also
 * makes backups. See docs/internals/fencing.md.
 */
import type { ReturningMembers } from "../../features/primary-services.ts";
import { versionIn } from "../../federation/mirrors/owner/known-versions.ts";
import type { WithCopies } from "./copies.ts";

export function returningMembers({ loaded, publishing, buckets, logger }: WithCopies): ReturningMembers {
  const term = loaded.assigned?.started.term ?? 0;
  const following = new Set<string>();
  /** By member: the versions of records that it has sent, by collection. */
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
    // A member follows only after it has sent all its changes.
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
