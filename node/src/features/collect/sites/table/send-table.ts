/** Gathers and sends the table of a collection's sites. */
import type { FastifyReply } from "fastify";
import type { Static } from "typebox";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import type { FeatureNeeds } from "../needs.ts";
import { SITE_TABLE_OPERATIONS } from "./operations.ts";
import { placeOf } from "./staff-place.ts";
import { ROWS_PER_PAGE, type TableNotices, tablePage } from "./table-page.ts";
import { type View, viewOf } from "./view-fields.ts";

const { call } = callsOf(SITE_TABLE_OPERATIONS);

export async function sendTable(
  options: FeatureNeeds,
  reply: FastifyReply,
  asked: Static<typeof View>,
  notices: TableNotices,
): Promise<FastifyReply> {
  const { request } = reply;
  const [{ collection }, view] = [asked, viewOf(asked)];
  const { sites: all, ...counts } = await call(options, request, "site-table", { collection, ...view });
  const page = Math.min(asked.page ?? 1, Math.ceil(all.length / ROWS_PER_PAGE) || 1);
  const sites = all.slice((page - 1) * ROWS_PER_PAGE, page * ROWS_PER_PAGE);
  const shown = {
    ...placeOf(options, request, collection, sites),
    ...notices,
    view: { ...view, page },
    table: { ...counts, sites },
    nowMs: Date.now(),
  };
  return sendPage(reply, (language) => tablePage(shown, language));
}
