import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { LogoutHints } from "./logout-hints.ts";

const KEY = randomBytes(32);
const SESSION_BYTES = 600;
const pod = () => new LogoutHints(() => KEY, 60);
const from = (headers: object = {}) => ({ protocol: "https", headers: { host: "archive.example.org", ...headers } });
const tokenOf = (chars: number) => randomBytes(chars).toString("base64url").slice(0, chars);

test("any pod reads the ID token, but not for a link of another website", () => {
  const token = tokenOf(2_400);
  const saved = pod().save(from(), token, SESSION_BYTES) ?? "";
  expect(saved).toMatch(/^__Secure-archive-logout=[\w-]+; Path=\/logout; HttpOnly; .*Secure$/);
  const [cookie] = saved.split(";", 1);
  expect(pod().idTokenOf(from({ cookie, "sec-fetch-site": "same-origin" }))).toBe(token);
  expect(pod().idTokenOf(from({ cookie, "sec-fetch-site": "cross-site" }))).toBeUndefined();
  expect(pod().idTokenOf(from({ cookie: "__Secure-archive-logout=forged" }))).toBeUndefined();
});

test("a token that would make the login's response or the redirect too large is not kept", () => {
  expect(pod().save(from(), tokenOf(3_000), SESSION_BYTES)).toBeUndefined();
  expect(pod().save(from(), "a".repeat(9_000), SESSION_BYTES)).toBeUndefined();
});
