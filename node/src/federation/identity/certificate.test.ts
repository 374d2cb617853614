import { createPrivateKey, X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { selfSigned } from "./certificate.ts";

const YEAR_2051 = new Date("2051-02-03T04:05:06Z");

test("the certificate has the requested fields, is signed by its own key, and vouches for itself alone", async () => {
  const dnsNames = ["localhost", `${"long-".repeat(20)}name.example.org`];
  const { key, certificate } = await selfSigned({
    commonName: "Bücherei",
    dnsNames,
    ipAddresses: ["127.0.0.1", "::1"],
    notBefore: new Date("2026-01-02T03:04:05.678Z"),
    notAfter: YEAR_2051,
  });
  const read = new X509Certificate(certificate);
  expect(read.subject).toBe("CN=Bücherei");
  expect(read.validFromDate).toEqual(new Date("2026-01-02T03:04:05Z"));
  expect(read.validToDate).toEqual(YEAR_2051);
  expect(read.subjectAltName).toBe(
    [...dnsNames.map((name) => `DNS:${name}`), "IP Address:127.0.0.1", "IP Address:0:0:0:0:0:0:0:1"].join(", "),
  );
  expect(read.keyUsage).toEqual(["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"]);
  expect(read.ca).toBe(true);
  expect(read.checkPrivateKey(createPrivateKey(key))).toBe(true);
  expect(read.checkIssued(read) && read.verify(read.publicKey)).toBe(true);
  expect(read.serialNumber).toMatch(/^40[0-9A-F]{30}$/);
});
