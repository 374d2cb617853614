/** Only the former owner learns what was adopted from it, and only from the member that it has asked. */
import { expect, test } from "vitest";
import { AdoptionInquiry } from "../../node/src/protocol/adoption-inquiry.ts";
import { inquiryOfA } from "./vectors.ts";

const { ofA, ofB, inquiry, response } = inquiryOfA();
const member = inquiry.message.to;

test("a response is read only with the key of its inquiry", () => {
  const asking = new AdoptionInquiry(ofA, Buffer.alloc(32, 1));
  expect(asking.read(response, member, ["films", "news"])).toEqual(["news"]);
  expect(asking.read(response, "c".repeat(64), ["news"])).toEqual([]);
  expect(new AdoptionInquiry(ofA).read(response, member, ["news"])).toEqual([]);
});

test.each([
  ["a malformed inquiry", {}],
  ["a replaced key", { ...inquiry, message: { ...inquiry.message, key: response?.message.key } }],
  ["another signer", new AdoptionInquiry({ ...ofA, serviceKey: ofB.serviceKey }).ask(member)],
  ["another group", new AdoptionInquiry({ ...ofA, id: "0".repeat(32) }).ask(member)],
  ["another recipient", new AdoptionInquiry(ofA).ask("c".repeat(64))],
  ["an old inquiry", new AdoptionInquiry({ ...ofA, nowMs: 1 }).ask(member)],
])("%s gets no response", (_name, sent) => {
  expect(new AdoptionInquiry(ofB).respond(sent, () => ["news"])).toBeUndefined();
});
