/** Memento and CDX archives whose last requests failed, so that their captures are missing from results. */
import type { OtherArchiveClients } from "../../../federation/other-archives/clients.ts";
import { inEnglish } from "../../../web/ui/language.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import { PATHS, TEXTS } from "./pages.ts";

export const otherArchiveProblems: ProblemSource<{ readonly otherArchives: OtherArchiveClients }> = (
  needs,
  { language },
) =>
  needs.otherArchives.all().flatMap((archive) => {
    const { state, problem } = archive.health();
    if (state !== "failing") return [];
    const named = { name: archive.address.name, path: PATHS.list, state: TEXTS[language].states[state] };
    return { ...named, level: "other-archive-failing", reason: problem && inEnglish(problem) };
  });
