/** What the operator signs, as OpenSSL reads it: shapes, chains, and handshakes that must and must not succeed. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { type ConnectionOptions, connect, createServer, type TLSSocket, type TlsOptions } from "node:tls";
import { expect, test } from "vitest";
import { testAuthority } from "../../../../test/testkit/servers/certificate-authority.ts";
import {
  certificatePeriod,
  issueClient,
  issueServer,
  type KeyAndCertificate,
  makeAuthority,
  makeNodeCertificate,
  periodFrom,
} from "./certificates.ts";

const DAY_MS = 24 * 3_600_000;
const PERIOD = periodFrom(new Date(), DAY_MS);
const NODE_ID = "0123456789abcdef".repeat(4);
const authority = makeAuthority("ca", PERIOD);
const SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
const CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

function parse({ key, certificate }: KeyAndCertificate): X509Certificate {
  const parsed = new X509Certificate(certificate);
  expect(parsed.checkPrivateKey(createPrivateKey(key))).toBe(true);
  return parsed;
}

test("the authority is a self-signed CA", () => {
  const ca = parse(authority);
  expect(ca.ca).toBe(true);
  expect(ca.subject).toBe("CN=ca");
  expect(ca.verify(ca.publicKey)).toBe(true);
  expect(ca.checkIssued(ca)).toBe(true);
});

test("what the authority issues chains to it by name and by key, and is for one use", () => {
  const ca = parse(authority);
  const server = parse(issueServer(authority, ["alpha-0.alpha-headless.ns.svc", "alpha-1"], PERIOD));
  const client = parse(issueClient(authority, "archive-operator", PERIOD));
  for (const issued of [server, client]) {
    expect(issued.ca).toBe(false);
    expect(issued.checkIssued(ca)).toBe(true);
    expect(issued.verify(ca.publicKey)).toBe(true);
    expect(issued.verify(issued.publicKey)).toBe(false);
  }
  expect(server.keyUsage).toEqual([SERVER_AUTH]);
  expect(client.keyUsage).toEqual([CLIENT_AUTH]);
  expect(server.checkHost("alpha-1")).toBe("alpha-1");
  expect(server.checkHost("alpha-2")).toBeUndefined();
  expect(client.subject).toBe("CN=archive-operator");
});

test("a node's certificate is self-signed, and valid for its names and both uses", () => {
  const node = parse(makeNodeCertificate(NODE_ID, ["alpha", "alpha.ns.svc", "localhost"], PERIOD));
  expect(node.subject).toBe(`CN=${NODE_ID}`);
  expect(node.verify(node.publicKey)).toBe(true);
  expect(node.subjectAltName).toBe("DNS:alpha, DNS:alpha.ns.svc, DNS:localhost");
  expect(node.keyUsage).toEqual([SERVER_AUTH, CLIENT_AUTH]);
});

test("a certificate covers IPv4 and IPv6 addresses", () => {
  const node = parse(makeNodeCertificate(NODE_ID, ["alpha", "198.18.0.7", "2001:db8::7"], PERIOD));
  expect(node.subjectAltName).toBe("DNS:alpha, IP Address:198.18.0.7, IP Address:2001:DB8:0:0:0:0:0:7");
});

test("the name of an authority that another encoder made is repeated byte for byte", async () => {
  const { key, ca } = await testAuthority("stored-ca");
  const issued = parse(issueClient({ key, certificate: ca }, "archive-operator", PERIOD));
  const asPrintableString = Buffer.concat([Buffer.of(0x13, "stored-ca".length), Buffer.from("stored-ca")]);
  expect(issued.raw.includes(asPrintableString)).toBe(true);
  expect(issued.checkIssued(new X509Certificate(ca))).toBe(true);
  expect(issued.verify(new X509Certificate(ca).publicKey)).toBe(true);
});

test("many and long names produce a certificate that is parsed completely", () => {
  const names = Array.from({ length: 32 }, (_, ordinal) => `${"n".repeat(40)}-${ordinal}.${"s".repeat(60)}.svc`);
  const server = parse(issueServer(authority, names, PERIOD));
  expect(names.filter((name) => server.checkHost(name) === undefined)).toEqual([]);
  expect(server.subject.length).toBeLessThanOrEqual("CN=".length + 64);
});

test("serial numbers are positive and differ", () => {
  const serials = Array.from({ length: 50 }, () => issueClient(authority, "c", PERIOD)).map(({ certificate }) =>
    certificatePeriod(certificate),
  );
  expect(new Set(serials.map(({ serial }) => serial)).size).toBe(50);
  for (const { serial } of serials) expect(serial).toMatch(/^40[0-9a-f]{30}$/);
});

test.each(["1999-12-31T23:59:59Z", "2049-12-31T23:59:59Z", "2050-01-01T00:00:00Z", "2100-02-28T12:00:00Z"])(
  "a certificate that expires at %s has that date",
  (end) => {
    const period = { notBefore: new Date("1990-01-01T00:00:00Z"), notAfter: new Date(end) };
    expect(certificatePeriod(makeAuthority("ca", period).certificate)).toMatchObject(period);
  },
);

/** One handshake of TLS 1.3 in which both sides present a certificate. @returns the server's view of the client */
async function shakeHands(server: TlsOptions, client: ConnectionOptions) {
  const listening = createServer({ ...server, minVersion: "TLSv1.3", requestCert: true, rejectUnauthorized: false });
  listening.listen(0, "127.0.0.1");
  await once(listening, "listening");
  listening.on("tlsClientError", () => undefined); // the client reports the cause
  const { port } = listening.address() as AddressInfo;
  const accepted = once(listening, "secureConnection");
  const socket = connect({ ...client, host: "127.0.0.1", port });
  try {
    await once(socket, "secureConnect");
    const [peer] = (await accepted) as [TLSSocket];
    return { authorized: peer.authorized, name: peer.getPeerCertificate().subject?.CN };
  } finally {
    socket.destroy();
    listening.close();
  }
}

const pem = ({ key, certificate }: KeyAndCertificate) => ({ key, cert: certificate });
const servername = "alpha-0.alpha-headless.ns.svc";
const server = { ...pem(issueServer(authority, [servername], PERIOD)), ca: authority.certificate };

test("operator and pod trust each other over TLS", async () => {
  const client = {
    ...pem(issueClient(authority, "archive-operator", PERIOD)),
    ca: authority.certificate,
    servername,
  };
  expect(await shakeHands(server, client)).toEqual({ authorized: true, name: "archive-operator" });
});

test("a client of another authority is rejected, though its CA has the same name", async () => {
  const untrustedClient = issueClient(makeAuthority("ca", PERIOD), "archive-operator", PERIOD);
  const seen = await shakeHands(server, { ...pem(untrustedClient), ca: authority.certificate, servername });
  expect(seen.authorized).toBe(false);
});

test("a server's certificate does not serve as a client's", async () => {
  const seen = await shakeHands(server, {
    ...pem(issueServer(authority, ["x"], PERIOD)),
    ca: server.ca,
    servername,
  });
  expect(seen.authorized).toBe(false);
});

test("a certificate for every pod of a node is not valid for pods of another node, or for deeper subdomains", async () => {
  const any = { ...pem(issueServer(authority, ["*.alpha-headless.ns.svc"], PERIOD)), ca: authority.certificate };
  const client = { ...pem(issueClient(authority, "archive-operator", PERIOD)), ca: authority.certificate };
  expect(await shakeHands(any, { ...client, servername })).toMatchObject({ authorized: true });
  for (const name of ["beta-0.beta-headless.ns.svc", "a.alpha-0.alpha-headless.ns.svc", "alpha-headless.ns.svc"])
    await expect(shakeHands(any, { ...client, servername: name })).rejects.toMatchObject({
      code: "ERR_TLS_CERT_ALTNAME_INVALID",
    });
});

test("another host name, or another authority, fails the handshake", async () => {
  const client = pem(issueClient(authority, "archive-operator", PERIOD));
  const other = { ...client, ca: authority.certificate, servername: "alpha-1.alpha-headless.ns.svc" };
  await expect(shakeHands(server, other)).rejects.toMatchObject({ code: "ERR_TLS_CERT_ALTNAME_INVALID" });
  const ca = makeAuthority("ca", PERIOD).certificate;
  await expect(shakeHands(server, { ...client, ca, servername })).rejects.toThrow();
});

test("a client that uses the node's certificate as its root accepts the node", async () => {
  const node = makeNodeCertificate(NODE_ID, ["alpha"], PERIOD);
  const seen = await shakeHands(pem(node), { ca: node.certificate, servername: "alpha" });
  expect(seen.authorized).toBe(false);
});
