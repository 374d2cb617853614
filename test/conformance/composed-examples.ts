/** Examples in the protocol reference that need no call between nodes. */

import { surt } from "../../node/src/archive/captures/surt.ts";
import { signRecovery } from "../../node/src/contract/identity/recovery.ts";
import { signSuccession } from "../../node/src/contract/identity/succession.ts";
import { shareOf } from "../../node/src/federation/sync/pieces/share.ts";
import { scoreOf } from "../../node/src/federation/sync/replication/rendezvous.ts";
import { availabilityOf } from "../../node/src/protocol/availability.ts";
import type { SignedPeerRecord } from "../../node/src/protocol/peer-record.ts";
import { signRevocation } from "../../node/src/protocol/revocation.ts";
import type { SharedCrawl } from "../../node/src/protocol/shared-crawl.ts";
import { signSuspicion } from "../../node/src/protocol/suspicion.ts";
import { analyse } from "../../node/src/search/text/analyzer.ts";
import { jsonText, type KnownRecords } from "./page-examples.ts";
import { A, B } from "./vector-nodes.ts";
import { keyOf } from "./vectors.ts";

const URLS = [
  "https://www.Example.org/a?b=1",
  "http://example.com:8080/x/",
  "http://bücher.example/%7Ea",
  "http://example.com/?z=1&a=2",
  "http://example.com/a;jsessionid=0123456789abcdef0123456789abcdef",
  "http://example.com/a/./b/../c//d/",
  "http://3323068417/../a",
  "dns:Example.org",
  "urn:UUID:A%41 b",
];

const TEXTS = [
  ["en", "The mountains of 2014s"],
  ["en", "as they were"],
  ["de", "Häuser und Straßen"],
  ["fr", "l'été à Paris"],
  ["ru", "книги"],
  ["ja", "東京タワー"],
] as const;

const CRAWL: SharedCrawl = { round: "1798156800000", done: ["example.org"], open: ["example.net"], takes_more: true };

/** @param file - hash of a file that nodes are chosen for */
export function composedExamples(records: KnownRecords, file: string): ReadonlyMap<string, string> {
  const atMs = records.B.record.issued_at;
  const suspicion = { about: B.nodeId, incarnation: 0, by: A.nodeId, at: atMs };
  const present = Uint8Array.from({ length: 20 }, (_none, piece) => Number(piece < 5 || piece === 8 || piece === 9));
  const scored = Object.entries(records).map(([name, { record }]) => {
    return [`${name}, free_bytes ${record.capacity?.free_bytes}`, placementOf({ record }, file)] as const;
  });
  return new Map([
    ["succession", jsonText(signSuccession(A.identityKey, B.identityKey, atMs))],
    ["recovery", jsonText(signRecovery(A.nodeId, keyOf("recovery A"), B.identityKey, atMs))],
    ["revocation", jsonText(signRevocation(A.identityKey, atMs))],
    ["suspicion", jsonText(signSuspicion(suspicion, A.serviceKey))],
    ["availability", jsonText(availabilityOf(20 * 1024 ** 2, present))],
    ["crawl", jsonText(CRAWL)],
    ["url-keys", columns(URLS.map((url) => [url, surt(url)]))],
    [
      "index-terms",
      columns(TEXTS.map(([language, text]) => [`${language}  ${text}`, analyse(text, language).join(" ")])),
    ],
    ["placement", columns(scored)],
    ["piece-owners", columns(Object.entries({ A, B }).map(([name, { nodeId }]) => [name, ownPieces(nodeId)]))],
  ]);
}

function placementOf({ record }: Pick<SignedPeerRecord, "record">, file: string): string {
  return String(scoreOf(file, { nodeId: record.node_id, freeBytes: record.capacity?.free_bytes, group: "" }));
}

/** Numbers of the first pieces that one of the two nodes fetches from the holder of the whole file. */
function ownPieces(nodeId: string): string {
  const own = Array.from(shareOf(nodeId, [A.nodeId, B.nodeId], 12), (isOwn, piece) => (isOwn === 1 ? [piece] : []));
  return own.flat().join(" ");
}

function columns(rows: readonly (readonly [string, string])[]): string {
  const width = Math.max(...rows.map(([first]) => first.length));
  return rows.map(([first, second]) => `${first.padEnd(width)}  ${second}`).join("\n");
}
