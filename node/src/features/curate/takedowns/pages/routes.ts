/** `/withdraw-page`: hides captures by their address, with a reason, and shows them again. */

import type { FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import { hasRole } from "../../../../archive/caller.ts";
import { withoutTracking } from "../../../../archive/captures/tracking-parameters.ts";
import type { WithdrawnPage } from "../../../../archive/services/withdrawal-service.ts";
import { withdrawalId } from "../../../../archive/withdrawals/withdrawn-pages.ts";
import { MAX_DATE_CHARS, parseBounds } from "../../../../contract/input/date-input.ts";
import { NO_EFFECTS } from "../../../../model/collections/effects.ts";
import { type AddressInTime, addressProblem, isPrefix } from "../../../../model/takedowns/address-in-time.ts";
import { originOf } from "../../../../web/links.ts";
import { linkedPage } from "../../../../web/requests/capture-link.ts";
import { adminIn } from "../../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../../web/requests/request-signal.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import { onPrimary } from "../../../member-routes.ts";
import type { Services } from "../../../services.ts";
import type { ShownEffects } from "../../change-previews/effect-items.ts";
import { REVIEW } from "../../change-previews/pages.ts";
import { sendReview } from "../../change-previews/send-review.ts";
import { combined } from "../content-effects.ts";
import { revisitsLostWith } from "../erasures/effects.ts";
import { ERASURE_OPERATIONS } from "../erasures/operations.ts";
import { sameContentNotes } from "../erasures/remaining-copies.ts";
import type { FeatureNeeds } from "../needs.ts";
import { recordPath } from "../records/pages.ts";
import { withdrawnBy } from "./api.ts";
import { tickedIn } from "./checklist-items.ts";
import { sitesInside } from "./inner-sites.ts";
import { WITHDRAWN_PAGE_OPERATIONS } from "./operations.ts";
import {
  ERASE_PATH,
  listPath,
  PAGE_SIZE,
  revisitsConsent,
  type TypedAddress,
  WITHDRAWN_PAGES_PATH,
  type WithdrawnPagesPage,
  withdrawnPagesPage,
  withdrawnPagesPath,
} from "./pages.ts";

const { call, previewCall } = callsOf({ ...ERASURE_OPERATIONS, ...WITHDRAWN_PAGE_OPERATIONS });

const typedTime = Type.String({ default: "", maxLength: MAX_DATE_CHARS });
const PageNumber = Type.Integer({ minimum: 1, maximum: 1_000_000, default: 1 });
const Typed = Type.Object({
  collection: CollectionName,
  address: Type.String({ default: "", maxLength: 2048 }),
  from: typedTime,
  to: typedTime,
});
/** `done`: the id of the withdrawal that was just made. `after` and `revisits` let searches finish that were cut short. */
const Query = Type.Object({
  ...Typed.properties,
  done: Type.Optional(Type.String({ maxLength: 64 })),
  after: Type.Optional(Type.String({ maxLength: 2048 })),
  revisits: Type.Optional(Type.Literal("all")),
  page: PageNumber,
});
const Form = Type.Object({
  ...Typed.properties,
  reason: Type.String({ minLength: 1, maxLength: 500 }),
  /** Checkboxes. */
  tell: Type.Optional(Type.String()),
  skip: Type.Optional(Type.String()),
  loseRevisits: Type.Optional(Type.String()),
  ask: Type.Optional(Type.String()),
});
const Restored = Type.Object({ collection: CollectionName, page: PageNumber, id: Type.String({ maxLength: 64 }) });

export const pageWithdrawalFormRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { access, callerOf, sites, withdrawnPages } = options;

  /** Complainants send links into the archive. Such a link means the page that it shows, unless it was captured itself. */
  const meantAddress = async (
    request: FastifyRequest,
    { collection, address }: { readonly collection: string; readonly address: string },
    signal: AbortSignal,
  ): Promise<string> => {
    const link = URL.parse(address);
    // Only the index knows the site of a shortened host name.
    await sites?.resolve(link?.host, options, () => signal);
    const origin = sites?.requested(link?.host)?.site.origin;
    const ownHosts = [request.hostname, URL.parse(originOf(request))?.hostname];
    const meant = link && origin ? origin + link.pathname + link.search : linkedPage(address, ownHosts)?.url;
    if (meant === undefined || addressProblem({ address }) !== undefined) return address;
    return (await withdrawnPages.covered(collection, { address }, signal)).captures > 0 ? address : meant;
  };

  app.get(
    WITHDRAWN_PAGES_PATH,
    pageRoute(adminIn("query.collection"), { querystring: Query }),
    async (request, reply) => {
      const { formToken } = request;
      const caller = callerOf(request);
      const { collection, after } = request.query;
      const signal = requestSignal(request);
      const address = await meantAddress(request, { collection, address: request.query.address.trim() }, signal);
      // A pasted link means its page, whose withdrawal covers the tracking parameters too.
      const typed = { ...request.query, address: isPrefix(address) ? address : withoutTracking(address) };
      const { refusal, asked } = readTyped(typed);
      const preview =
        asked &&
        (await previewCall(options, request, "withdraw-page", { collection, ...asked, reason: "not typed yet" }));
      const countRevisits = typed.revisits === "all";
      const related =
        asked &&
        (await call(options, request, "withdrawn-page-related", { collection, ...asked, after, countRevisits }));
      const { revisits = 0, areRevisitsCut = false } = related ?? {};
      const withdrawn = withdrawnPages.of(collection);
      const done = withdrawn.find(({ id }) => id === typed.done);
      const hidden = done && (await hiddenWith(options, done, signal));
      const readable = access.allReadable(caller);
      const stillIn = done ? await withdrawnPages.stillShownIn(collection, done, readable, signal) : [];
      const mayAskPeers = hasRole(caller, "administrator");
      const page = {
        collection,
        typed,
        preview: preview && countRevisits ? { ...preview, revisits, areRevisitsCut } : preview,
        mayCountRevisits: !countRevisits && preview?.areRevisitsCut === true,
        innerSites: sitesInside(typed.address, options.siteRecords.list(collection)),
        related,
        repeated: withdrawn.find(
          (one) => one.address === asked?.address && one.from === asked.from && one.to === asked.to,
        ),
        erasures: await call(options, request, "erasure-list", { collection }),
        files: await options.withdrawals.takenDownIn(collection, PAGE_SIZE),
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

  /** The page of a form, and the ticked ones. @throws before anything is changed, if one of them is not allowed */
  const pagesIn = (request: FastifyRequest, form: Static<typeof Form>) => {
    const { reason, tell, ask, skip } = form;
    const pageAt = ({ collection, address }: Pick<typeof form, "collection" | "address">) => ({
      ...withdrawnBy({ ...form, address }),
      collection: access.manageable(callerOf(request), collection).name,
      reason,
      tellReaders: tell !== undefined,
      skipInCrawls: skip !== undefined,
      // A request names no collection, so peers are asked once for each address.
      askPeers: ask !== undefined && collection === form.collection,
    });
    return [pageAt(form), ...tickedIn(form).map(pageAt)] as const;
  };
  const countFiles = async (pages: ReturnType<typeof pagesIn>, signal: AbortSignal): Promise<number> => {
    const files = new Set<string>();
    for (const { collection, ...page } of pages) {
      const found = await options.pageFiles.search([page], { after: 0, only: collection }, signal);
      const hashes = found.files.map(({ hash }) => hash);
      for (const hash of await options.holdings.heldOf(collection, hashes, signal)) files.add(`${collection}/${hash}`);
    }
    return files.size;
  };
  /** The operation counts the revisits of one page, among which are those that are erased with it. */
  const losesNoOthers = async (request: FastifyRequest, pages: ReturnType<typeof pagesIn>): Promise<boolean> => {
    if (pages.length === 1) return false;
    const { revisits, areRevisitsCut } = await revisitsLostWith(options, pages, requestSignal(request));
    return revisits === 0 && !areRevisitsCut;
  };
  const takedownForm = () => formRoute(adminIn("body.collection"), { body: Form });

  app.post(WITHDRAWN_PAGES_PATH, takedownForm(), async (request, reply) => {
    const [page, ...ticked] = pagesIn(request, request.body);
    const { id, partOf = `${page.collection}/${id}` } = await call(options, request, "withdraw-page", page);
    for (const other of ticked) await call(options, request, "withdraw-page", { ...other, partOf });
    return reply.redirect(`${withdrawnPagesPath(page.collection)}&done=${id}`, 303);
  });

  app.post(`${ERASE_PATH}${REVIEW}`, takedownForm(), async (request, reply) => {
    const pages = pagesIn(request, request.body);
    const [first, ...ticked] = pages;
    const partOf = `${first.collection}/${withdrawalId(first)}`;
    const previews = [await previewCall(options, request, "erase-page", first)];
    for (const page of ticked) previews.push(await previewCall(options, request, "erase-page", { ...page, partOf }));
    const lost = pages.length > 1 && (await revisitsLostWith(options, pages, requestSignal(request)));
    const all = { ...NO_EFFECTS, ...combined(previews), ...lost } as ShownEffects;
    const reached = new Set(pages.map(({ collection }) => collection));
    // The pages may share their files and be copies of each other, so these counts cannot be added up.
    const isOfOne = (code: string) => (code === "files-rewritten" || code === "same-content") && pages.length > 1;
    const notes = all.notes.filter(
      ({ code, subject = "" }) => !isOfOne(code) && !(code === "still-in" && reached.has(subject)),
    );
    if (pages.length > 1) {
      const signal = requestSignal(request);
      const copies = await sameContentNotes(options, pages, { caller: callerOf(request), signal });
      const erasedFrom =
        reached.size === 1 ? [] : Array.from(reached, (subject) => ({ code: "erased-from", subject }) as const);
      notes.unshift(...erasedFrom, ...copies, {
        code: "files-rewritten",
        subject: String(await countFiles(pages, signal)),
      });
    }
    const partners = [...new Map(all.partners.map((one) => [JSON.stringify(one), one])).values()];
    const { collection, address } = first;
    return sendReview(reply, {
      effects: { ...all, notes, partners },
      question: "erasePage",
      subject: address,
      back: withdrawnPagesPath(collection, address),
      choices: all.revisits > 0 || all.areRevisitsCut ? revisitsConsent : undefined,
    });
  });

  app.post(ERASE_PATH, takedownForm(), async (request, reply) => {
    const [page, ...ticked] = pagesIn(request, request.body);
    const loseRevisits = request.body.loseRevisits !== undefined || (await losesNoOthers(request, [page, ...ticked]));
    using _together = options.erasures.gather();
    const { id, collection } = await call(options, request, "erase-page", { ...page, loseRevisits });
    const partOf = withdrawnPages.of(collection).find((one) => one.id === id)?.partOf ?? `${collection}/${id}`;
    for (const [at, other] of ticked.entries()) {
      try {
        await call(options, request, "erase-page", { ...other, loseRevisits, partOf });
      } catch (error) {
        // Otherwise these would stay readable, and the record would list only erased pages.
        for (const left of ticked.slice(at)) await call(options, request, "withdraw-page", { ...left, partOf });
        throw error;
      }
    }
    return await reply.redirect(recordPath(collection, id), 303);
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
});

/** The captures of a withdrawn page, and of those in its collection that were ticked with it. */
async function hiddenWith(
  { withdrawnPages }: Pick<Services, "withdrawnPages">,
  page: WithdrawnPage,
  signal: AbortSignal,
) {
  const { collection, id, partOf = `${collection}/${id}` } = page;
  const total = { ...(await withdrawnPages.covered(collection, page, signal)) };
  for (const ticked of withdrawnPages.of(collection).filter((one) => one.id !== id && one.partOf === partOf)) {
    const { captures, isCut } = await withdrawnPages.covered(collection, ticked, signal);
    total.captures += captures;
    total.isCut ||= isCut;
  }
  return total;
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
