/** Rules for the indexes of files. The second uses the first file that the node lets the program copy. */
import { randomBytes } from "node:crypto";
import Value from "typebox/value";
import { FILE_INDEX, FileIndexPageSchema } from "../../node/src/protocol/file-index.ts";
import {
  ChangeSchema,
  ChangesResponseSchema,
  CollectionsResponseSchema,
} from "../../node/src/protocol/sync-messages.ts";
import type { ScriptedResponse } from "../testkit/federation/scripted-peer.ts";
import { must, mustBeProblem, NotApplicable, type Rule, type Visit } from "./rule.ts";

const randomName = (bytes: number) => randomBytes(bytes).toString("hex");

async function get(visit: Visit, path: string): Promise<ScriptedResponse> {
  const headers = await visit.authorization();
  const { features, capabilities } = (await visit.session()).answer.record.record;
  if (!features.includes(FILE_INDEX.feature) || !capabilities.includes("store"))
    throw new NotApplicable("the node gives no indexes of files");
  return (await visit.connect()).get(path, headers);
}

async function indexOf(visit: Visit, collection: string, hash: string, from = 0): Promise<ScriptedResponse> {
  const response = await get(visit, `${FILE_INDEX.path}?collection=${collection}&hash=${hash}&from=${from}`);
  if (response.status === 403) throw new NotApplicable("the node does not trust this program; use --trusted");
  return response;
}

async function firstFile(visit: Visit): Promise<{ readonly collection: string; readonly hash: string }> {
  const { body } = await get(visit, "/collections");
  must(Value.Check(CollectionsResponseSchema, body), "the list of collections is invalid");
  for (const { name } of body.collections) {
    const { body: page } = await get(visit, `/sync/changes?collection=${name}`);
    const file = (Value.Check(ChangesResponseSchema, page) ? page.items : []).find((item) =>
      Value.Check(ChangeSchema, item),
    );
    if (file !== undefined) return { collection: name, hash: file.hash };
  }
  throw new NotApplicable("the node offers no file");
}

export const FILE_INDEX_RULES: readonly Rule[] = [
  {
    id: "file-index-unknown",
    says: "A collection that does not exist has no indexes of files",
    check: async (visit) => mustBeProblem(await indexOf(visit, randomName(16), randomName(32)), [404]),
  },
  {
    id: "file-index-pages",
    says: "The index of a file is read in pages that advance and end, and an unknown file has none",
    check: async (visit) => {
      const { collection, hash } = await firstFile(visit);
      const { status, body } = await indexOf(visit, collection, hash);
      must(status === 200 && Value.Check(FileIndexPageSchema, body), "it is not answered with 200 and a page");
      must(body.next !== 0, "the page does not advance");
      const { body: last } = await indexOf(visit, collection, hash, 2 ** 31);
      const isEnd = Value.Check(FileIndexPageSchema, last) && last.captures.length === 0 && last.next === undefined;
      must(isEnd, "a position after the end is not answered with an empty last page");
      mustBeProblem(await indexOf(visit, collection, randomName(32)), [404]);
    },
  },
];
