/** Certificate path validation: each rule is violated in turn. */
import "reflect-metadata";
import { randomBytes, webcrypto } from "node:crypto";
import {
  BasicConstraintsExtension,
  Extension,
  SubjectAlternativeNameExtension,
  type X509Certificate,
  X509CertificateGenerator,
} from "@peculiar/x509";
import { expect, test } from "vitest";
import { vouchersOf } from "./certificate-path.ts";

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const DAY_MS = 86_400_000;
const NOW = Date.now();

interface Issued {
  readonly certificate: X509Certificate;
  readonly keys: webcrypto.CryptoKeyPair;
}

interface Request {
  /** Makes it a CA with this path length constraint. */
  readonly below?: number;
  readonly host?: string;
  readonly extensions?: readonly Extension[];
  /** Relative to now. */
  readonly days?: readonly [from: number, to: number];
}

/** @param issuer - if absent, the certificate is self-signed */
async function make(name: string, issuer: Issued | undefined, request: Request): Promise<Issued> {
  const { below, host, extensions = [], days = [-1, 10] } = request;
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  const [notBefore, notAfter] = days.map((day) => new Date(NOW + day * DAY_MS)) as [Date, Date];
  const certificate = await X509CertificateGenerator.create({
    serialNumber: `40${randomBytes(8).toString("hex")}`,
    subject: `CN=${name}`,
    notBefore,
    notAfter,
    issuer: issuer?.certificate.subject ?? `CN=${name}`,
    signingAlgorithm: ALGORITHM,
    publicKey: keys.publicKey,
    signingKey: (issuer?.keys ?? keys).privateKey,
    extensions: [
      new BasicConstraintsExtension(below !== undefined, below, true),
      ...(host === undefined ? [] : [new SubjectAlternativeNameExtension([{ type: "dns", value: host }])]),
      ...extensions,
    ],
  });
  return { certificate, keys };
}

/** Permits only host names below example.org (RFC 5280, 4.2.1.10). */
const ONLY_EXAMPLE = new Extension(
  "2.5.29.30",
  true,
  Buffer.from(`3011a00f300d820b${Buffer.from("example.org").toString("hex")}`, "hex"),
);

const root = await make("root", undefined, { below: 3 });
const namesake = await make("root", undefined, { below: 3 });
const middle = await make("middle", root, { below: 0 });
const narrow = await make("narrow", root, { below: 0, extensions: [ONLY_EXAMPLE] });
const nonAuthority = await make("nobody", root, {});
const tooDeep = await make("too-deep", middle, { below: 0 });
const leaf = (issuer: Issued, request: Request = {}) => make("leaf", issuer, { host: "a.example.org", ...request });

const vouched = async (chain: readonly Issued[], authorities: readonly Issued[]) =>
  (
    await vouchersOf(
      chain.map(({ certificate }) => new Uint8Array(certificate.rawData)),
      authorities.map(({ certificate }) => certificate.toString("pem")),
      NOW,
    )
  ).length;

test("a CA validates a complete chain, and another CA with the same name does not", async () => {
  const own = await leaf(middle);
  expect(await vouched([own, middle], [namesake, root])).toBe(1);
  expect(await vouched([own, middle, root], [root])).toBe(1);
  expect(await vouched([own, middle], [namesake])).toBe(0);
  expect(await vouched([own], [root])).toBe(0);
  expect(await vouched([own, middle, namesake], [namesake])).toBe(0);
});

test.each([
  ["has ended", async () => [await leaf(root, { days: [-9, -1] })]],
  ["has not begun", async () => [await leaf(root, { days: [1, 9] })]],
  ["was signed by one that may not sign", async () => [await leaf(nonAuthority), nonAuthority]],
  ["is further down than its authority allows", async () => [await leaf(tooDeep), tooDeep, middle]],
  [
    "names a host that its authority may not speak for",
    async () => [await leaf(narrow, { host: "evil.test" }), narrow],
  ],
])("no CA validates a certificate that %s", async (_what, chain) => {
  expect(await vouched(await chain(), [root])).toBe(0);
});

test("an authority for some hosts vouches for these", async () => {
  expect(await vouched([await leaf(narrow), narrow], [root])).toBe(1);
});

test("the authority of a SPIFFE trust domain vouches for its identities", async () => {
  const named = (id: string) => [new SubjectAlternativeNameExtension([{ type: "url", value: `spiffe://${id}` }], true)];
  const domain = await make("domain", undefined, { below: 0, extensions: named("example.org") });
  const identity = await make("identity", domain, { extensions: named("example.org/archive") });
  expect(await vouched([identity], [domain])).toBe(1);
  expect(await vouched([identity], [root])).toBe(0);
});

test("the certificate of a member does not vouch for a stranger, wherever it stands in the chain", async () => {
  const [own, member] = [await make("stranger", undefined, {}), await leaf(root)];
  const others = [own, member, root];
  const rests = others.flatMap((a) => [[a], ...others.flatMap((b) => [[a, b], ...others.map((c) => [a, b, c])])]);
  for (const rest of rests) expect(await vouched([own, ...rest], [root])).toBe(0);
});
