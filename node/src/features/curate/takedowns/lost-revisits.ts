/** The members by which the result of a withdrawal tells of the revisits that have lost their content. */
import Type from "typebox";
import type { Loss } from "../../../archive/withdrawals/hidden-preview.ts";

export const LOST_REVISITS = {
  revisits: Type.Optional(
    Type.Integer({ description: "Other captures that stay listed but have lost their content with it. Absent: none" }),
  ),
  areRevisitsCut: Type.Optional(Type.Boolean({ description: "Not all revisits were checked, so there may be more" })),
};

/** A count that fails must not stop a takedown. */
export async function lostRevisits(counting: Promise<Loss>): Promise<{ revisits?: number; areRevisitsCut?: boolean }> {
  const { revisits, areRevisitsCut } = await counting.catch(() => ({ revisits: 0, areRevisitsCut: true }));
  return { ...(revisits > 0 && { revisits }), ...(areRevisitsCut && { areRevisitsCut }) };
}
