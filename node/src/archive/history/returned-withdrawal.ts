/** How a former primary states a withdrawal to the promoted one. Earlier releases send and read no cause. Pure. */
import Type, { type Static } from "typebox";
import type { Decision } from "./file-history.ts";
import { readCause } from "./withdrawal-cause.ts";

/** Earlier releases name the trash in place of its collection when they have erased a file from it. */
export const ReturnedShelf = Type.String({ pattern: "^trash\\.[-_a-z0-9]{1,63}$" });

export const ReturnedQuery = Type.Object({
  trashedAt: Type.Optional(Type.String({ format: "date-time" })),
  replacedBy: Type.Optional(Type.String({ pattern: "^[0-9a-f]{64}$" })),
  cause: Type.Optional(Type.String()),
  by: Type.Optional(Type.String()),
});

export function returnedQuery({ cause, by = "archive", successor, keepIn, keptAt }: Decision): string {
  const trash = keepIn === "trash" && keptAt !== undefined && { trashedAt: keptAt };
  return new URLSearchParams({ ...trash, ...(successor && { replacedBy: successor }), cause, by }).toString();
}

/** @param isMirror - tells whose decision it was if the query does not */
export function returnedDecision(query: Static<typeof ReturnedQuery>, isMirror: boolean): Decision {
  const { trashedAt, replacedBy: successor, cause = trashedAt && "trashed" } = query;
  const by = (query.by === undefined ? isMirror : query.by === "owner") ? "owner" : "archive";
  if (successor !== undefined) return { cause: "replaced", by, successor };
  const stated = readCause(cause === "replaced" ? undefined : cause);
  return { cause: stated, by, ...(trashedAt !== undefined && { keepIn: "trash", keptAt: trashedAt }) };
}
