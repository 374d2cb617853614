/** Sends the page for a URL that is not in a collection, with the other collections that have it. */

import type { FastifyReply } from "fastify";
import { surt } from "../../../archive/captures/surt.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import { DAY_SECONDS } from "../../../contract/time-units.ts";
import { allCaptures } from "../../../model/captures/listed-captures.ts";
import { reportArchives } from "../../../web/responses/missing-archives.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { widerView } from "../../../web/responses/restricted-page.ts";
import { sendPage, wantsPage } from "../../../web/responses/send-page.ts";
import { excludedNotice, notArchivedPage, withdrawnNotice } from "../../../web/ui/problem-page.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";

export async function sendNotArchived(
  reply: FastifyReply,
  { view, url }: { readonly view: ViewReader; readonly url: string },
  { access, callerOf, services }: ConsoleRoutesOptions,
  signal: AbortSignal,
): Promise<FastifyReply> {
  const missing = reportArchives(reply, view);
  const where = missing.length > 0 ? "in none of the archives that responded" : "not in the collection";
  if (!wantsPage(reply.request)) throw new HttpProblem("capture-unknown", `this URL is ${where}`);
  const withdrawn = services.withdrawnPages.noticeFor(view.collections, url);
  if (withdrawn !== undefined) {
    const withdrawnAt = withdrawn.isDateUnknown ? undefined : withdrawn.withdrawnAt;
    return sendPage(reply.code(410), (language) => withdrawnNotice(url, withdrawnAt, language));
  }
  const restriction = services.collectionList.restrictionOf(view.collections, url);
  if (restriction?.kind === "excluded") {
    return sendPage(reply.code(403), (language) => excludedNotice(view.name, url, language));
  }
  // Any withdrawal of the page is a silent one by now. Its erasure also withdraws files, whose notice would reveal it.
  const isSilent = (name: string) =>
    services.collectionList.descriptionOf(name).isSilent === true ||
    services.withdrawnPages.hiddenIn(name)?.hides(surt(url), undefined) === true;
  const notifying = view.collections.filter((name) => !isSilent(name));
  const removed = await services.withdrawals.ofUrl(notifying, url, signal);
  if (removed !== undefined)
    return sendPage(reply.code(410), (language) =>
      withdrawnNotice(url, removed.isDateUnknown ? undefined : removed.withdrawnAt, language),
    );
  const embargoDays = restriction && Math.ceil(restriction.seconds / DAY_SECONDS);
  const others = access.allReadable(callerOf(reply.request)).filter(({ name }) => !view.collections.includes(name));
  const query = { url, matchType: "exact", fields: "timestamp", limit: "1" } as const;
  const found = await Promise.all(
    others.map(async ({ name }) =>
      (await allCaptures(view.reader.local(name), query, signal)).length > 0 ? [name] : [],
    ),
  );
  const archives = view.otherArchives();
  const wider = widerView(view);
  const shown = { collection: view.name, url, elsewhere: found.flat(), embargoDays, missing, archives };
  return sendPage(reply.code(404), (language) => notArchivedPage({ ...shown, wider }, language));
}
