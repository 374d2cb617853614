/**
 * Recognises the Python client `wayback`, which needs `/web/` to behave as the Wayback Machine does: it reads the time of
 * a capture from its address, and expects the capture itself at an address without a modifier. Other programs rely on
 * getting the nearest capture without a redirect. Pure.
 */
import type { FastifyRequest } from "fastify";
import { WAYBACK } from "../../../contract/collections/replay-path.ts";

/** Its default, or a program's own name with that added. */
const USER_AGENT = /(?:^|[\s(])wayback\/\d/;

/** @param collection - as in the path */
export function isWaybackClient({ headers }: Pick<FastifyRequest, "headers">, collection: string): boolean {
  return collection === WAYBACK && USER_AGENT.test(headers["user-agent"] ?? "");
}
