/** `/_site/hide`: confirms and carries out the response to a takeover. */
import Type from "typebox";
import { SITE_URL } from "../../../../contract/collections/site-address.ts";
import { siteWithdrawalAddress } from "../../../../model/takedowns/address-in-time.ts";
import { contributorIn } from "../../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../../web/requests/page-routes.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import { sitesInside } from "../../../curate/takedowns/pages/inner-sites.ts";
import { onPrimary } from "../../../member-routes.ts";
import type { FeatureNeeds } from "../needs.ts";
import { HIDE_PATH, tablePath } from "../table/paths.ts";
import { placeOf } from "../table/staff-place.ts";
import { View, viewOf } from "../table/view-fields.ts";
import { SITE_TAKEOVER_OPERATIONS, takeoverOf } from "./operations.ts";
import { takeoverPage } from "./pages.ts";

const { call, previewCall } = callsOf(SITE_TAKEOVER_OPERATIONS);

const Query = Type.Object({ ...View.properties, host: Type.String(SITE_URL) });
const Form = Type.Object({
  ...Query.properties,
  do: Type.Enum(["hide", "ask"]),
  sinceMs: Type.Number(),
  reason: Type.String({ default: "", maxLength: 500 }),
});

export const takeoverRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  app.get(HIDE_PATH, pageRoute(contributorIn("query.collection"), { querystring: Query }), async (request, reply) => {
    const { query } = request;
    const { collection, host: address } = query;
    const { record } = takeoverOf(options, { collection, address });
    const status = options.siteHistories.statusOf(record);
    const place = placeOf(options, request, collection, [{ address: record.address, status }]);
    const page = {
      ...place,
      view: { ...viewOf(query), ...(query.page && { page: query.page }) },
      record,
      status,
      effects: place.mayHide ? await previewCall(options, request, "site-hide", { collection, address }) : undefined,
      innerSites: sitesInside(siteWithdrawalAddress(record.address), options.siteRecords.list(collection)),
    };
    return sendPage(reply, (language) => takeoverPage(page, language));
  });

  app.post(HIDE_PATH, formRoute(contributorIn("body.collection"), { body: Form }), async (request, reply) => {
    const { body } = request;
    const { collection, host: address, sinceMs } = body;
    const reason = body.reason.trim();
    if (body.do === "ask") await call(options, request, "site-ask-to-hide", { collection, address, sinceMs });
    else await call(options, request, "site-hide", { collection, address, sinceMs, ...(reason && { reason }) });
    return reply.redirect(tablePath(collection, { ...viewOf(body), page: body.page, done: 1, after: body.do }), 303);
  });
});
