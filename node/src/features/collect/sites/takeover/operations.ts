/** The operations that respond to a takeover: an administrator hides its captures, and a contributor asks for that. Both stop the crawls. */
import Type, { type Static } from "typebox";
import { SettingsError } from "../../../../archive/errors.ts";
import { SITE_URL } from "../../../../contract/collections/site-address.ts";
import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import { timestampOf } from "../../../../model/captures/timestamp.ts";
import { siteWithdrawalAddress } from "../../../../model/takedowns/address-in-time.ts";
import { PageWithdrawalSchema } from "../../../../model/takedowns/page-withdrawal.ts";
import { OperationError } from "../../../../operations/errors.ts";
import { adminOf, type Call, contributorOf, operationsWith } from "../../../../operations/operation.ts";
import { TypedName } from "../../../curate/collection-settings/schemas.ts";
import { WITHDRAWN_PAGE_OPERATIONS } from "../../../curate/takedowns/pages/operations.ts";
import { recordAt, SITE_CARE_OPERATIONS } from "../care/operations.ts";
import type { FeatureNeeds } from "../needs.ts";
import { hidesTrouble, isHidingAsked, openWithdrawals } from "./hiding.ts";

const operation = operationsWith<FeatureNeeds>();
const WITHDRAWAL = WITHDRAWN_PAGE_OPERATIONS["withdraw-page"];
const DEFAULT_REASON = "The site was taken over";

const OfTakeover = Type.Object({
  collection: TypedName,
  address: Type.String({ ...SITE_URL, description: "Of the site" }),
  sinceMs: Type.Optional(
    Type.Number({ description: "`sinceMs` of the site's state. If it has changed since, the call is refused" }),
  ),
});
const Hiding = Type.Object({ ...OfTakeover.properties, reason: Type.Optional(PageWithdrawalSchema.properties.reason) });

/** @throws {OperationError} unless the site's last crawl found foreign content */
export function takeoverOf(needs: FeatureNeeds, { collection, address, sinceMs: seenMs }: Static<typeof OfTakeover>) {
  const record = recordAt(needs, collection, address, "/address");
  const { remedies, sinceMs } = needs.siteHistories.statusOf(record);
  if (sinceMs === undefined || !remedies.includes("hide"))
    throw new OperationError("REFUSED", { message: `the last crawl of ${record.address} found no foreign content` });
  if (seenMs !== undefined && seenMs !== sinceMs)
    throw new OperationError("REFUSED", { message: `the state of ${record.address} has changed; look at it again` });
  const isHidden = hidesTrouble(openWithdrawals(needs, collection)(record.address), { sinceMs });
  return { record, sinceMs, isHidden };
}

const withdrawalOf = ({ collection, address }: SiteRecord, sinceMs: number, reason = DEFAULT_REASON) => ({
  collection,
  address: siteWithdrawalAddress(address),
  from: timestampOf(new Date(sinceMs)),
  reason,
});

/** @param done - what the call has achieved before. A refusal says so, for example if the configuration file sets the frequency */
async function stopCrawling(needs: FeatureNeeds, { collection, address }: SiteRecord, call: Call, done: string) {
  const { sites } = await SITE_CARE_OPERATIONS["site-stop"]
    .run(needs, { collection, sites: [address] }, call)
    .catch((cause: unknown) => {
      if (!(cause instanceof SettingsError || cause instanceof OperationError)) throw cause;
      const message = `${done}, but ${address} is still crawled: ${cause.message}`;
      throw new OperationError("REFUSED", { message }, { cause });
    });
  if (sites.length > 0) await needs.changes.record(call.author, { action: "stop-site", collection, subject: address });
}

export const SITE_TAKEOVER_OPERATIONS = {
  "site-hide": operation({
    summary: "Hide the captures of a site since its takeover, and stop crawling it",
    description:
      "Withdraws the site from the start of the first run that found foreign content, without an end. If the call " +
      "fails, repeat it: it does only what is left.",
    input: Hiding,
    output: Type.Object({
      address: Type.String({ description: "Of the site" }),
      sinceMs: Type.Number({ description: "The captures from this time on are hidden, epoch milliseconds" }),
      stillIn: Type.Array(Type.String(), {
        description: "Other collections that still show such captures. Empty if they were hidden before",
      }),
    }),
    ...adminOf("collection"),
    timeoutMs: 60_000,
    run: async (needs, input, call) => {
      const { record, sinceMs, isHidden } = takeoverOf(needs, input);
      // Hiding comes first. A site that is still crawled keeps asking for attention, whereas a stopped one with visible
      // captures would be forgotten.
      const withdrawn = isHidden
        ? undefined
        : await WITHDRAWAL.run(needs, withdrawalOf(record, sinceMs, input.reason), call);
      if (needs.siteHistories.of(record).hidingAskedMs !== undefined)
        await needs.siteHistories.update(
          [record],
          (history) => ({ ...history, hidingAskedMs: undefined }),
          call.author,
        );
      await stopCrawling(needs, record, call, "the captures are hidden");
      return { address: record.address, sinceMs, stillIn: withdrawn?.stillIn ?? [] };
    },
    preview: async (needs, input, call) => {
      const { record, sinceMs } = takeoverOf(needs, input);
      const effects = await WITHDRAWAL.preview?.(needs, withdrawalOf(record, sinceMs), call);
      const stop = { code: "site-stopped", subject: record.address } as const;
      return { canUndo: true, ...effects, notes: [stop, ...(effects?.notes ?? [])] };
    },
    audit: "by-service",
    http: "POST /api/v1/collections/:collection/site-records/hide",
  }),
  "site-ask-to-hide": operation({
    summary: "Stop crawling a site that was taken over, and ask an administrator to hide its captures",
    description: "The request waits in the list of decisions. Until then, readers can open the captures.",
    input: Type.Object({
      ...OfTakeover.properties,
      cancel: Type.Optional(Type.Boolean({ description: "End the request instead. The captures stay visible" })),
    }),
    output: Type.Object({
      address: Type.String({ description: "Of the site" }),
      isAsked: Type.Boolean({ description: "Whether a request waits now. False also if the captures are hidden" }),
    }),
    ...contributorOf("collection"),
    run: async (needs, { cancel = false, ...input }, call) => {
      const takeover = cancel ? undefined : takeoverOf(needs, input);
      const record = takeover?.record ?? recordAt(needs, input.collection, input.address, "/address");
      const { collection, address } = record;
      const hidingAskedMs = takeover?.isHidden === false ? takeover.sinceMs : undefined;
      // The request comes first, for the same reason as hiding does.
      const [changed] = await needs.siteHistories.update(
        [record],
        (history) => (history.hidingAskedMs === hidingAskedMs ? history : { ...history, hidingAskedMs }),
        call.author,
      );
      const action = hidingAskedMs === undefined ? "keep-site-visible" : "ask-to-hide-site";
      if (changed !== undefined) await needs.changes.record(call.author, { action, collection, subject: address });
      const done = hidingAskedMs === undefined ? "the captures are hidden" : "an administrator was asked";
      if (!cancel) await stopCrawling(needs, record, call, done);
      return { address, isAsked: isHidingAsked(needs, record) };
    },
    audit: "by-service",
    http: "POST /api/v1/collections/:collection/site-records/ask-to-hide",
  }),
};
