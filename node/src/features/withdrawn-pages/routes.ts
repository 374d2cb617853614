/** `/withdraw-page`: hides captures by their address, with a reason, and shows them again. */

import Type from "typebox";
import { hasRole } from "../../archive/caller.ts";
import { type AddressInTime, addressProblem, withdrawnSite } from "../../contract/address-in-time.ts";
import { MAX_DATE_CHARS, parseBounds } from "../../contract/date-input.ts";
import { addressOfSite, parseSite, siteFinder } from "../../contract/site-address.ts";
import { type SiteRecord, startUrlOf } from "../../contract/site-record.ts";
import { adminIn } from "../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { CollectionName } from "../../web/responses/schemas.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import { call, previewCall } from "../calls.ts";
import type { Routes } from "../feature.ts";
import { REVIEW } from "../previews/pages.ts";
import { sendReview } from "../previews/send-review.ts";
import { withdrawnBy } from "./api.ts";
import {
  listPath,
  type TypedAddress,
  WITHDRAWN_PAGES_PATH,
  type WithdrawnPagesPage,
  withdrawnPagesPage,
  withdrawnPagesPath,
} from "./pages.ts";

const typedTime = Type.String({ default: "", maxLength: MAX_DATE_CHARS });
const PageNumber = Type.Integer({ minimum: 1, maximum: 1_000_000, default: 1 });
const Typed = Type.Object({
  collection: CollectionName,
  address: Type.String({ default: "", maxLength: 2048 }),
  from: typedTime,
  to: typedTime,
});
/** `done`: the id of the withdrawal that was just made. */
const Query = Type.Object({
  ...Typed.properties,
  done: Type.Optional(Type.String({ maxLength: 64 })),
  page: PageNumber,
});
const Form = Type.Object({
  ...Typed.properties,
  reason: Type.String({ minLength: 1, maxLength: 500 }),
  /** Checkboxes. */
  tell: Type.Optional(Type.String()),
  ask: Type.Optional(Type.String()),
});
const Restored = Type.Object({ collection: CollectionName, page: PageNumber, id: Type.String({ maxLength: 64 }) });

export const withdrawnPagesRoutes: Routes = async (app, options) => {
  const { access, callerOf, withdrawnPages } = options;

  app.get(
    WITHDRAWN_PAGES_PATH,
    pageRoute(adminIn("query.collection"), { querystring: Query }),
    async (request, reply) => {
      const { formToken } = request;
      const caller = callerOf(request);
      const { collection } = request.query;
      const typed = request.query;
      const signal = requestSignal(request);
      const { refusal, asked } = readTyped(typed);
      const preview =
        asked &&
        (await previewCall(options, request, "withdraw-page", { collection, ...asked, reason: "not typed yet" }));
      const withdrawn = withdrawnPages.of(collection);
      const done = withdrawn.find(({ id }) => id === typed.done);
      const hidden = done && (await withdrawnPages.covered(collection, done, signal));
      const readable = access.allReadable(caller);
      const stillIn = done ? await withdrawnPages.stillShownIn(collection, done, readable, signal) : [];
      const mayAskPeers = hasRole(caller, "administrator");
      const page = {
        collection,
        typed,
        preview,
        innerSites: sitesInside(typed.address, options.siteRecords.list(collection)),
        refusal,
        hidden,
        stillIn,
        withdrawn,
        pageNumber: typed.page,
        mayAskPeers,
        formToken,
      };
      return sendPage(reply, (language) => withdrawnPagesPage(page, language));
    },
  );

  app.post(WITHDRAWN_PAGES_PATH, formRoute(adminIn("body.collection"), { body: Form }), async (request, reply) => {
    const { collection, reason, tell, ask } = request.body;
    const choices = { tellReaders: tell !== undefined, askPeers: ask !== undefined };
    const withdrawal = { collection, ...withdrawnBy(request.body), reason, ...choices };
    const { id } = await call(options, request, "withdraw-page", withdrawal);
    return reply.redirect(`${withdrawnPagesPath(collection)}&done=${id}`, 303);
  });

  app.post(
    `${WITHDRAWN_PAGES_PATH}/restore${REVIEW}`,
    formRoute(adminIn("body.collection"), { body: Restored }),
    async (request, reply) => {
      const { collection, id, page } = request.body;
      const back = listPath(collection, page);
      const subject = withdrawnPages.of(collection).find((one) => one.id === id)?.address;
      if (subject === undefined) return reply.redirect(back, 303);
      const effects = await previewCall(options, request, "withdrawn-page-restore", { collection, id });
      return sendReview(reply, { effects, question: "restore", subject, back });
    },
  );

  app.post(
    `${WITHDRAWN_PAGES_PATH}/restore`,
    formRoute(adminIn("body.collection"), { body: Restored }),
    async (request, reply) => {
      const { collection, id } = request.body;
      // Another user may have done it in the meantime.
      if (withdrawnPages.of(collection).some((page) => page.id === id))
        await call(options, request, "withdrawn-page-restore", { collection, id });
      return reply.redirect(listPath(collection, request.body.page), 303);
    },
  );
};

function sitesInside(address: string, records: readonly SiteRecord[]): readonly string[] {
  const { site } = parseSite(withdrawnSite(address.trim()) ?? "");
  if (site === undefined) return [];
  const find = siteFinder([site]);
  return records.flatMap((one) => (one.address !== addressOfSite(site) && find(startUrlOf(one)) ? one.address : []));
}

/** Neither is set until an address is typed. */
function readTyped(typed: TypedAddress): { refusal?: WithdrawnPagesPage["refusal"]; asked?: AddressInTime } {
  if (typed.address === "") return {};
  const refusal = refusalOf(typed);
  return refusal === undefined ? { asked: withdrawnBy(typed) } : { refusal };
}

function refusalOf(typed: TypedAddress): WithdrawnPagesPage["refusal"] {
  const period = parseBounds(typed);
  if ("cause" in period) return period;
  return addressProblem({ address: typed.address.trim() }) === undefined ? undefined : "url";
}
