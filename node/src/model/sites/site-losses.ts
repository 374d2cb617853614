/** Compares the content that a run found with what is normal for its site, and says what was lost. Pure. */
import Type, { type Static } from "typebox";

export const LOSS_REASONS = ["robots", "login", "not-found"] as const;
type LossReason = (typeof LOSS_REASONS)[number];

const RefusalsSchema = Type.Object({ robots: Type.Integer(), login: Type.Integer(), "not-found": Type.Integer() });
export type Refusals = Static<typeof RefusalsSchema>;

export const SiteContentSchema = Type.Object(
  {
    /** Distinct HTML pages with real content. */
    pages: Type.Integer(),
    /** Distinct linked files, such as PDFs. */
    documents: Type.Integer(),
    /** Distinct pictures and recordings that are not part of the site's template. */
    pictures: Type.Integer(),
    /** Characters of the distinct sentences that are not part of the template, in all pages and in the median page. */
    text: Type.Integer(),
    typicalText: Type.Integer(),
    /** Linked pages without real content. */
    deadPages: Type.Integer(),
    /** Links that `robots.txt` excludes, that lead to a login, or that were not found. */
    refusals: Type.Optional(RefusalsSchema),
    isSpam: Type.Boolean(),
    /** Hashes of 12 bits of some of those sentences. */
    sample: Type.Array(Type.String()),
    /** A hash of the curators' choices that leave pages out: limits, exclusions, depth and takedowns. */
    settings: Type.String(),
    /** These choices did leave pages out. */
    isNarrowed: Type.Boolean(),
  },
  { description: "Internal measures by which runs are compared. A site's status leaves them out" },
);
export type SiteContent = Static<typeof SiteContentSchema>;

export const LOSS_CAUSES = ["fewer-pages", "dead-pages", "less-text", "fewer-documents", "fewer-pictures"] as const;
export type LossCause = (typeof LOSS_CAUSES)[number];

export const isLossCause = (cause: string | undefined): cause is LossCause => LOSS_CAUSES.some((one) => one === cause);

export const SiteLossSchema = Type.Object(
  {
    cause: Type.String({ description: "As in the site's state" }),
    now: Type.Integer({ description: "The number of pages, characters, documents or pictures with real content" }),
    normal: Type.Integer({ description: "The same in the site's best run since a curator last accepted a change" }),
    reason: Type.Optional(
      Type.String({ description: "Why most of them are missing, if that is known: `robots`, `login` or `not-found`" }),
    ),
  },
  { description: "What the run lacks in comparison with the good runs before it" },
);
type SiteLoss = Static<typeof SiteLossSchema> & { readonly cause: LossCause | "spam" };

export const contentPagesOf = ({ pages, documents }: SiteContent): number => pages + documents;

/** A smaller site is no loss if the curators have just asked for less of it. */
const isComparable = (normal: SiteContent, now: SiteContent): boolean =>
  normal.settings === now.settings || !now.isNarrowed;

/** @param normal - `undefined` before the site's first good run */
export function lossOf(normal: SiteContent | undefined, now: SiteContent): SiteLoss | undefined {
  const all = contentPagesOf(now);
  if (now.isSpam && normal?.isSpam !== true) return { cause: "spam", now: all, normal: all };
  if (normal === undefined) {
    const isHollow = all <= 1 && now.deadPages >= 3;
    return isHollow
      ? { cause: "dead-pages", now: all, normal: all + now.deadPages, ...reasonFor(now.deadPages, undefined, now) }
      : undefined;
  }
  return isComparable(normal, now) ? declineOf(normal, now) : undefined;
}

/** The refusal that has grown by more than half of what is missing. */
function reasonFor(missing: number, normal: SiteContent | undefined, now: SiteContent): { reason?: LossReason } {
  const growth = (reason: LossReason) => (now.refusals?.[reason] ?? 0) - (normal?.refusals?.[reason] ?? 0);
  const [reason] = LOSS_REASONS.toSorted((one, other) => growth(other) - growth(one));
  return reason !== undefined && growth(reason) > missing / 2 ? { reason } : {};
}

function declineOf(normal: SiteContent, now: SiteContent): SiteLoss | undefined {
  const hasFallen = (measure: Size, share: number, least: number) =>
    now[measure] <= normal[measure] * share && normal[measure] - now[measure] >= least;
  const loss = (cause: SiteLoss["cause"], measure: Size) => ({ cause, now: now[measure], normal: normal[measure] });
  const fall = (measure: Size) => normal[measure] - now[measure];
  const missing = (cause: LossCause, measure: Size) => ({
    ...loss(cause, measure),
    ...reasonFor(fall(measure), normal, now),
  });
  const [before, all] = [contentPagesOf(normal), contentPagesOf(now)];
  if (hasFallen("pages", 1 / 2, 2) && !keepsText(normal, now)) return missing("fewer-pages", "pages");
  // Owners remove a page together with its links. Pages that are still linked were lost, so fewer of them are enough.
  const died = (was: number, is: number) =>
    Math.min(was - is, now.deadPages - normal.deadPages) >= Math.max(2, was / 3);
  if (died(normal.pages, now.pages)) return missing("dead-pages", "pages");
  if (died(before, all))
    return fall("documents") > fall("pages") ? missing("fewer-documents", "documents") : missing("dead-pages", "pages");
  // The text of one or two pages changes a lot with their news.
  const [share, chars] = normal.pages < 3 ? [1 / 4, 150] : [1 / 2, 50];
  if (hasFallen("text", share * 1.2, chars) && hasFallen("typicalText", share, 1))
    return loss("less-text", steadierText(normal, now));
  if (hasFallen("documents", 1 / 3, 3)) return missing("fewer-documents", "documents");
  return hasFallen("pictures", 1 / 4, 3) ? loss("fewer-pictures", "pictures") : undefined;
}

/** The measure of text that has fallen less. The total counts repeated text once, and can overstate what a reader misses. */
const steadierText = (normal: SiteContent, now: SiteContent): Size =>
  now.typicalText * normal.text > now.text * normal.typicalText ? "typicalText" : "text";

type Size = "pages" | "documents" | "pictures" | "text" | "typicalText";

/** Whether fewer pages still have most of the earlier sentences, or several pages have as much text as before. */
function keepsText(normal: SiteContent, now: SiteContent): boolean {
  if (now.text < normal.text * 0.75) return false;
  const kept = normal.sample.filter((part) => now.sample.includes(part)).length;
  return kept > normal.sample.length / 2 || (now.pages >= 3 && now.typicalText > normal.typicalText * 1.5);
}

/** What is normal after a good run. Sizes only grow, so that a slow decline adds up to a loss. */
export function normalAfter(normal: SiteContent | undefined, now: SiteContent): SiteContent {
  if (normal === undefined || !isComparable(normal, now)) return now;
  const most = (measure: Size) => Math.max(normal[measure], now[measure]);
  // If the text was only moved into fewer pages, their number is the new normal.
  const isMerged = now.pages <= normal.pages / 2 && keepsText(normal, now);
  return {
    ...now,
    pages: isMerged ? now.pages : most("pages"),
    documents: most("documents"),
    pictures: most("pictures"),
    text: most("text"),
    typicalText: most("typicalText"),
    deadPages: Math.min(normal.deadPages, now.deadPages),
    isSpam: normal.isSpam || now.isSpam,
  };
}
