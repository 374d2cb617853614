/** Rules for copy lists. Those that read a list use the first collection that the node lets the program copy. */
import { randomBytes } from "node:crypto";
import Value from "typebox/value";
import {
  COPY_LISTS,
  type CollectionRef,
  CopyListsResponseSchema,
  type ListPage,
  type ListQuery,
  type ListResult,
  VerificationSchema,
} from "../../node/src/protocol/copy-lists.ts";
import { CollectionsResponseSchema } from "../../node/src/protocol/sync-messages.ts";
import type { ScriptedResponse } from "../testkit/federation/scripted-peer.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { must, mustBeProblem, NotApplicable, type Rule, type Visit } from "./rule.ts";

const unknownRef = (): CollectionRef => ({ owner: randomBytes(32).toString("hex"), collection: "conformance" });

async function post(visit: Visit, path: string, body: unknown): Promise<ScriptedResponse> {
  const { features, capabilities } = (await visit.session()).answer.record.record;
  if (!features.includes(COPY_LISTS.feature) || !capabilities.includes("store"))
    throw new NotApplicable("the node has no copy lists");
  const headers = await visit.authorization();
  return (await visit.connect()).post(path, body, headers);
}

async function lists(visit: Visit, collections: readonly ListQuery[]): Promise<readonly ListResult[]> {
  const { status, body } = await post(visit, COPY_LISTS.path, { collections });
  must(status === 200, `it is answered with ${status} instead of 200`);
  must(Value.Check(CopyListsResponseSchema, body), "the response does not have the form of copy lists");
  must(body.collections.length === collections.length, "the response has not one result for each collection");
  return body.collections;
}

async function offeredRef(visit: Visit): Promise<CollectionRef> {
  await lists(visit, []);
  const { body } = await (await visit.connect()).get("/collections", await visit.authorization());
  const [first] = Value.Check(CollectionsResponseSchema, body) ? body.collections : [];
  if (first === undefined) throw new NotApplicable("the node offers no collection");
  return { owner: (await visit.session()).answer.record.record.node_id, collection: first.name };
}

async function pageOf(visit: Visit, query: ListQuery): Promise<ListPage> {
  let result: ListResult | undefined;
  const isReady = async () => {
    [result] = await lists(visit, [query]);
    return result?.status !== "pending";
  };
  await waitUntil("the node's list", isReady, { deadlineMs: 60_000, everyMs: 500 });
  if (result?.status !== "held") throw new NotApplicable("the node's first collection is not its own");
  return result;
}

export const COPY_LIST_RULES: readonly Rule[] = [
  {
    id: "copies-absent",
    says: "An unknown collection is `absent`, and nothing else is said about it",
    check: async (visit) => {
      const results = await lists(visit, [unknownRef(), { ...unknownRef(), same_name: true }]);
      must(
        JSON.stringify(results) === '[{"status":"absent"},{"status":"absent"}]',
        "the results are not just `absent`",
      );
    },
  },
  {
    id: "copies-cursor",
    says: "A copy list continues at its own cursors, and is reset for any other",
    check: async (visit) => {
      const ref = await offeredRef(visit);
      const first = await pageOf(visit, ref);
      must(first.reset, "the first page is no reset");
      must(!(await pageOf(visit, { ...ref, since: first.next })).reset, "its own cursor causes a reset");
      must((await pageOf(visit, { ...ref, since: "invented:0" })).reset, "an unknown epoch causes no reset");
      const beyond = first.next.replace(/\d+$/, "9".repeat(15));
      must((await pageOf(visit, { ...ref, since: beyond })).reset, "a cursor beyond the end causes no reset");
    },
  },
  {
    id: "copies-verify",
    says: "A trusted peer can request the verification of a collection that it may copy, and of no other",
    check: async (visit) => {
      const unknown = await post(visit, COPY_LISTS.verifyPath, unknownRef());
      if (unknown.status === 403) throw new NotApplicable("the node does not trust this program; use --trusted");
      mustBeProblem(unknown, [404]);
      const ref = await offeredRef(visit);
      await pageOf(visit, ref);
      const { status, body } = await post(visit, COPY_LISTS.verifyPath, ref);
      must(status === 202 && Value.Check(VerificationSchema, body), "it is not answered with 202 and a state");
      must((await pageOf(visit, ref)).verification !== undefined, "the list does not report the verification");
    },
  },
];
