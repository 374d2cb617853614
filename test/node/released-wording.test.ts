/** Texts that programs read. The literals are what releases have stored or sent, so do not adapt them to a new wording. */
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { IS_UNFINISHED } from "../../node/src/archive/catalog/blob-row.ts";
import { isAboutJournalDamage, StorageError } from "../../node/src/archive/storage/errors.ts";
import { isStartFailure, startFailure } from "../../node/src/collect/browser/start-failure.ts";
import * as phrases from "../../node/src/contract/message-phrases.ts";
import {
  HAS_TIMED_OUT,
  isNotStored,
  isOnlyTimedOut,
  notStored,
} from "../../node/src/features/collect/sources/stored-problems.ts";
import { isOwnRefusal, REFUSALS } from "../../node/src/federation/peers/trust.ts";
import { repeatsStatus, statusDetail } from "../../node/src/model/crawls/status-detail.ts";
import { isAboutDamage, warningsOf } from "../../node/src/model/files/upload-warnings.ts";
import { OperationError } from "../../node/src/operations/errors.ts";
import { HANDSHAKE_NEEDS_TLS, isMalformed } from "../../node/src/protocol/malformed-requests.ts";
import { recordRefusal, skewed, skewIn } from "../../node/src/protocol/record-refusals.ts";

const DAMAGE = new StorageError("JOURNAL_DAMAGED", { reason: "line 3" }).message;
const RELEASED_DAMAGE =
  "the journal is damaged (line 3), so restrictions could be lost: run archive-node journal repair";

test.each<[released: string, written: string, reads: (text: string) => boolean]>([
  [RELEASED_DAMAGE, DAMAGE, isAboutJournalDamage],
  [RELEASED_DAMAGE, DAMAGE, phrases.advisesJournalRepair],
  ["Chromium cannot start: it has no usable sandbox", startFailure(new Error("closed")).message, isStartFailure],
  ["status 503", statusDetail(503), (text) => repeatsStatus(text, 503)],
  ["not stored: it is no WARC file", notStored("x"), isNotStored],
  ["this is the node itself", REFUSALS.own, isOwnRefusal],
  ["handshakes need TLS", HANDSHAKE_NEEDS_TLS, (detail) => !isMalformed({ code: "bad-request", detail })],
  ["this read replica cannot follow the primary: no route", phrases.cannotFollow("x"), phrases.saysCannotFollow],
  [
    "this operation has no preview; nothing was changed",
    new OperationError("NO_PREVIEW", {}).message,
    phrases.lacksPreview,
  ],
  ['no collection "a" here', phrases.noCollection("a"), (text) => phrases.collectionRefusalIn(text).isUnknown],
  [
    'collection "default" holds no file with this hash',
    phrases.holdsNoFile("default"),
    (text) => phrases.collectionRefusalIn(text).isAboutDefault,
  ],
  ["upload it with ?again=true", phrases.AGAIN_QUERY, (text) => phrases.withAgainOption(text).endsWith("--again")],
  [
    "a.warc: the package lists a wrong SHA-256, as Scoop and js-wacz do; the size and CRC-32 match, so the file was stored",
    warningsOf({ damaged: [], isMislisted: true }).warnings.join(),
    (text) => !isAboutDamage(text),
  ],
  [
    "record: it was issued more than two days from now",
    recordRefusal(skewed("it was issued", "future").refused),
    (text) => skewIn(text) === "future",
  ],
  [
    "record: its delegation ended more than two days ago",
    recordRefusal(skewed("it ended", "past").refused),
    (text) => skewIn(text) === "past",
  ],
])("%s is recognised, and so is the present wording", (released, written, reads) => {
  expect([released, written, "something else failed"].map((text) => reads(text))).toEqual([true, true, false]);
});

test("the limits that earlier versions stored only as texts are recognised", () => {
  using database = new DatabaseSync(":memory:");
  const holds = (condition: string, text: string) =>
    database
      .prepare(`SELECT 1 FROM (SELECT :text AS reason, :text AS problem, '[]' AS damaged) b WHERE ${condition}`)
      .get({ text }) !== undefined;
  const late = "9 bytes cannot be read, first at 0: reading took longer than 60 s";
  const large = "Worker terminated due to reaching memory limit: JS heap out of memory";
  expect([late, large].map((text) => holds(IS_UNFINISHED, text))).toEqual([true, false]);
  expect([late, large].map((text) => holds(HAS_TIMED_OUT, text))).toEqual([true, false]);
  expect([late, large, `a.warc was not stored; ${late}`].map(isOnlyTimedOut)).toEqual([true, false, false]);
});
