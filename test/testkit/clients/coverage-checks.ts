/** Coverage checks through the HTTP API of a real node. */
import type { Static } from "typebox";
import type { CheckMessage } from "../../../node/src/features/collect/coverage/exports.ts";
import type { SiteSchema } from "../../../node/src/features/collect/coverage/schemas.ts";
import type { TestNode } from "../nodes/test-node.ts";
import { waitUntil } from "../wait-until.ts";

export type SiteMessage = Static<typeof SiteSchema>;
type Api = Pick<TestNode, "webUrl" | "token">;

export function callCoverage({ webUrl, token }: Api, path: string, body?: string | Uint8Array): Promise<Response> {
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/octet-stream" };
  return fetch(`${webUrl}/api/v1/coverage${path}`, { headers, ...(body !== undefined && { method: "POST", body }) });
}

/** Starts a check, and waits until it has ended. */
export async function checkCoverage(node: Api, list: string | Uint8Array, scope = "trusted") {
  const json = async <T>(path: string, body?: string | Uint8Array): Promise<T> => {
    const response = await callCoverage(node, path, body);
    if (!response.ok) throw new Error(`coverage${path} returned ${response.status}: ${await response.text()}`);
    return (await response.json()) as T;
  };
  const { id } = await json<CheckMessage>(`?scope=${scope}`, list);
  const ended = async () => {
    const now = await json<CheckMessage>(`/${id}`);
    return now.state !== "running" && now;
  };
  const status = await waitUntil("the check to end", ended, { deadlineMs: 600_000, everyMs: 100 });
  const sites = async (query = "") => (await json<{ sites: SiteMessage[] }>(`/${id}/sites?${query}`)).sites;
  return { id, status, sites };
}
