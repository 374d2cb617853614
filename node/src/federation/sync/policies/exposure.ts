/** Compares what two collections of this archive show of the same file. Pure. */
import { excludedPrefixes } from "../../../archive/catalog/exclusion.ts";
import type { WithdrawnPage } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { areAsStrict, type CollectionRules, isRestricted } from "../../../contract/collections/collection-rules.ts";

export interface Restrictions<Page = WithdrawnPage> {
  /** All of them apply. For a deleted or undeclared collection, these are its last rules. */
  readonly rules: readonly CollectionRules[];
  /** Its takedowns of pages. */
  readonly pages: readonly Page[];
  readonly isMirror: boolean;
  /** The holder has accepted in advance that this owner lifts everything but the holder's own rules and takedowns. */
  readonly liftable?: { readonly owner: string; readonly localRules: readonly CollectionRules[] } | undefined;
}

type Page = Pick<WithdrawnPage, "id" | "by">;

/**
 * What `source` hides and `target` can show without a person's decision. An owner could restrict a collection, move a file
 * there and lift the restriction, so what it can lift counts only against a source that it can open too.
 *
 * @returns `rules` if any file is concerned; otherwise the pages whose files are concerned
 */
export function exposedBy<P extends Page>(target: Restrictions<P>, source: Restrictions<P>): "rules" | readonly P[] {
  const later = afterLifting(target);
  const results = [
    difference(target, source),
    difference(later, source.liftable?.owner === target.liftable?.owner ? afterLifting(source) : source),
  ];
  return results.every((one) => one !== "rules") ? [...new Set(results.flat())] : "rules";
}

function afterLifting<P extends Page>(restrictions: Restrictions<P>): Restrictions<P> {
  const { liftable } = restrictions;
  return liftable === undefined ? restrictions : holdersPart(restrictions, liftable.localRules);
}

/** The restrictions of a mirror that its owner has not made. */
export function holdersPart<P extends Page>(
  { pages }: Pick<Restrictions<P>, "pages">,
  localRules: readonly CollectionRules[],
): Restrictions<P> {
  return { rules: localRules, pages: pages.filter(({ by }) => by !== "owner"), isMirror: true };
}

function difference<P extends Page>(target: Restrictions<P>, source: Restrictions<P>): "rules" | readonly P[] {
  // The roles of this archive grant nothing in a mirror, but they do in any other collection.
  const { rules, pages } = source.isMirror && !target.isMirror ? { rules: [], pages: [] } : target;
  const isKept = (needed: CollectionRules) => rules.some((one) => areAsStrict(byKeys(one), byKeys(needed)));
  if (!source.rules.filter(isRestricted).every(isKept)) return "rules";
  const hidden = new Set(pages.map(({ id }) => id));
  return source.pages.filter(({ id }) => !hidden.has(id));
}

/** Another spelling of an excluded address counts as the same. */
const byKeys = (rules: CollectionRules): CollectionRules => ({
  ...rules,
  exclude: rules.exclude.flatMap(excludedPrefixes),
});
