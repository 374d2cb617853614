/**
 * Asks an archive that speaks Memento or CDX about the sites of a check, one after another. There is no time limit for
 * the whole list, because its client keeps to the archive's pace and pauses.
 */

import { surt } from "../../../archive/captures/surt.ts";
import { summaryOf } from "../../../archive/catalog/sites/site-keys.ts";
import type { SiteSummary } from "../../../archive/services/site-summaries.ts";
import type { Withheld } from "../../../archive/withdrawals/withheld.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import type { OtherArchiveClients } from "../../../federation/other-archives/clients.ts";
import { OtherArchiveError } from "../../../federation/other-archives/errors.ts";
import type { ListQuery, OtherArchive, OtherCapture } from "../../../federation/other-archives/other-archive.ts";
import { withScheme } from "../../../model/input/with-scheme.ts";
import type { Answers } from "./answers.ts";
import type { Question } from "./ask-archives.ts";
import { MAX_ROWS, pagesAmong, siteQueryOf } from "./cdx-pages.ts";
import { CoverageError } from "./errors.ts";
import type { ListedSite } from "./site-list.ts";

export interface OtherAskingDeps {
  readonly otherArchives: Pick<OtherArchiveClients, "get">;
  readonly withheld: Withheld;
}

/** Archives refuse single sites. After this many failures in a row, the archive counts as down. */
const MAX_FAILURES = 5;
/** A TimeMap begins with the oldest capture, so more of it is read. */
const MAX_MEMENTOS = 50_000;

/** Never rejects: failures are recorded in the answers. */
export async function askOtherArchive(
  deps: OtherAskingDeps,
  question: Question,
  answers: Answers,
  signal: AbortSignal,
): Promise<void> {
  let problem: string | undefined;
  try {
    problem = await askAll(deps, question, answers, signal);
  } catch (error) {
    problem = signal.aborted ? "the check was stopped" : messageOf(error);
  }
  answers.problem = problem;
  if (problem !== undefined) answers.state = "failed";
  else answers.state = answers.archive.protocol === "memento" ? "start-pages" : "answered";
}

/** @returns why some sites have no answer */
async function askAll(deps: OtherAskingDeps, question: Question, answers: Answers, signal: AbortSignal) {
  let problem: string | undefined;
  let failures = 0;
  const { nodeId: id } = answers.archive;
  for (const [at, site] of question.sites.entries()) {
    signal.throwIfAborted();
    const archive = deps.otherArchives.get(id);
    if (archive === undefined) throw new CoverageError("ARCHIVE_UNKNOWN", { id });
    try {
      answers.set(
        at,
        await summarise(archive, site, (found) => deps.withheld(found, signal, question.audience), signal),
      );
      failures = 0;
    } catch (error) {
      failures += 1;
      if (!(error instanceof OtherArchiveError) || failures === MAX_FAILURES) throw error;
      problem ??= `${site.site}: ${error.message}`;
    }
  }
  return problem;
}

type Withhold = (captures: readonly { urlkey: string; timestamp: string }[]) => Promise<ReadonlySet<unknown>>;

/** A start page shows that a site is held. Its absence from a TimeMap shows nothing, because there may be other pages. */
async function summarise(
  archive: OtherArchive,
  site: ListedSite,
  withhold: Withhold,
  signal: AbortSignal,
): Promise<SiteSummary> {
  const isTimeMap = archive.address.protocol === "memento";
  const query: ListQuery = isTimeMap ? { url: withScheme(site.site), match: "exact" } : siteQueryOf(site);
  const { rows, hasMore } = await firstRows(archive.list(query, signal), isTimeMap ? MAX_MEMENTOS : MAX_ROWS);
  const pages = (isTimeMap ? rows : pagesAmong(rows, site.key)).map(({ urlkey, timestamp }) => ({ urlkey, timestamp }));
  const withheld = await withhold(pages);
  return summaryOf(
    pages.filter((one) => !withheld.has(one)),
    isTimeMap || hasMore,
  );
}

async function firstRows(parts: ReturnType<OtherArchive["list"]>, most: number) {
  const rows: (OtherCapture & { readonly urlkey: string })[] = [];
  try {
    for await (const part of parts) {
      for (const one of part) rows.push({ ...one, urlkey: surt(one.url) });
      if (rows.length >= most) break;
    }
    return { rows, hasMore: rows.length >= most };
  } catch (error) {
    if (rows.length > 0 && error instanceof OtherArchiveError && error.code === "INCOMPLETE")
      return { rows, hasMore: true };
    throw error;
  }
}
