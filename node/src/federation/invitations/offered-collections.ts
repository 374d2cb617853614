/** The collections that an invitation offers for mirroring, and what its invitee is granted for them. */
import type { CollectionList } from "../../archive/collections/collection-list.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import { hidesCaptures } from "../../contract/collections/collection-rules.ts";
import { type Custody, MAX_HOLDERS } from "../../contract/collections/custody.ts";
import { INVITATION_LIMITS, type InvitationOffer } from "../../contract/identity/invitation.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { InvitationError } from "./errors.ts";

type Collections = Pick<CollectionList, "all" | "isDeclared" | "namedCustody" | "save">;

/** Those that need no change of their settings, and those whose settings users may change. */
export function offerableCollections(collections: Collections): readonly InvitationOffer[] {
  return collections.all().flatMap((collection) => {
    const { name, holders, mirror } = collection;
    const dark = needsCustody(collection);
    const isFixed = (dark || holders !== undefined) && collections.isDeclared(name);
    return mirror !== undefined || isFixed ? [] : { name, dark };
  });
}

/** @throws {InvitationError} `BAD_OFFER`, `TOO_MANY_OFFERS` */
export function offersOf(collections: Collections, names: readonly string[]): readonly InvitationOffer[] {
  const distinct = [...new Set(names)];
  if (distinct.length > INVITATION_LIMITS.offers) {
    throw new InvitationError("TOO_MANY_OFFERS", { most: INVITATION_LIMITS.offers });
  }
  const offerable = offerableCollections(collections);
  return distinct.map((name) => {
    const offer = offerable.find((one) => one.name === name);
    if (offer === undefined) throw new InvitationError("BAD_OFFER", { name: name.slice(0, 100) });
    return offer;
  });
}

/**
 * Names the invitee as custodian or holder. It becomes a custodian only where the invitation said so, even if the
 * collection has been restricted since.
 *
 * @throws {StorageError}
 */
export async function grantOffers(
  parts: { readonly collections: Collections; readonly changes: Pick<AuditLogService, "record"> },
  { offers, nodeId, author }: { offers: readonly InvitationOffer[]; nodeId: string; author: string },
): Promise<void> {
  const { collections, changes } = parts;
  for (const { name, dark } of offers) {
    const collection = collections.all().find((one) => one.name === name);
    if (collection === undefined || collections.isDeclared(name)) continue;
    const member: keyof Custody = dark ? "custodians" : "holders";
    const custody = collections.namedCustody(collection);
    const listed = dark ? (custody.custodians ?? []) : custody.holders;
    if (listed === undefined || listed.includes(nodeId) || listed.length >= MAX_HOLDERS) continue;
    await collections.save(name, collection, author, { ...custody, [member]: [...listed, nodeId] });
    await changes.record(author, { action: "use-invitation", collection: name, subject: `${member}: ${nodeId}` });
  }
}

function needsCustody(collection: CollectionConfig): boolean {
  return collection.access === "Private" || hidesCaptures(collection);
}
