/** Calls the routes that are only for the members of an archive. */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { KEY_FILES } from "../../../node/src/contract/documents/documents.ts";
import { MEMBER_PROOF_HEADER } from "../../../node/src/model/replicas/member-api.ts";
import { memberProof } from "../../../node/src/start/control/member-proof.ts";
import type { TestNode } from "../nodes/test-node.ts";
import { type NodeResponse, nodeClient } from "./node-client.ts";

/** Sends the access token and the member's proof. @param body - sent as JSON */
export async function sendAsMember(
  { url, caPem, caFile, token }: TestNode,
  method: "GET" | "POST" | "PUT" | "DELETE",
  path: string,
  body?: object,
): Promise<NodeResponse> {
  const headers = {
    authorization: `Bearer ${token}`,
    [MEMBER_PROOF_HEADER]: memberProof(readFileSync(join(dirname(caFile), KEY_FILES.tlsKey), "utf8")),
    ...(body && { "content-type": "application/json" }),
  };
  await using client = nodeClient(url, { ca: caPem });
  return await client.call(path, { method, headers, ...(body && { body: JSON.stringify(body) }) });
}
