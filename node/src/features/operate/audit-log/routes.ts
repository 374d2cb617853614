/** `/changes`: the audit log; `/changes.csv` for spreadsheets. */

import { Readable } from "node:stream";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { csvLine, csvStart } from "../../../web/responses/csv.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { onPrimary } from "../../member-routes.ts";
import { changesPage, TEXTS } from "./pages.ts";

export interface ChangePagesOptions {
  readonly changes: AuditLogService;
}

export const changePageRoutes = onPrimary<ChangePagesOptions>(async (app, { changes }) => {
  app.get(
    "/changes",
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "monitoring", position: 50 } }),
    async (_request, reply) => {
      const latest = await changes.latest();
      return sendPage(reply, (language) => changesPage(latest, language));
    },
  );

  app.get("/changes.csv", pageRoute(ADMINISTRATION), async (request, reply) =>
    reply
      .type("text/csv; charset=utf-8")
      .headers({ "content-disposition": 'attachment; filename="changes.csv"', "cache-control": "no-store" })
      .send(Readable.from(csvOf(changes, csvStart(request.headers)))),
  );
});

async function* csvOf(changes: AuditLogService, start: string): AsyncGenerator<string, void> {
  yield start + csvLine(["time", "author", "action", "collection", "subject"]);
  for await (const { at, author, action, collection = "", subject } of changes.all()) {
    yield csvLine([at, author, action, collection, subject]);
  }
}
