import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { decodedBody } from "./decoded-body.ts";

const LONG = "a".repeat(600_000);

test.each([
  { what: "whole", bytes: gzipSync("text") },
  { what: "cut off", bytes: gzipSync("text").subarray(0, -8) },
  { what: "mislabelled", bytes: Buffer.from("text") },
  { what: "coded twice", bytes: gzipSync(gzipSync("text")), coding: "gzip, gzip" },
  { what: "highly compressed", bytes: gzipSync(LONG), expected: LONG },
])("a short body that is $what is decoded", async ({ bytes, coding = "gzip", expected = "text" }) => {
  const headers = [["Content-Encoding", coding]] as const;
  const body = decodedBody({ status: 200, headers, length: bytes.length, body: Readable.from([bytes]) });
  expect(await text(body)).toBe(expected);
});
