/** A read replica has no connections to peers, so it asks its primary for the names of the partner archives. */
import { json } from "node:stream/consumers";
import type { Primary } from "../federation/captures/through-primary.ts";

const KEPT_MS = 10_000;
/** The home page waits for it. */
const DEADLINE_MS = 500;

/** @returns a function that gives no names while the primary does not answer, because a peer may have been blocked */
export function partnersOfPrimary(primary: Primary, nowMs: () => number): () => Promise<readonly string[]> {
  let last: { readonly atMs: number; readonly names: Promise<readonly string[]> } | undefined;
  return () => {
    if (last === undefined || nowMs() - last.atMs > KEPT_MS) {
      last = { atMs: nowMs(), names: ask(primary).catch(() => []) };
    }
    return last.names;
  };
}

async function ask({ isUnreachable, send }: Primary): Promise<readonly string[]> {
  if (isUnreachable()) return [];
  const { body } = await send({ method: "GET", path: "/", headers: {} }, AbortSignal.timeout(DEADLINE_MS));
  const { partners } = (await json(body)) as { readonly partners?: unknown };
  return Array.isArray(partners) ? partners.filter((name) => typeof name === "string") : [];
}
