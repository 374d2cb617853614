/** Turns the sites that the crawler has ended into entries of this archive's log. Pure. */

import type { SiteProgress } from "../../../../collect/crawl/sites/site-source.ts";
import { REPORT_LIMITS, type SiteEntry } from "../../../../protocol/campaign-reports.ts";
import { lacksFiles } from "../progress/facts.ts";
import type { VersionedOrder } from "./site-job.ts";

/**
 * A site whose files cannot be handed over is reported as refused, so that a person can assign it to another member.
 *
 * @param held - those of its files that the archive has
 */
export function siteEntryOf(
  progress: SiteProgress,
  { order, version }: VersionedOrder,
  held: ReadonlySet<string>,
  ended: number,
): SiteEntry {
  const { site, result = "interrupted", pages, bytes, failed, problems, files } = progress;
  const entry = { kind: "site", site, version, ended, ...(order.browser === true && { browser: true }) } as const;
  const flaw = lacksFiles({ result, pages, files }) ? "nothing of it was stored" : flawOf(files, held);
  if (flaw !== undefined) {
    return { ...entry, result: "unreachable", pages: 0, bytes: 0, failed: 0, problems: {}, files: [], detail: flaw };
  }
  // Released members know no result for it, and the reason is not for all of them. `robots` ends a site without a refusal.
  if (result === "skipped") return { ...entry, result: "robots", pages, bytes, failed, problems, files: [...files] };
  const detail = progress.detail !== undefined && { detail: progress.detail };
  return { ...entry, result, pages, bytes, failed, problems, files: [...files], ...detail };
}

function flawOf(files: SiteProgress["files"], held: ReadonlySet<string>): string | undefined {
  if (files.length > REPORT_LIMITS.files) return `the site has more than ${REPORT_LIMITS.files} files`;
  return files.every(({ hash }) => held.has(hash)) ? undefined : "its crawler no longer has its files";
}
