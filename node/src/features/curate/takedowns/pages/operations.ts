/** The operations that withdraw pages by their URL, and restore them. */

import Type from "typebox";
import type { PageFiles } from "../../../../archive/erasure/page-files.ts";
import type { PageWithdrawalService, WithdrawnPage } from "../../../../archive/services/withdrawal-service.ts";
import { type AddressInTime, addressProblem, hasInvalidDate } from "../../../../model/takedowns/address-in-time.ts";
import {
  HiddenPreviewSchema,
  PageWithdrawalSchema,
  RelatedAddressesSchema,
  TAKEDOWN_FIELDS,
} from "../../../../model/takedowns/page-withdrawal.ts";
import { OperationError } from "../../../../operations/errors.ts";
import { adminOf, type Call, operationsWith } from "../../../../operations/operation.ts";
import { untilAborted } from "../../../../platform/lifecycle/unless-aborted.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import { shownEffects } from "../../change-previews/shown-effects.ts";
import { combined, pageEffects } from "../content-effects.ts";
import { isErasedIn } from "../erasures/effects.ts";
import { LOST_REVISITS, lostRevisits } from "../lost-revisits.ts";
import type { FeatureNeeds } from "../needs.ts";
import {
  ASK_PEERS,
  checkStored,
  collectionsFor,
  otherManaged,
  PEERS_ASKED,
  type ReachNeeds,
  requestSender,
  withReach,
} from "../reach.ts";

export interface PageWithdrawalNeeds extends ReachNeeds {
  readonly withdrawnPages: PageWithdrawalService;
  readonly pageFiles: Pick<PageFiles, "attachOrphans">;
}
const operation = operationsWith<PageWithdrawalNeeds, FeatureNeeds>();

/**
 * How long a withdrawal waits until the records that name its page by an id in another file are hidden too. The reading then goes
 * on in the background, because a request that runs out of time would not start its erasure.
 */
const ORPHANS_MS = 10_000;
/** A search that is left to finish passes all captures that the takedown index does not cover yet. */
const TO_FINISH_MS = 3_600_000;

export const WITHDRAWN_PAGES_API = "/api/v1/collections/:name/withdrawn-pages";
const params = { name: "collection" };
const { address, from, to } = PageWithdrawalSchema.properties;
const WithdrawnPageSchema = Type.Object({
  id: Type.String({ description: "Derived from the address and the time range" }),
  ...PageWithdrawalSchema.properties,
  ...TAKEDOWN_FIELDS,
  author: Type.String({ description: "Who withdrew it, as given at the login" }),
  withdrawnAt: Type.String({ description: "When it was withdrawn" }),
  isDateUnknown: Type.Optional(
    Type.Boolean({
      description: "Set if it was restored from a mirror: `withdrawnAt` is then the latest possible time",
    }),
  ),
  problem: Type.Optional(
    Type.String({ description: "Set if a date is impossible or ambiguous: what is hidden, and what to do" }),
  ),
});
const INVALID_DATE =
  "a date is impossible or ambiguous, so its whole year is hidden, or all times if the year is unclear: withdraw " +
  "the page with the right dates, then restore this withdrawal";

export const WITHDRAWN_PAGE_OPERATIONS = {
  "withdrawn-page-list": operation.readOnly({
    summary: "Pages that were withdrawn from a collection, newest first",
    input: Type.Object({ collection: CollectionName }),
    output: Type.Array(WithdrawnPageSchema),
    ...adminOf("collection"),
    allowsUnknown: "stored",
    run: async (needs, { collection }) => {
      const pages = needs.withdrawnPages.of(collection);
      await checkStored(needs, collection, async () => pages.length > 0);
      return pages.map(viewOf);
    },
    http: {
      route: `GET ${WITHDRAWN_PAGES_API}`,
      params,
      list: { name: "pages", keyOf: ({ id }) => id, isWholeByDefault: true },
      runsOn: "any",
    },
  }),
  "withdrawn-page-preview": operationsWith<Pick<PageWithdrawalNeeds, "withdrawnPages">>().readOnly({
    summary: "What a withdrawal would hide",
    input: Type.Object({ collection: CollectionName, address, from, to }),
    output: HiddenPreviewSchema,
    ...adminOf("collection"),
    run: async ({ withdrawnPages }, { collection, ...page }, call) => {
      checkAddress(page, call);
      return withdrawnPages.preview(collection, page, call.signal);
    },
  }),
  "withdrawn-page-related": operationsWith<FeatureNeeds>().readOnly({
    summary: "Other addresses that may belong to a page",
    description:
      "The same path with other queries or `index.html`, the same content at other addresses, redirects to the page, " +
      "its images, pages that quote it, and the page or its content in other collections that the caller manages.",
    input: Type.Object({
      collection: CollectionName,
      address,
      from,
      to,
      after: Type.Optional(
        Type.String({
          maxLength: 2048,
          description:
            "The `next` of an earlier result. Continues only the search for the same content, and lets it finish",
        }),
      ),
      countRevisits: Type.Optional(
        Type.Boolean({
          description: "Also counts the revisits that would lose their content, and lets that count finish",
        }),
      ),
    }),
    output: Type.Object({
      ...RelatedAddressesSchema.properties,
      ...LOST_REVISITS,
      isErased: Type.Optional(
        Type.Boolean({ description: "An erasure covers the address. Copies of erased captures cannot be found" }),
      ),
    }),
    ...adminOf("collection"),
    timeoutMs: TO_FINISH_MS,
    run: async (needs, { collection, after, countRevisits, ...page }, call) => {
      const { withdrawnPages } = needs;
      checkAddress(page, call);
      const others = otherManaged(needs, collection, call);
      const found = {
        ...(isErasedIn(needs, collection, page) && { isErased: true }),
        ...(await withdrawnPages.relatedTo(collection, page, { others, after }, call.signal)),
        ...(countRevisits === true &&
          (await lostRevisits(withdrawnPages.previewLoss(collection, { page, limitMs: TO_FINISH_MS }, call.signal)))),
      };
      if (after !== undefined) return found;
      const elsewhere = [];
      for (const name of others) {
        // Hidden captures count, because an erasure must reach them too.
        if ((await withdrawnPages.covered(name, page, call.signal)).captures > 0)
          elsewhere.push({ kind: "other-collection", collection: name, address: page.address } as const);
      }
      return { ...found, related: [...found.related, ...elsewhere] };
    },
  }),
  "withdraw-page": operation({
    summary: "Withdraw a page",
    description:
      "Its captures are hidden in lists, searches and archived pages, including future captures and those of " +
      "peers. The stored files keep them; only contributors, administrators and custodians get these files. " +
      "Repeating the request updates the reason.",
    input: Type.Object({
      collection: CollectionName,
      ...PageWithdrawalSchema.properties,
      tellReaders: Type.Optional(PageWithdrawalSchema.properties.tellReaders),
      ...TAKEDOWN_FIELDS,
      askPeers: Type.Optional(Type.Boolean({ description: ASK_PEERS })),
    }),
    output: Type.Object({
      ...WithdrawnPageSchema.properties,
      captures: Type.Integer({
        minimum: 0,
        description: "Captures in the collection that it hides, also those already hidden",
      }),
      isCut: Type.Boolean({ description: "Whether there are more than were counted" }),
      ...LOST_REVISITS,
      stillIn: Type.Array(Type.String(), {
        description: "Other collections that the caller may read and that still show such captures",
      }),
    }),
    ...adminOf("collection"),
    allowsUnknown: "stored",
    whenStopped: "withdrawals",
    run: async (needs, { collection, askPeers, tellReaders = true, ...withdrawal }, call) => {
      const { withdrawnPages } = needs;
      const { author, signal } = call;
      needs.collectionList.checkOwn(collection);
      const peers = askPeers === true ? requestSender(needs, call) : undefined;
      checkAddress(withdrawal, call);
      await checkPageStored(needs, collection, withdrawal, signal);
      const page = await withdrawnPages.withdraw(collection, { ...withdrawal, tellReaders }, author);
      // Recorded here, because the page is hidden even if one of the next steps fails.
      const subject = `${subjectOf(page)}: ${page.reason}${peers === undefined ? "" : PEERS_ASKED}`;
      await needs.changes.record(author, { action: "withdraw", collection, subject });
      const period = { ...(page.from && { since: page.from }), ...(page.to && { until: page.to }) };
      await peers?.send({ address: page.address, ...period, reason: page.reason }, author);
      const partOf = withdrawal.partOf ?? `${collection}/${page.id}`;
      for (const address of await withdrawnPages.variantsOf(collection, page, signal)) {
        await withdrawnPages.withdraw(collection, { ...withdrawal, tellReaders, address, partOf }, author);
        await peers?.send({ address, ...period, reason: page.reason }, author);
      }
      await untilAborted(needs.pageFiles.attachOrphans(collection, signal), AbortSignal.timeout(ORPHANS_MS));
      const { captures, isCut } = await withdrawnPages.covered(collection, page, signal);
      const stillIn = await withdrawnPages.stillShownIn(collection, page, collectionsFor(needs, call), signal);
      const lost = await lostRevisits(withdrawnPages.previewLoss(collection, { page, storedAs: page.id }, signal));
      return { ...viewOf(page), captures, isCut, ...lost, stillIn };
    },
    preview: async (needs, { collection, askPeers, ...page }, call) => {
      needs.collectionList.checkOwn(collection);
      if (askPeers === true) requestSender(needs, call);
      checkAddress(page, call);
      await checkPageStored(needs, collection, page, call.signal);
      const stillIn = await needs.withdrawnPages.stillShownIn(
        collection,
        page,
        collectionsFor(needs, call),
        call.signal,
      );
      const { notes = [], ...effects } = await pageEffects(needs, collection, page, call.signal);
      // The result counts these, so that a repeated request gets the same one.
      const all = await needs.withdrawnPages.covered(collection, page, call.signal);
      const subject = `${all.captures}${all.isCut ? "+" : ""}`;
      const overlap =
        effects.isCut || all.captures === effects.captures ? [] : [{ code: "partly-hidden", subject } as const];
      return withReach(needs, { ...effects, notes: [...overlap, ...notes] }, { askPeers, stillIn });
    },
    audit: "by-service",
  }),
  "withdrawn-page-restore": operation({
    summary: "Restore a withdrawn page",
    description: "Its captures are visible again.",
    input: Type.Object({
      collection: CollectionName,
      id: Type.String({ pattern: "^[0-9a-f]{16}$", description: "`id` of the withdrawal" }),
    }),
    output: WithdrawnPageSchema,
    ...adminOf("collection"),
    run: async ({ withdrawnPages }, { collection, id }, { author, signal }) => {
      const page = await withdrawnPages.restore(collection, id, author);
      if (page === undefined) throw new OperationError("WITHDRAWAL_UNKNOWN", { collection });
      const variants = new Set(await withdrawnPages.variantsOf(collection, page, signal));
      for (const one of withdrawnPages.of(collection))
        if (variants.has(one.address) && one.partOf === `${collection}/${id}`)
          await withdrawnPages.restore(collection, one.id, author);
      return viewOf(page);
    },
    preview: async (needs, { collection, id }, { caller, signal }) => {
      const page = needs.withdrawnPages.of(collection).find((one) => one.id === id);
      if (page === undefined) throw new OperationError("WITHDRAWAL_UNKNOWN", { collection });
      const entry = needs.access.manageable(caller, collection);
      const shown = await shownEffects(needs, { before: entry, after: entry, restored: id }, signal);
      if (page.source !== undefined) return combined([{ notes: [{ code: "source-overruled" }], canUndo: true }, shown]);
      if (!needs.erasureStore.isActive({ collection, id })) return shown;
      const subject = needs.erasureStore.get({ collection, id })?.reason ?? "";
      return combined([{ notes: [{ code: "erasure-ends", subject }], canUndo: true }, shown]);
    },
    audit: ({ collection }, page) => ({ action: "restore", collection, subject: subjectOf(page) }),
    http: { route: `DELETE ${WITHDRAWN_PAGES_API}/:id`, params, status: 204 },
  }),
};

export const checkPageStored = (
  needs: PageWithdrawalNeeds,
  collection: string,
  page: AddressInTime,
  signal: AbortSignal,
) =>
  checkStored(
    needs,
    collection,
    async () => (await needs.withdrawnPages.covered(collection, page, signal)).captures > 0,
  );

/** The commands of earlier releases may send an invalid date, which then hides all that it can have meant. */
function checkAddress(page: AddressInTime, { isLocal }: Call): void {
  const isBadDate = !isLocal && hasInvalidDate(page);
  const problem = isBadDate ? "a date is impossible or ambiguous; write it like 20140531" : addressProblem(page);
  if (problem !== undefined) throw new OperationError("BAD_ADDRESS", { problem });
}

/** For the audit log. */
function subjectOf(page: AddressInTime): string {
  const since = page.from === undefined ? "" : ` from ${page.from}`;
  const until = page.to === undefined ? "" : ` to ${page.to}`;
  return `${page.address}${since}${until}`;
}

function viewOf({ collection: _collection, first: _first, ...page }: WithdrawnPage) {
  return { ...page, ...(hasInvalidDate(page) && { problem: INVALID_DATE }) };
}
