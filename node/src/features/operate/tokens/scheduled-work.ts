/** Finds the crawls that were last saved with a token, and go on after it is revoked. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { ENTRY_KINDS } from "../../../contract/settings/kinds.ts";
import { personOf } from "../../../web/login/logins.ts";
import type { PersonalToken } from "../../../web/login/personal-tokens.ts";

export interface ScheduledWork {
  /** The ids of crawls and campaigns. */
  readonly scheduledCrawls: string[];
  /** The collections of sites. */
  readonly scheduledSitesIn: string[];
}

export function scheduledWork(
  { settings, edits }: Pick<ArchiveServices, "settings" | "edits">,
  tokens: readonly PersonalToken[],
): ScheduledWork {
  const authors = new Set(tokens.map((token) => personOf(token).name));
  const saved = <K extends "crawls" | "siteCare">(kind: K) => {
    const stored = edits.cached(ENTRY_KINDS[kind].editKind);
    return settings
      .entries(kind)
      .filter(({ key, owner }) => owner === "user" && authors.has(stored.get(key)?.author ?? ""));
  };
  const sites = saved("siteCare").filter(
    ({ value: { frequency = "never" } }) => frequency !== "never" && frequency !== "once",
  );
  return {
    scheduledCrawls: saved("crawls").flatMap(({ key, value }) => (value.schedule === undefined ? [] : key)),
    scheduledSitesIn: [...new Set(sites.map(({ value }) => value.collection))],
  };
}
