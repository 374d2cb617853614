import { expect, test } from "vitest";
import { surt } from "../../../archive/captures/surt.ts";
import { hiddenCaptures } from "../../../archive/withdrawals/hidden-captures.ts";
import { addressOfKey } from "./variant-entries.ts";

test.each([
  "https://www.example.org/Ann/?fbclid=AbC",
  "http://example.org:443/a%20b/ü?utm_term=a+b%26c",
  "http://192.0.2.1:8080/?gclid=1",
  "http://[2001:db8::1]/ann?gclid=1",
  "https://example.org/ann?_gl=1*abc*",
  `https://example.org/ann?fbclid=${"a".repeat(3_000)}`,
])("the address for holders names the capture itself: %#", (url) => {
  const key = surt(url);
  const address = addressOfKey(key) ?? "";
  expect(address.length).toBeLessThanOrEqual(2_048);
  expect(
    hiddenCaptures({ address }).some(({ keyFrom, keyTo }) => key >= keyFrom && key < keyTo),
    address,
  ).toBe(true);
});
