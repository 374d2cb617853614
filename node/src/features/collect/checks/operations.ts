/** The operations that check an archived page, fetch what it lacks, and review it. */

import Type from "typebox";
import { requireRole } from "../../../archive/access.ts";
import { hasRole, type Role } from "../../../archive/caller.ts";
import type { PageResources } from "../../../archive/services/missing-resources.ts";
import { localView } from "../../../archive/services/view.ts";
import { OperationError } from "../../../operations/errors.ts";
import { type Call, contributorOf, operationsWith } from "../../../operations/operation.ts";
import type { Comparison } from "./comparisons.ts";
import type { MissingFetch } from "./missing-fetches.ts";
import type { FeatureNeeds } from "./needs.ts";
import type { PageRef } from "./page-ref.ts";
import { CheckResultSchema, PageSchema } from "./schemas.ts";

const operation = operationsWith<FeatureNeeds>();

export interface CheckResult {
  readonly found: PageResources;
  readonly comparison?: Comparison | undefined;
  readonly fetch?: MissingFetch | undefined;
}

const NEWEST = "99991231235959";

/** A local user may also check the pages of mirrors. */
function authorize({ access }: FeatureNeeds, role: Role, collection: string, { caller, isLocal }: Call): void {
  if (access.isReadableTrial(caller, collection)) return;
  // With this code, `kubectl archive` runs the check in the pod.
  if (!isLocal && role === "contributor" && access.isMirror(collection) && hasRole(caller, "administrator"))
    throw new OperationError("LOCAL_ONLY", { field: undefined });
  if (!isLocal) access.requireRoleIn(caller, role, collection);
  else if (!access.has(collection)) throw new OperationError("COLLECTION_UNKNOWN", { collection });
}

async function resourcesOf(needs: FeatureNeeds, page: PageRef, { signal }: Call): Promise<PageResources> {
  const { collection, url, timestamp } = page;
  const found = await needs.comparisons.missingResources.of(localView(collection), { url, timestamp }, signal);
  if (found !== undefined) return found;
  throw new OperationError("REFUSED", { message: `the collection ${collection} has no capture of ${url}` });
}

export const CHECK_OPERATIONS = {
  "check-start": operation.readOnly({
    summary: "Open an archived page in a browser, to find what it lacks",
    description: "It takes the capture nearest to `timestamp`, or the newest, and returns it for `check-status`.",
    input: Type.Object({ ...PageSchema.properties, timestamp: Type.Optional(PageSchema.properties.timestamp) }),
    output: PageSchema,
    ...contributorOf("any-collection"),
    run: async (needs, { collection, ...asked }, call): Promise<PageRef> => {
      authorize(needs, "contributor", collection, call);
      const nearest = { collection, url: asked.url, timestamp: asked.timestamp ?? NEWEST };
      const { url, timestamp } = await resourcesOf(needs, nearest, call);
      const page = { collection, url, timestamp };
      await needs.comparisons.compare(page);
      return page;
    },
  }),
  "check-status": operation.readOnly({
    summary: "The result of a page's check",
    input: PageSchema,
    output: Type.Union([CheckResultSchema, Type.Null()], {
      description: "`null` while the page is being checked, or its resources are being fetched",
    }),
    role: "reader",
    in: "any-collection",
    run: async (needs, page, call): Promise<CheckResult | null> => {
      authorize(needs, "reader", page.collection, call);
      const { comparisons, missingFetches } = needs;
      const fetch = missingFetches.of(page);
      if (comparisons.isWaiting(page) || fetch?.isOver === false) return null;
      return { found: await resourcesOf(needs, page, call), comparison: await comparisons.of(page), fetch };
    },
  }),
  "check-fetch": operation({
    summary: "Start to fetch the resources that an archived page lacks",
    input: Type.Object({
      ...PageSchema.properties,
      isPrivate: Type.Boolean({ description: "The site may be in a private network. Only for administrators" }),
    }),
    ...contributorOf("collection"),
    run: async ({ missingFetches }, { collection, url, timestamp, isPrivate }, { caller }) => {
      // Otherwise a contributor could read what is inside the archive's own network.
      if (isPrivate) requireRole(caller, "administrator");
      missingFetches.fetch({ collection, url, timestamp }, isPrivate ? "private" : "public");
    },
    audit: ({ collection, url }) => ({ action: "fetch-missing", collection, subject: url }),
  }),
  "check-review": operation({
    summary: "Mark a capture as good or bad",
    input: Type.Object({
      ...PageSchema.properties,
      verdict: Type.Optional(Type.Enum(["good", "bad"], { description: "Absent: the review is removed" })),
      note: Type.Optional(Type.String({ maxLength: 2_000 })),
    }),
    ...contributorOf("collection"),
    run: ({ reviews }, { verdict, note = "", ...page }, { author }) =>
      reviews.set(page, verdict && { verdict, note: note.trim() }, author),
    audit: ({ collection, url, verdict = "-" }) => ({
      action: "review-capture",
      collection,
      subject: `${url}: ${verdict}`,
    }),
    http: "PUT /api/v1/collections/:collection/review",
  }),
};
