/** Copies from other archives that have failed. They cannot be deleted, so they count for a week, or until they are repeated. */
import { DAY_MS } from "../../../contract/time-units.ts";
import { inEnglish } from "../../../web/ui/language.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import type { ArchiveCopies } from "./archive-copies.ts";
import { PATHS, TEXTS } from "./pages.ts";

export const archiveCopyProblems: ProblemSource<{ readonly archiveCopies: Pick<ArchiveCopies, "all"> }> = (
  { archiveCopies },
  { language },
) =>
  [...Map.groupBy(archiveCopies.all(), ({ collection, url }) => `${collection} ${url}`).values()].flatMap(([last]) => {
    if (last?.state !== "failed" || Date.now() - Date.parse(last.started_at) > 7 * DAY_MS) return [];
    const { card, states } = TEXTS[language];
    const named = { name: `${card.title}: ${last.url}`, path: PATHS.list, state: states.failed };
    return { ...named, level: "archive-copy-failed", reason: last.problem && inEnglish(last.problem) };
  });
