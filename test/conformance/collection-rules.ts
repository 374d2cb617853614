/** Rules for offers, collection records and their feeds. Some need a collection that the visitor may mirror. */
import Value from "typebox/value";
import { blockHash } from "../../node/src/protocol/collection-feed.ts";
import {
  ChangesSchema,
  COLLECTION_RECORDS,
  OffersSchema,
  RecordResponseSchema,
} from "../../node/src/protocol/collection-messages.ts";
import { closesCopyOf, recordFlaw, rulesVersionOf } from "../../node/src/protocol/collection-record.ts";
import { MIRROR_RULES_FEATURE, MIRRORS_FEATURE } from "../../node/src/protocol/limits.ts";
import type { ScriptedResponse } from "../testkit/federation/scripted-peer.ts";
import { must, mustBeProblem, NotApplicable, type Rule, type Visit } from "./rule.ts";

const { offersPath, recordPath, changesPath, imagePath, waitPath, noticePath } = COLLECTION_RECORDS;
const NO_HASH = "0".repeat(64);

async function get(visit: Visit, path: string, isAuthenticated = true): Promise<ScriptedResponse> {
  const { answer } = await visit.session();
  if (!answer.record.record.features.includes(MIRRORS_FEATURE)) throw new NotApplicable("the node has no such feature");
  return (await visit.connect()).get(path, isAuthenticated ? await visit.authorization() : {});
}

async function requireRules(visit: Visit): Promise<void> {
  const { answer } = await visit.session();
  if (!answer.record.record.features.includes(MIRROR_RULES_FEATURE))
    throw new NotApplicable("the node has no such feature");
}

async function offeredRecord(visit: Visit) {
  const { body: listed } = await get(visit, offersPath);
  must(Value.Check(OffersSchema, listed), "the offers do not have the right shape");
  const [offer] = listed.offers;
  if (offer === undefined) throw new NotApplicable("the node offers no collection");
  const query = `owner=${offer.owner}&collection=${offer.collection}`;
  const { status, body } = await get(visit, `${recordPath}?${query}`);
  must(Value.Check(RecordResponseSchema, body), `the record of an offer is answered with ${status}, or malformed`);
  must(body.signed !== undefined, "the response has no record");
  return { offer, query, local: body.local, state: body.state, signed: body.signed };
}

export const COLLECTION_RULES: readonly Rule[] = [
  {
    id: "mirrors-authenticated",
    says: "Offers and records are only for authenticated peers",
    check: async (visit) => {
      for (const path of [offersPath, `${recordPath}?owner=${NO_HASH}&collection=web`, `${waitPath}?state=x`]) {
        mustBeProblem(await get(visit, path, false), [401]);
      }
    },
  },
  {
    id: "mirrors-unknown",
    says: "An unknown collection has no record, feed or image",
    check: async (visit) => {
      const query = `owner=${NO_HASH}&collection=web`;
      for (const path of [
        `${recordPath}?${query}`,
        `${changesPath}?${query}&block=${NO_HASH}`,
        `${imagePath}?${query}`,
      ]) {
        mustBeProblem(await get(visit, path), [404]);
      }
    },
  },
  {
    id: "mirrors-record",
    says: "An offered collection has a valid record of its owner, whose feed has the hashes that it names",
    check: async (visit) => {
      const { offer, query, local, signed } = await offeredRecord(visit);
      const flaw = recordFlaw(signed, Date.now());
      must(flaw === undefined, `the record is invalid: ${flaw}`);
      const { collection, feed } = signed.record;
      must(collection === offer.collection && local === offer.local, "the record is of another collection");
      if (feed === undefined) return;
      const { body } = await get(visit, `${changesPath}?${query}&block=${feed.head}`);
      must(Value.Check(ChangesSchema, body), "the blocks do not have the right shape");
      const named = [feed.head, ...body.blocks.map(({ previous }) => previous)];
      must(
        body.blocks.every((block, at) => blockHash(block) === named[at]),
        "a block does not have its hash",
      );
    },
  },
  {
    id: "mirrors-excerpt",
    says: "A collection that is offered is served with its whole record, and never as an excerpt",
    check: async (visit) => {
      const { signed } = await offeredRecord(visit);
      must(signed.record.excerpt !== true, "the response has an excerpt");
    },
  },
  {
    id: "mirror-rules-report",
    says: "A report with unknown values is accepted, and the notices of a record close none of its enforcers",
    check: async (visit) => {
      await requireRules(visit);
      const { query } = await offeredRecord(visit);
      const { status, body } = await get(visit, `${recordPath}?${query}&follows=later&pending=opening,later&declined=`);
      must(
        Value.Check(RecordResponseSchema, body) && body.signed !== undefined,
        `it is answered with ${status}, or without a record`,
      );
      const { record, notice, closure } = body.signed;
      must(rulesVersionOf(record) <= record.version, "`rules_version` is later than `version`");
      const isClosed = (nodeId: string) => [notice, closure].some((one) => one && closesCopyOf(one, [nodeId]));
      must(!record.enforcers?.some(isClosed), "a notice closes the copy of an enforcer");
      must(record.closed?.every(isClosed) ?? true, "a holder in `closed` has no notice");
    },
  },
  {
    id: "mirror-rules-notice",
    says: "A request for a notice needs no session, and gets none without the proof of a holder",
    check: async (visit) => {
      await requireRules(visit);
      mustBeProblem(await get(visit, `${noticePath}?holder=${NO_HASH}&proof=${NO_HASH}`, false), [404]);
      mustBeProblem(await get(visit, `${noticePath}?holder=${NO_HASH}`, false), [400]);
    },
  },
  {
    id: "mirrors-unchanged",
    says: "A record that the caller has is not sent again, and a wait with an outdated state ends",
    check: async (visit) => {
      const { query, signed } = await offeredRecord(visit);
      const { version } = signed.record;
      const { status, body } = await get(visit, `${recordPath}?${query}&after=${version}`);
      must(status === 200, `it is answered with ${status} instead of 200`);
      must(body["signed"] === undefined || Number(body["version"]) > version, "the same record is sent again");
      const { state } = (await get(visit, `${waitPath}?state=outdated`)).body;
      must(typeof state === "string" && state !== "outdated", "the wait does not return the present state");
    },
  },
];
