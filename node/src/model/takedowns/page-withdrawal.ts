/** The request to withdraw a page from a collection, used by the API, the web pages and the command line. */

import Type, { type Static } from "typebox";
import type { ValueOf } from "../../contract/schemas/schema-fields.ts";
import type { AddressInTime } from "./address-in-time.ts";

const Digits = Type.String({
  pattern: "^[0-9]{4,14}$",
  description: "Year, month, day and so on, as digits; inclusive",
});

export const PageWithdrawalSchema = Type.Object({
  address: Type.String({
    minLength: 1,
    maxLength: 2048,
    description: "URL of a page. A trailing `*` makes it a prefix; `*.example.org` is a host and its subdomains.",
  }),
  from: Type.Optional(Digits),
  to: Type.Optional(Digits),
  reason: Type.String({ minLength: 1, maxLength: 500, description: "Internal note for the archive's staff" }),
  tellReaders: Type.Boolean({
    default: true,
    description: "Whether readers who open the page see that it was withdrawn, rather than that it was never archived",
  }),
});
export type PageWithdrawal = Static<typeof PageWithdrawalSchema>;

export const HiddenPreviewSchema = Type.Object({
  captures: Type.Integer({ minimum: 0, description: "Currently visible captures that would be hidden" }),
  isCut: Type.Boolean({ description: "Whether there are more" }),
  addresses: Type.Array(Type.String(), { description: "The first of their URLs" }),
  first: Type.Optional(Type.String({ description: "Time of the oldest" })),
  last: Type.Optional(Type.String({ description: "Time of the newest" })),
});
export type HiddenPreview = ValueOf<typeof HiddenPreviewSchema>;

/** A repeated withdrawal keeps those of these fields that it leaves out. */
export const TAKEDOWN_FIELDS = {
  skipInCrawls: Type.Optional(
    Type.Boolean({
      description: "Whether crawls into the collection leave the address out. An erasure without `to` implies it",
    }),
  ),
  partOf: Type.Optional(
    Type.String({
      pattern: "^[^/]{1,253}/[0-9a-f]{16}$",
      description: "The collection, `/` and the `id` of another withdrawal. Both then share one record",
    }),
  ),
};

export const FirstWithdrawalSchema = Type.Object(
  { at: Type.String(), author: Type.String(), reason: Type.String() },
  { description: "The first withdrawal of the page, if it was repeated" },
);
export type FirstWithdrawal = Static<typeof FirstWithdrawalSchema>;

const RelatedAddressSchema = Type.Object({
  kind: Type.Enum(["same-path", "same-content", "redirect", "image", "quotation", "other-collection"]),
  collection: Type.String(),
  address: Type.String(),
});
export type RelatedAddress = ValueOf<typeof RelatedAddressSchema>;

export const RelatedAddressesSchema = Type.Object({
  related: Type.Array(RelatedAddressSchema, { description: "The withdrawal of the page does not cover these" }),
  isCut: Type.Boolean({ description: "The search was cut short, so there may be more" }),
  next: Type.Optional(
    Type.String({ description: "More addresses may have the same content. Send this as `after`; it can be empty" }),
  ),
  areOthersCut: Type.Optional(
    Type.Boolean({ description: "With `next`: something is also missing that `next` does not lead to" }),
  ),
});
export type RelatedAddresses = ValueOf<typeof RelatedAddressesSchema>;

export interface RelatedSearch {
  /** Further collections in which the same content is searched. */
  readonly others: readonly string[];
  /** Further pages of the collection whose content is searched too. */
  readonly along?: readonly AddressInTime[];
  /** Continues the search for the same content after this address, without a time limit. */
  readonly after?: string | undefined;
  /**
   * Searches only where the page's content stays stored after these erasures, which include its own. Copies of any time count, but
   * not revisits, which have no content.
   */
  readonly erased?: readonly (AddressInTime & { readonly collection: string })[];
}
