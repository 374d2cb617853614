/** How a former primary states a withdrawal to the promoted one. Pure. */
import Type, { type Static } from "typebox";
import type { Decision } from "./file-history.ts";
import { readCause } from "./withdrawal-cause.ts";

export const ReturnedQuery = Type.Object({
  trashedAt: Type.Optional(Type.String({ format: "date-time" })),
  replacedBy: Type.Optional(Type.String({ pattern: "^[0-9a-f]{64}$" })),
  cause: Type.String(),
  by: Type.String(),
});

export function returnedQuery({ cause, by = "archive", successor, keepIn, keptAt }: Decision): string {
  const trash = keepIn === "trash" && keptAt !== undefined && { trashedAt: keptAt };
  return new URLSearchParams({ ...trash, ...(successor && { replacedBy: successor }), cause, by }).toString();
}

export function returnedDecision(query: Static<typeof ReturnedQuery>): Decision {
  const { trashedAt, replacedBy: successor, cause } = query;
  const by = query.by === "owner" ? "owner" : "archive";
  if (successor !== undefined) return { cause: "replaced", by, successor };
  const stated = readCause(cause === "replaced" ? undefined : cause);
  return { cause: stated, by, ...(trashedAt !== undefined && { keepIn: "trash", keptAt: trashedAt }) };
}
