/** Decides what follows at a holder from the access level that a source states. Pure. */
import { NO_TERMS, type SourceName, type SourceTerms } from "../../../archive/copies/copy-sources.ts";
import type { CollectionRules } from "../../../contract/collections/collection-rules.ts";

/** Where the files of one request come from. */
export interface Arrival extends SourceName {
  /** The node id of the archive that sends them. */
  readonly peer: string;
  readonly isRestricted: boolean;
  /** The peer states no level. */
  readonly isAssumed: boolean;
  readonly remote: string | undefined;
}

/** @param isDirect - the source itself sends the files */
export function termsWith(before: SourceTerms | undefined, arrival: Arrival, isDirect: boolean): SourceTerms {
  const { remote, ...terms } = before ?? {
    ...NO_TERMS,
    ...(arrival.isAssumed && { isAssumed: true }),
    remote: arrival.remote,
  };
  const isRestricted = terms.isRestricted || arrival.isRestricted;
  if (isDirect) return { ...terms, isRestricted };
  const relays = [...new Set([...(terms.relays ?? []), arrival.peer])];
  return { ...terms, isRestricted, relays, ...(remote !== undefined && { remote }) };
}

interface Stated {
  readonly access?: CollectionRules["access"] | undefined;
  readonly partners?: readonly string[] | undefined;
}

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

export function termsAfter(terms: SourceTerms, stated: Stated, declared: CollectionRules): SourceTerms {
  const { isAssumed, isOpening: _isOpening, ...rest } = terms;
  const { access, partners = [] } = stated;
  if (access === undefined || (!terms.isRestricted && isClosedByLevel(terms, stated, declared))) return terms;
  if (access !== "Public") return { ...rest, isRestricted: true, partners: partners.toSorted() };
  if (!terms.isRestricted) return rest;
  return isAssumed === true ? { ...rest, isRestricted: false } : { ...rest, isOpening: true };
}
