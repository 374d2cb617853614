/** Rules for the long poll for all documents, and for groups. Some need a group `conformance` that lists the visitor. */
import Value from "typebox/value";
import { sameId } from "../../node/src/contract/identity/present-id.ts";
import { DOCUMENTS, WaitResponseSchema } from "../../node/src/protocol/document-messages.ts";
import { isListed, listFlaw } from "../../node/src/protocol/group-list.ts";
import { GROUP_EXCHANGE, ListResponseSchema, StatusResponseSchema } from "../../node/src/protocol/group-messages.ts";
import { GROUPS_FEATURE } from "../../node/src/protocol/limits.ts";
import type { ScriptedResponse } from "../testkit/federation/scripted-peer.ts";
import { must, mustBeProblem, NotApplicable, type Rule, type Visit } from "./rule.ts";

const { listPath, statusPath } = GROUP_EXCHANGE;
const NO_ID = "0".repeat(32);
const UNKNOWN = [`${listPath}?id=${NO_ID}`, `${listPath}?name=no-such-group`, `${statusPath}?id=${NO_ID}`];

async function get(visit: Visit, path: string, isAuthenticated = true): Promise<ScriptedResponse> {
  const { features } = (await visit.session()).answer.record.record;
  const feature = path.startsWith(DOCUMENTS.waitPath) ? DOCUMENTS.feature : GROUPS_FEATURE;
  if (!features.includes(feature)) throw new NotApplicable("the node has no such feature");
  return (await visit.connect()).get(path, isAuthenticated ? await visit.authorization() : {});
}

async function presentTags(visit: Visit): Promise<readonly string[]> {
  const { status, body } = await get(visit, `${DOCUMENTS.waitPath}?state=`);
  must(Value.Check(WaitResponseSchema, body), `the wait is answered with ${status}, or malformed`);
  must(body.state !== "" && body.tags !== undefined, "the wait does not return the present state with its tags");
  return body.tags;
}

async function listOfVisitor(visit: Visit) {
  const { status, body } = await get(visit, `${listPath}?name=conformance`);
  if (status === 404) throw new NotApplicable("the node has no group `conformance` that lists the visitor");
  must(Value.Check(ListResponseSchema, body), `the list is answered with ${status}, or malformed`);
  must(body.signed !== undefined && body.tag !== undefined, "the response has no list, or no tag");
  return { signed: body.signed, tag: body.tag };
}

export const GROUP_RULES: readonly Rule[] = [
  {
    id: "documents-wait",
    says: "The wait for documents is only for authenticated peers, and ends at once without a state",
    check: async (visit) => {
      mustBeProblem(await get(visit, `${DOCUMENTS.waitPath}?state=`, false), [401]);
      await presentTags(visit);
    },
  },
  {
    id: "groups-authenticated",
    says: "Lists and statuses of groups are only for authenticated peers",
    check: async (visit) => {
      for (const path of UNKNOWN) mustBeProblem(await get(visit, path, false), [401]);
    },
  },
  {
    id: "groups-unknown",
    says: "An unknown group has no list and no status",
    check: async (visit) => {
      for (const path of UNKNOWN) mustBeProblem(await get(visit, path), [404]);
    },
  },
  {
    id: "groups-list",
    says: "A member gets a valid list that names it, whose tag the wait returns, and does not get the same list again",
    check: async (visit) => {
      const { signed, tag } = await listOfVisitor(visit);
      const flaw = listFlaw(signed, Date.now());
      must(flaw === undefined, `the list is invalid: ${flaw}`);
      must(isListed(signed.list, visit.peer.nodeId, sameId), "it does not name the caller");
      const tags = await presentTags(visit);
      const { body } = await get(visit, `${listPath}?id=${signed.list.id}&have=${signed.sig}`);
      must(Value.Check(ListResponseSchema, body), "the response does not have the right shape");
      must(body.signed?.sig !== signed.sig, "the same list is sent again");
      must(body.tag !== tag || tags.includes(tag), "the wait does not return the tag of the list");
    },
  },
  {
    id: "groups-status",
    says: "A member gets the node's status",
    check: async (visit) => {
      const { status, body } = await get(visit, `${statusPath}?id=${(await listOfVisitor(visit)).signed.list.id}`);
      must(Value.Check(StatusResponseSchema, body), `the status is answered with ${status}, or malformed`);
    },
  },
];
