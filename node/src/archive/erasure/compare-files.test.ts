import { expect, test } from "vitest";
import { attachedRecords, SCREENSHOT, snapshotOf, videoOf } from "../../../../test/testkit/samples/attached-records.ts";
import {
  gzipEach,
  httpResponse,
  pageRecord,
  warcinfo,
  warcRecord,
} from "../../../../test/testkit/samples/warc-builder.ts";
import { memorySource } from "../warc/index.ts";
import { compareFiles } from "./compare-files.ts";

const [ANN, BOB, EVE] = ["https://example.org/ann", "https://example.org/bob", "https://example.org/eve"];
const [info, ann, bob, eve] = [warcinfo(), pageRecord(ANN), pageRecord(BOB, "<p>honest</p>"), pageRecord(EVE)];

const compare = (original: readonly Buffer[], copy: readonly Buffer[], address = ANN) =>
  compareFiles(memorySource(gzipEach(original)), memorySource(Buffer.concat(copy)), [{ address }]);

test("a copy without the withdrawn page loses nothing, whatever its compression", async () => {
  expect(await compare([info, ann, bob, eve], [info, bob, eve])).toEqual({
    keptCaptures: 2,
    erasedCaptures: 1,
    addresses: [ANN],
    lostRecords: 0,
    added: [],
  });
});

test.for([[[ann]], [[]]])(
  "a record whose address does not name its page is listed with it (%#)",
  async ([page = []]) => {
    const { addresses } = await compare([...page, ...attachedRecords(ANN, "ann"), bob], [bob]);
    expect(addresses.toSorted()).toEqual([`${SCREENSHOT} (${ANN})`, ANN, snapshotOf(ANN), videoOf(ANN)]);
  },
);

const edited = (from: string, to: string) => Buffer.from(bob.toString().replace(from, to));

test.for([
  ["another page is missing", [info, eve], 0],
  ["the file's description is missing", [bob, eve], 0],
  ["a body has changed under its old digest", [info, edited("honest", "forged"), eve], 1],
  ["a date has changed", [info, edited("WARC-Date: 2026", "WARC-Date: 2016"), eve], 1],
] as const)("a record is lost if %s", async ([, copy, added]) => {
  const difference = await compare([info, ann, bob, eve], copy);
  expect(difference).toMatchObject({ lostRecords: 1, addresses: [ANN] });
  expect(difference.added).toHaveLength(added);
});

test("the response to a POST is a new record without its request", async () => {
  const id = "<urn:uuid:00000000-0000-0000-0000-000000000001>";
  const response = warcRecord({ uri: ANN, block: httpResponse(), fields: { "WARC-Record-ID": id } });
  const block = "POST /ann HTTP/1.1\r\nContent-Length: 3\r\n\r\na=1";
  const contentType = "application/http; msgtype=request";
  const request = warcRecord({ type: "request", uri: ANN, contentType, block, fields: { "WARC-Concurrent-To": id } });
  expect((await compare([response, request], [response])).added).toEqual(["0 0"]);
});

test("long lists are cut", async () => {
  const pages = Array.from({ length: 1_001 }, (_page, at) => pageRecord(`${ANN}/${at}`));
  const erased = await compare([bob, ...pages.slice(0, 30)], [bob], `${ANN}/*`);
  expect([erased.erasedCaptures, erased.addresses.length]).toEqual([30, 21]);
  expect(await compare([bob], [bob, ...pages])).not.toHaveProperty("added");
});
