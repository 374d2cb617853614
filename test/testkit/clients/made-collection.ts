/** Sets the rules of a collection that is not in the configuration, and checks who can read it. */
import { expect } from "vitest";
import { RETURNED_EDITS_PATH } from "../../../node/src/contract/admin/primary-assignment.ts";
import type { CollectionRules } from "../../../node/src/contract/collections/collection-rules.ts";
import type { TestNode } from "../nodes/test-node.ts";
import { sendAsMember } from "./as-member.ts";
import { nodeClient } from "./node-client.ts";

/** Makes a collection, or restricts it, without a browser. */
export async function makeCollection(at: TestNode, name: string, access: CollectionRules["access"]): Promise<void> {
  await returnCollection(at, name, { access, embargoSeconds: 0, exclude: [] });
}

/** Hands in the stored value of a collection, as a former primary does after a promotion. */
export async function returnCollection(at: TestNode, name: string, value: CollectionRules): Promise<void> {
  const edit = {
    kind: "collection",
    key: name,
    value,
    collection: name,
    author: "",
    editedAt: new Date().toISOString(),
  };
  expect((await sendAsMember(at, "POST", RETURNED_EDITS_PATH, [edit])).status).toBe(204);
}

/** The collections that a reader without a token sees. */
export async function publicCollections({ url, caPem }: TestNode): Promise<readonly string[]> {
  await using client = nodeClient(url, { ca: caPem });
  const { json } = await client.call("/api/v1/collections");
  return (json as { readonly collections: readonly { readonly name: string }[] }).collections.map(({ name }) => name);
}
