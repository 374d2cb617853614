/** Tells the operator which of its Memento and CDX archives apply, and tests them, so that their status is evidence. */
import type { Settings } from "../../archive/settings/settings.ts";
import type { AdminOtherArchive } from "../../contract/admin/admin-api.ts";
import { documentDigest } from "../../contract/documents/sequenced-documents.ts";
import type { OtherArchiveClients } from "../../federation/other-archives/clients.ts";
import type { OtherArchive } from "../../federation/other-archives/other-archive.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";

/** An archive is tested only while the operator asks, and only if no other request has shown its state. */
const CHECK_MS = { reachable: 3_600_000, other: 60_000, limit: 40_000 } as const;
const PROBLEM_CHARS = 512;

export function createOtherArchivesReport(
  settings: Pick<Settings, "of">,
  archives: Pick<OtherArchiveClients, "get">,
  draining: AbortSignal,
): () => AdminOtherArchive[] {
  const checkedAtMs = new WeakMap<OtherArchive, number>();
  const checkIfDue = (archive: OtherArchive) => {
    const { state, answeredAtMs = 0 } = archive.health();
    const lastMs = checkedAtMs.get(archive);
    const waitMs = state === "reachable" ? CHECK_MS.reachable : CHECK_MS.other;
    if (lastMs !== undefined && Date.now() - Math.max(lastMs, answeredAtMs) < waitMs) return;
    checkedAtMs.set(archive, Date.now());
    archive.check(anySignal([draining, AbortSignal.timeout(CHECK_MS.limit)])).catch(() => undefined);
  };
  return () =>
    [...(settings.of("operator", "otherArchives")?.values() ?? [])].map((entry) => {
      const archive = archives.get(entry.id);
      if (archive !== undefined) checkIfDue(archive);
      const { state = "suspended", problem } = archive?.health() ?? {};
      const cause = problem === undefined ? {} : { problem: problem.slice(0, PROBLEM_CHARS) };
      return { id: entry.id, digest: documentDigest(entry), state, ...cause };
    });
}
