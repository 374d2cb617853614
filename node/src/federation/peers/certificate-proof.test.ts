import { createPrivateKey, sign, X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { testAuthority } from "../../../../test/testkit/servers/certificate-authority.ts";
import { canonicalJson } from "../../contract/cryptography/canonical-json.ts";
import { DOMAINS } from "../../contract/cryptography/domains.ts";
import { spkiDigest } from "../../platform/outgoing/spki.ts";
import { vouchersOf } from "./certificate-path.ts";
import { provenChain, showCertificate } from "./certificate-proof.ts";

const THIEF = "ab".repeat(32);
const trusted = await testAuthority("trusted");
const victim = await trusted.issue({ commonName: "archive.example.org", usage: "serverAuth" });
const own = await (await testAuthority("own")).issue({ commonName: "thief.example", usage: "serverAuth" });

/** The authorities that vouch for a node that holds only the key of `own`. */
async function vouchedWith(leaf: Uint8Array): Promise<number> {
  const word = Buffer.from(DOMAINS.certificate + canonicalJson({ node_id: THIEF }));
  const sig = sign("sha256", word, createPrivateKey(own.key)).toString("base64url");
  const shown = { chain: [Buffer.from(leaf).toString("base64url")], sig };
  const chain = provenChain(shown, THIEF, [spkiDigest(new X509Certificate(own.cert))]) ?? [];
  return (await vouchersOf(chain, [trusted.ca], Date.now())).length;
}

test("the holder of a certificate's key can prove it; a copied certificate is useless", async () => {
  const shown = showCertificate(THIEF, victim, 4_000);
  const spkis = [spkiDigest(new X509Certificate(victim.cert))];
  const chain = shown && provenChain(shown, THIEF, spkis);
  expect(await vouchersOf(chain ?? [], [trusted.ca], Date.now())).toHaveLength(1);
  expect(await vouchedWith(new X509Certificate(victim.cert).raw)).toBe(0);
});

test("nor does appending one's own certificate help, which other parsers read as the first", async () => {
  const copied = new X509Certificate(victim.cert).raw;
  expect(await vouchedWith(Buffer.concat([copied, Buffer.from(`\n${own.cert}`)]))).toBe(0);
  expect(await vouchedWith(Buffer.concat([copied, new X509Certificate(own.cert).raw]))).toBe(0);
});
