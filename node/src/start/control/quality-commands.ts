/** The commands of the control socket that check an archived page and fetch what it lacks. */
import Type, { type Static } from "typebox";
import type { PageResources } from "../../archive/services/missing-resources.ts";
import type { Comparison, ComparisonService } from "../../collect/quality/comparisons.ts";
import type { MissingFetch, MissingFetchService } from "../../collect/quality/missing-fetches.ts";
import type { PageRef } from "../../collect/quality/page-ref.ts";
import { ControlError } from "../../operations/errors.ts";

interface Quality {
  readonly comparisons: ComparisonService;
  readonly missingFetches: MissingFetchService;
}

export interface QualityContext {
  /** Absent for a stopped node. */
  readonly quality?: Quality;
  readonly collections?: () => readonly string[];
}

const Address = { collection: Type.String(), url: Type.String({ minLength: 1, maxLength: 8192 }) };
const Page = { ...Address, timestamp: Type.String({ pattern: "^\\d{14}$" }) };

export const QUALITY_SCHEMAS = {
  "check-start": Type.Object(Address),
  "check-status": Type.Object(Page),
  "check-fetch": Type.Object({ ...Page, isPrivate: Type.Boolean() }),
} as const;

export interface CheckResult {
  readonly found: PageResources;
  readonly comparison?: Comparison | undefined;
  readonly fetch?: MissingFetch | undefined;
}

export interface QualityResults {
  readonly "check-start": PageRef;
  /** `null` while the page is being checked, or its resources are being fetched. */
  readonly "check-status": CheckResult | null;
  readonly "check-fetch": null;
}

type Commands = {
  readonly [C in keyof QualityResults]: (
    context: QualityContext,
    params: Static<(typeof QUALITY_SCHEMAS)[C]>,
    signal: AbortSignal,
  ) => Promise<QualityResults[C]>;
};

const NEWEST = "99991231235959";

export const QUALITY_COMMANDS: Commands = {
  "check-start": async (context, asked, signal) => {
    const { url, timestamp } = await resourcesOf(context, { ...asked, timestamp: NEWEST }, signal);
    const page = { collection: asked.collection, url, timestamp };
    await running(context).comparisons.compare(page);
    return page;
  },
  "check-status": async (context, page, signal) => {
    const { comparisons, missingFetches } = running(context);
    const fetch = missingFetches.of(page);
    if (comparisons.isWaiting(page) || fetch?.isOver === false) return null;
    return { found: await resourcesOf(context, page, signal), comparison: await comparisons.of(page), fetch };
  },
  "check-fetch": async (context, { isPrivate, ...page }) => {
    running(context).missingFetches.fetch(page, isPrivate ? "private" : "public");
    return null;
  },
};

async function resourcesOf(context: QualityContext, page: PageRef, signal: AbortSignal): Promise<PageResources> {
  const { collection, url, timestamp } = page;
  const { missingResources } = running(context).comparisons;
  if (context.collections?.().includes(collection) !== true)
    throw new ControlError("COLLECTION_UNKNOWN", { collection });
  const view = { name: collection, collections: [collection], audience: undefined };
  const found = await missingResources.of(view, { url, timestamp }, signal);
  if (found !== undefined) return found;
  throw new ControlError("REFUSED", { message: `the collection ${collection} has no capture of ${url}` });
}

function running({ quality }: QualityContext): Quality {
  if (quality !== undefined) return quality;
  throw new ControlError("REFUSED", { message: "only a running node checks pages, and none runs on this folder" });
}
