/** A collection record with its notice, its feed and its excerpt, for the test vectors. */
import type { KeyObject } from "node:crypto";
import type { Delegation } from "../../node/src/contract/identity/delegation.ts";
import { FeedState } from "../../node/src/federation/mirrors/records/feed-state.ts";
import { blocksOf } from "../../node/src/protocol/collection-feed.ts";
import { excerptOf, holderProof, signCollectionRecord, wireRules } from "../../node/src/protocol/collection-record.ts";

const BLOCKED = "b".repeat(64);
const ENFORCER = "e".repeat(64);
const CONTRIBUTOR = "c".repeat(64);

export function sampleCollection(delegation: Delegation, serviceKey: KeyObject, custodian: string, file: string) {
  const [feed] = blocksOf(
    [
      { type: "files", files: [file] },
      { type: "file-tags", file, tags: ["donor: Bücherei"] },
      { type: "page-withdrawal", address: "https://example.org/people/ann", withdrawn: true, tell_readers: true },
    ],
    undefined,
  );
  const [trashed] = blocksOf([{ type: "file-withdrawal", file, withdrawn: true, cause: "trashed" }], feed?.hash);
  if (feed === undefined || trashed === undefined) throw new Error("the changes fit into no block");
  const { node_id: owner, not_before: version } = delegation.delegation;
  const record = {
    ...{ owner, collection: "news", version, delegation, id: "00112233445566778899aabbccddeeff" },
    description: { title: "News", text: "", language: "en", contact: "", licence: "CC BY 4.0" },
    silent: false,
    rules: wireRules({ access: "Public", embargoSeconds: 86_400, exclude: ["private.example.org"] }),
    custodians: [custodian],
    copies: { min: 2, target: 3, max: 5 },
    mirrors: [{ node_id: custodian, collection: "a-news", addresses: ["https://b.example.org/api/v1/federation"] }],
    feed: { head: feed.hash, blocks: 1 },
  };
  const excerpt = excerptOf({ ...record, contributors: [CONTRIBUTOR] }, true);
  const later = { ...record, version: version + 1, rules_version: version, enforcers: [ENFORCER], closed: [BLOCKED] };
  const proof = { input: `${record.id} ${BLOCKED}`, hash: holderProof(record, BLOCKED) };
  return {
    ...signCollectionRecord(record, serviceKey),
    feed,
    trashed,
    excerpt,
    later: signCollectionRecord(later, serviceKey),
    proof,
  };
}

/** A feed that withdraws two files, brings the first back and withdraws it again. */
export function unconfirmedVector() {
  const [first, second] = ["1".repeat(64), "2".repeat(64)];
  const files = [first, second];
  const change = (file: string, withdrawn: boolean) => ({ type: "file-withdrawal", file, withdrawn }) as const;
  const state = new FeedState();
  const feed = [
    [{ type: "files", files } as const],
    [change(first, true), change(second, true)],
    [change(first, false)],
    [change(first, true)],
  ].flatMap((entries) => {
    const blocks = [...blocksOf(entries, state.head)];
    for (const { hash, block } of blocks) state.append(hash, block);
    return blocks.map(({ block }) => block);
  });
  const cases = [1, 2, 3, 4].map((blocks) => ({
    unconfirmed: { version: blocks, blocks },
    kept: files.filter((file) => state.isChangedWithin(file, blocks)),
  }));
  return { feed, cases };
}
