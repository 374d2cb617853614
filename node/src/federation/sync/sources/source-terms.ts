/** Decides what follows at a holder from the access level that a source states. Pure. */
import type { SourceTerms } from "../../../archive/copies/copy-sources.ts";
import type { CollectionRules } from "../../../contract/collections/collection-rules.ts";
import type { WithheldResponse } from "../../../protocol/copy-sources.ts";

type Stated = Pick<WithheldResponse, "access" | "partners" | "named_at">;

/** Whether the rules let people read who have no role in the archive. */
export const admitsAnyone = ({ access, networks = [] }: CollectionRules): boolean =>
  access === "Public" || networks.length > 0;

/**
 * Whether the level keeps the holder from showing the files. A source that narrows its level must not close the holder's
 * whole collection, so only the restricted copies that are shown already can limit it.
 *
 * @param declared - the holder's own rules
 */
export function isClosedByLevel(terms: SourceTerms, { access, partners }: Stated, declared: CollectionRules): boolean {
  if (access === undefined || access === "Public" || terms.isOverruled === true) return false;
  if (terms.isRestricted && terms.isShown) return false;
  return partners === undefined || admitsAnyone(declared);
}

/** @param isFromSource - false if another holder has passed it on, so that it may be outdated */
export function termsAfter(
  terms: SourceTerms,
  stated: Stated,
  declared: CollectionRules,
  isFromSource: boolean,
): SourceTerms {
  const { isAssumed, isOpening: _isOpening, ...rest } = terms;
  const { access, partners = [], named_at: namedAt = terms.namedAt } = stated;
  if (access === undefined || isClosedByLevel(terms, stated, declared)) return terms;
  if (access === "Public") {
    if (!terms.isRestricted) return rest;
    return isAssumed === true && isFromSource ? { ...rest, isRestricted: false } : { ...rest, isOpening: true };
  }
  const isSame = new Set(partners).symmetricDifference(new Set(terms.partners)).size === 0;
  const isOutdated = !isFromSource && (stated.partners === undefined || namedAt <= terms.namedAt);
  return { ...rest, isRestricted: true, ...(!isSame && !isOutdated && { partners, namedAt }) };
}
