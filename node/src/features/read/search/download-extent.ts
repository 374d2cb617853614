/** How a download of search results says that it lacks hits. Pure. */
import type { FederatedResponse } from "../../../archive/archive.ts";
import { COMPLETE_STATUSES } from "../../../model/search/omitted-archives.ts";

/** Whether an archive contributed less completely to a later batch of hits than to the first. */
export function lacksArchivesOf(first: FederatedResponse, later: FederatedResponse): boolean {
  const reports = new Map([later.coverage.local, ...later.peers].map((report) => [report.node_id, report]));
  return [first.coverage.local, ...first.peers].some(({ node_id, status, returned }) => {
    const now = reports.get(node_id);
    if (COMPLETE_STATUSES.has(now?.status ?? "")) return false;
    return COMPLETE_STATUSES.has(status) || (returned > 0 && (now?.returned ?? 0) === 0);
  });
}

/**
 * A note within the file would be taken for a result. So people are told by the file's name, and programs by a header.
 *
 * @param hits - number of hits in the file
 * @param withoutContent - number of them whose content the file lacks
 */
export function downloadHeaders(
  response: FederatedResponse,
  hits: number,
  suffix: string,
  withoutContent = 0,
): Record<string, string> {
  const { total, totalIsLowerBound, totalEstimate, coverage, peers } = response;
  const expected = totalEstimate === undefined ? `${total}` : `about-${totalEstimate}`;
  const failed = [coverage.local, ...peers].filter(({ status }) => !COMPLETE_STATUSES.has(status)).length;
  const lacks = [
    ...(hits < (totalEstimate ?? total) ? [`first-${hits}-of-${expected}`] : []),
    ...(failed > 0 ? ["not-all-archives"] : []),
  ];
  // For example, peers were not asked, or very common words were ignored.
  if (lacks.length === 0 && totalIsLowerBound) lacks.push("incomplete");
  if (withoutContent > 0) lacks.push(`${withoutContent}-without-content`);
  // Such a file may have too many hits, which is no lack.
  const extra = [coverage.local, ...peers].some(({ inexact }) => inexact === true) ? ["with-other-word-forms"] : [];
  return {
    "content-disposition": `attachment; filename="${["search", ...lacks, ...extra].join("-")}.${suffix}"`,
    ...(lacks.length === 0 ? {} : { "results-incomplete": lacks.join(", ") }),
  };
}
