/** The committed vectors match what this program signs and hashes, and verify with the platform's crypto alone. */
import { createHash, createPublicKey, verify } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DOMAINS } from "../../node/src/contract/cryptography/domains.ts";
import { makeVectors, type Vectors } from "./vectors.ts";

const written = JSON.parse(readFileSync(join(import.meta.dirname, "vectors/asfp-v1.json"), "utf8")) as Vectors;

test("this program reproduces the committed vectors; a change breaks every peer", async () => {
  expect(JSON.parse(JSON.stringify(await makeVectors()))).toEqual(written);
});

test("everything that has a domain has a vector", () => {
  expect(new Set(written.signed.map(({ domain }) => domain))).toEqual(new Set(Object.values(DOMAINS)));
});

test.each(written.signed)("$name verifies, and under no other domain", ({ domain, key, canonical, value, sig }) => {
  const spki = Buffer.from(written.keys[key]?.spki ?? "", "base64url");
  const publicKey = createPublicKey({ key: spki, format: "der", type: "spki" });
  const isGood = (prefix: string) =>
    verify(null, Buffer.from(prefix + canonical), publicKey, Buffer.from(sig, "base64url"));
  expect(Object.values(DOMAINS).filter(isGood)).toEqual([domain]);
  expect(JSON.parse(canonical)).toEqual(value);
});

test.each(written.hashed)("$name has the hash of its bytes", ({ value, bytes, hash }) => {
  const input = value === null ? Buffer.from(bytes, "base64url") : bytes;
  expect(hash.replace("sha256:", "")).toBe(createHash("sha256").update(input).digest("hex"));
});
