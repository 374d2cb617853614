/**
 * The one way in which another history takes a file out of a running archive: it hides, and never erases. That history may be
 * a rehearsal, or a thief's. So the file waits in the trash for review, and in a mirror for the holder's consent.
 */
import type { EditService } from "../edits/edits.ts";
import type { WithdrawalService, WithdrawOptions } from "../services/withdrawal-service.ts";
import type { FileHistory } from "./file-history.ts";
import type { FileName, Withdrawn } from "./file-state.ts";
import { reviewEdit } from "./review-mark.ts";

export interface HidingServices {
  readonly edits: Pick<EditService, "write">;
  readonly history: Pick<FileHistory, "state" | "isUnreviewed">;
  readonly withdrawals: Pick<WithdrawalService, "withdraw">;
}

interface OtherDecision extends Pick<Withdrawn, "cause" | "by" | "isDateUnknown"> {
  /** The other history no longer has the bytes. */
  readonly isErased: boolean;
  /** Nobody has confirmed it there, so holders wait for a decision even if this archive lacks the file. */
  readonly isInReview?: boolean;
  readonly isInMirror?: boolean;
  readonly withVersions?: WithdrawOptions["withVersions"];
}

/** It does not wait for the search index, which may be rebuilding. @returns false if the file has waited for review before */
export async function hideFile(
  { edits, history, withdrawals }: HidingServices,
  { collection, hash }: FileName,
  { isErased, isInReview = false, isInMirror = false, ...decision }: OtherDecision,
): Promise<boolean> {
  const file = { collection, hash };
  const { isShown, hasBytes, mayCopyElsewhere } = await history.state(file);
  const needsConsent = isInMirror && decision.by === "owner";
  const needsReview = !needsConsent && (isShown || isInReview || (hasBytes && isErased));
  if (needsReview && !mayCopyElsewhere && (await history.isUnreviewed(file))) return false;
  if (needsReview) await edits.write(reviewEdit(file, isErased));
  // A takedown by the staff would erase the file in the next merge.
  const isInDoubt = (isShown || hasBytes) && decision.by === "archive" && decision.cause !== "trashed";
  await withdrawals.withdraw(collection, hash, AbortSignal.abort(), {
    ...decision,
    ...(isInDoubt && { cause: "quarantined" }),
    keepIn: needsConsent ? "quarantine" : "trash",
    evenIfUnknown: true,
  });
  return true;
}
