/** Asks for the next run of sites. Callers check the roles. */
import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import type { Services } from "../../../services.ts";

/** A site on trial has no ordinary runs, so it is tried again. */
export async function noteRunRequests(
  { siteRuns, siteHistories }: Pick<Services, "siteRuns" | "siteHistories">,
  records: readonly SiteRecord[],
  author: string,
  withTraps?: boolean,
): Promise<void> {
  const [tried, ordinary] = [records.filter((one) => one.isOnTrial), records.filter((one) => !one.isOnTrial)];
  await siteRuns.trials.request(tried, author, withTraps);
  await siteHistories.update(ordinary, (history) => ({ ...history, requestedMs: Date.now(), withTraps }), author);
}
