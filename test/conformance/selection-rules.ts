/** Rules for the calls by which mirrors choose files, and for the notices of stopped policies. */
import { randomBytes } from "node:crypto";
import { FILE_SELECTION } from "../../node/src/protocol/file-selection.ts";
import { MIRRORS_FEATURE } from "../../node/src/protocol/limits.ts";
import { STOP_NOTICE } from "../../node/src/protocol/sync-messages.ts";
import type { ScriptedResponse } from "../testkit/federation/scripted-peer.ts";
import { must, mustBeProblem, NotApplicable, type Rule, type Visit } from "./rule.ts";

const randomName = (bytes: number) => randomBytes(bytes).toString("hex");

async function post(visit: Visit, path: string, body: object): Promise<ScriptedResponse> {
  const headers = await visit.authorization();
  const { features, capabilities } = (await visit.session()).answer.record.record;
  if (!features.includes(MIRRORS_FEATURE) || !capabilities.includes("store")) {
    throw new NotApplicable("the node keeps no files for mirrors");
  }
  return (await visit.connect()).post(path, body, headers);
}

export const SELECTION_RULES: readonly Rule[] = [
  {
    id: "select-unknown-collection",
    says: "Files of a collection that does not exist are neither selected nor named as originals",
    check: async (visit) => {
      const collection = randomName(16);
      mustBeProblem(await post(visit, FILE_SELECTION.selectPath, { collection, hashes: [randomName(32)] }), [404]);
      mustBeProblem(await post(visit, FILE_SELECTION.originalsPath, { collection, revisits: [] }), [404]);
    },
  },
  {
    id: "select-unknown-file",
    says: "A file that the node does not have is neither selected nor named as restricted",
    check: async (visit) => {
      const request = { collection: "default", hashes: [randomName(32)] };
      const { status, body } = await post(visit, FILE_SELECTION.selectPath, request);
      if (status === 403 || status === 404) throw new NotApplicable("the node shares no collection named default");
      const named = [body["hashes"], body["restricted"] ?? []].flat();
      must(status === 200 && named.length === 0, `it is answered with ${status}, or with a file`);
    },
  },
  {
    id: "select-too-many",
    says: "A selection among more than 100 files is refused",
    check: async (visit) => {
      const hashes = Array.from({ length: FILE_SELECTION.items + 1 }, () => randomName(32));
      mustBeProblem(await post(visit, FILE_SELECTION.selectPath, { collection: "default", hashes }), [400, 422]);
    },
  },
  {
    id: "stop-notice",
    says: "The response to a notice of stopped policies does not tell whether a collection exists",
    check: async (visit) => {
      const { status, body } = await post(visit, STOP_NOTICE.path, { collections: [randomName(16)] });
      must(status === 200 && Object.keys(body).length === 0, `it is answered with ${status}, or not with {}`);
    },
  },
];
