/**
 * Recognises the Python client `wayback`. At an address without a modifier it expects the capture itself, where readers get
 * a toolbar and a frame. Pure.
 */
import type { FastifyRequest } from "fastify";
import { WAYBACK } from "../../../contract/collections/replay-path.ts";

/** Its default, or a program's own name with that added. */
const USER_AGENT = /(?:^|[\s(])wayback\/\d/;

/** @param collection - as in the path */
export function isWaybackClient({ headers }: Pick<FastifyRequest, "headers">, collection: string): boolean {
  return collection === WAYBACK && USER_AGENT.test(headers["user-agent"] ?? "");
}
