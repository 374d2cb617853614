/** What a bucket does when a service misbehaves. How real ones answer is seen in `test/node/buckets/bucket-compliance.test.ts`. */

import { createHash } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { selfSigned } from "../../../federation/identity/certificate.ts";
import { NO_FENCE } from "../../../platform/lifecycle/write-fence.ts";
import { FULL_ACCESS, fencedAccess } from "../access.ts";
import type { BucketSettings } from "../bucket-service.ts";
import { type BucketError, causeForReaders } from "../errors.ts";
import { openBucket, openBucketOfSecret } from "../open-bucket.ts";
import { isGoogleEndpoint } from "./google-cloud.ts";
import { S3Service } from "./s3-service.ts";

const MIB = 1024 ** 2;
const OBJECT = { key: "one", sizeBytes: 100 * MIB, etag: '"1"' };

async function bucketOf(
  listener: (...args: Parameters<RequestListener>) => unknown,
  settings: Partial<BucketSettings> = {},
  host = "127.0.0.1",
) {
  const cleanUp = new AsyncDisposableStack();
  const server = createServer((request, response) => void listener(request, response)).listen(0, "127.0.0.1");
  await once(server, "listening");
  cleanUp.defer(async () => {
    server.closeAllConnections();
    server.close();
    await once(server, "close");
  });
  const endpoint = `http://${host}:${(server.address() as AddressInfo).port}`;
  const bucket = cleanUp.use(await openBucket({ endpoint, bucket: "backups", ...settings }, FULL_ACCESS));
  return { endpoint, bucket, signal: AbortSignal.timeout(20_000), [Symbol.asyncDispose]: () => cleanUp.disposeAsync() };
}

test.each([
  ["half a list", "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>", "no continuation token"],
  ["the page of a web console", "<!doctype html><title>Console</title>", "not an object list"],
])("%s is not mistaken for an empty bucket", async (_name, page, complaint) => {
  await using service = await bucketOf((_request, response) => void response.end(page));
  await expect(Readable.from(service.bucket.list("", service.signal)).toArray()).rejects.toThrow(complaint);
});

test("a download that receives no data is abandoned", async () => {
  await using service = await bucketOf((_request, response) => void response.end());
  await expect(service.bucket.read(OBJECT, service.signal).toArray()).rejects.toThrow("no data for one");
});

/** A folder as a Secret is mounted, whose files can change. */
async function secretOf(files: Readonly<Record<string, string>>) {
  const folder = await tempDir("secret");
  const write = async (changed: typeof files) => {
    for (const [name, text] of Object.entries(changed)) await writeFile(join(folder.path, name), text);
  };
  await write(files);
  return { path: folder.path, write, [Symbol.asyncDispose]: () => folder.remove() };
}

const EMPTY_LIST = "<ListBucketResult><Name>backups</Name><IsTruncated>false</IsTruncated></ListBucketResult>";
const LOGIN = { "access-key-id": "a", "secret-access-key": "b", "session-token": "for some hours" };

test("a certificate from a private CA is accepted as soon as the Secret has that CA", async () => {
  const { key, certificate } = await selfSigned({
    commonName: "s3",
    dnsNames: [],
    ipAddresses: ["127.0.0.1"],
    notBefore: new Date(Date.now() - 60_000),
    notAfter: new Date(Date.now() + 3_600_000),
  });
  const server = createTlsServer({ key, cert: certificate }, (_request, response) => response.end(EMPTY_LIST));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  await using secret = await secretOf(LOGIN);
  const endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await using bucket = await openBucket({ endpoint, bucket: "backups", credentials: secret.path }, FULL_ACCESS);
  const objects = () => Readable.from(bucket.list("", AbortSignal.timeout(20_000))).toArray();
  await expect(objects()).rejects.toThrow(/self.signed/);
  await secret.write({ "ca.crt": certificate });
  expect(await objects()).toEqual([]);
  server.closeAllConnections();
  server.close();
  await once(server, "close");
});

test("a session token that expires meanwhile is replaced by the one that the Secret has by then", async () => {
  await using secret = await secretOf(LOGIN);
  const tokens: unknown[] = [];
  const answer: RequestListener = (request, response) => {
    const token = request.headers["x-amz-security-token"];
    tokens.push(token);
    if (token === "renewed") return void response.end(EMPTY_LIST);
    const renewed = { "access-key-id": "c", "secret-access-key": "d", "session-token": "renewed" };
    return void secret
      .write(renewed)
      .then(() => response.writeHead(400).end("<Error><Code>ExpiredToken</Code><Message>Too late.</Message></Error>"));
  };
  await using service = await bucketOf(answer, { credentials: secret.path });
  expect(await Readable.from(service.bucket.list("", service.signal)).toArray()).toEqual([]);
  expect(tokens).toEqual(["for some hours", "renewed"]);
});

const AWS_LOGIN = { AWS_ACCESS_KEY_ID: "aws", AWS_SECRET_ACCESS_KEY: "b", AWS_SESSION_TOKEN: "of aws" };

test.each([
  ["the names of AWS", AWS_LOGIN, ["aws", "of aws"]],
  ["an empty access-key-id", { ...AWS_LOGIN, "access-key-id": "\n" }, ["aws", "of aws"]],
  ["both sets of names", { ...AWS_LOGIN, "access-key-id": "own", "secret-access-key": "b" }, ["own", undefined]],
])("a Secret with %s signs with one set of keys", async (_name, files, login) => {
  await using secret = await secretOf(files);
  const logins: unknown[] = [];
  const answer: RequestListener = ({ headers }, response) => {
    logins.push([/Credential=(\w+)/.exec(headers.authorization ?? "")?.[1], headers["x-amz-security-token"]]);
    response.end();
  };
  await using service = await bucketOf(answer, { credentials: secret.path });
  await service.bucket.delete("one", service.signal);
  expect(logins).toEqual([login]);
});

test("an id is not completed by the secret key of the other set", async () => {
  await using secret = await secretOf({ ...AWS_LOGIN, "access-key-id": "own" });
  await using service = await bucketOf((_request, response) => response.end(), { credentials: secret.path });
  await expect(service.bucket.delete("one", service.signal)).rejects.toThrow("has no key secret-access-key");
});

test.each([
  ["Path", "127.0.0.1", "/backups/one"],
  ["VirtualHost", "backups.s3.test", "/one"],
] as const)("addressing %s names the bucket in the right place", async (addressing, host, path) => {
  const requested: unknown[] = [];
  const answer: RequestListener = ({ headers, url }, response) => {
    requested.push([headers.host?.split(":")[0], url?.split("?")[0]]);
    response.end();
  };
  const lookup: BucketSettings["lookup"] = async () => [{ address: "127.0.0.1" }];
  const name = addressing === "Path" ? "127.0.0.1" : "s3.test";
  await using service = await bucketOf(answer, { addressing, lookup }, name);
  await service.bucket.delete("one", service.signal);
  expect(requested).toEqual([[host, path]]);
});

test("the upload stream is closed when the service refuses it", async () => {
  await using service = await bucketOf((request, response) => {
    request.resume();
    response.writeHead(403).end();
  });
  let isOpen = true;
  async function* parts() {
    try {
      for (;;) yield Buffer.alloc(1);
    } finally {
      isOpen = false;
    }
  }
  await expect(service.bucket.write("one", parts(), service.signal)).rejects.toThrow("responded with 403");
  expect(isOpen).toBe(false);
});

/** AWS demands this of buckets with a default retention, which no service demands that tests can start. */
test("every upload has a checksum, also each part of a large one", async () => {
  const received: string[] = [];
  await using service = await bucketOf(async (request, response) => {
    const body = Buffer.concat(await request.toArray());
    const [, query = ""] = request.url?.split("?") ?? [];
    received.push(`${request.method} ${new URLSearchParams(query).get("partNumber") ?? ""}`.trim());
    const isWhole = request.headers["content-md5"] === createHash("md5").update(body).digest("base64");
    if (request.method === "PUT" && !isWhole) {
      const message =
        "Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock parameters";
      response.writeHead(400).end(`<Error><Code>InvalidRequest</Code><Message>${message}</Message></Error>`);
    } else if (request.method === "PUT") response.setHeader("etag", '"1"').end();
    else if (query.startsWith("uploads"))
      response.end(`<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>`);
    else response.end(`<CompleteMultipartUploadResult><ETag>"1-2"</ETag></CompleteMultipartUploadResult>`);
  });
  const parts = (...texts: readonly string[]) => Readable.from(texts.map((text) => Buffer.from(text)));
  await service.bucket.write("small", parts("one"), service.signal);
  await service.bucket.write("large", parts("one", "two"), service.signal);
  expect(received).toEqual(["PUT", "POST", "PUT 1", "PUT 2", "POST"]);
});

test.each([
  [{}, ""],
  [{ encryption: "aes256\n" }, "AES256"],
  [{ "kms-key": "arn:key\n" }, "aws:kms arn:key"],
  [{ encryption: "aws:kms:dsse", "kms-key": "arn:key" }, "aws:kms:dsse arn:key"],
])("with %j, only the requests that create an object ask for encryption", async (keys, asked) => {
  const received: string[] = [];
  await using service = await bucketOf(async (request, response) => {
    await request.toArray();
    const values = ["", "-aws-kms-key-id"].map((end) => request.headers[`x-amz-server-side-encryption${end}`]);
    received.push(values.join(" ").trim());
    response.end(request.method === "POST" ? "<Result><UploadId>1</UploadId></Result>" : "");
  });
  await using secret = await secretOf({ ...LOGIN, endpoint: service.endpoint, bucket: "backups", ...keys });
  await using bucket = await openBucketOfSecret(secret.path, FULL_ACCESS);
  await bucket.write("small", Readable.from([Buffer.of(1)]), service.signal);
  await bucket.write("large", Readable.from([Buffer.of(1), Buffer.of(2)]), service.signal);
  expect(received).toEqual([asked, asked, "", "", ""]);
});

test.each([
  [{ encryption: "yes" }, "BAD_ENCRYPTION"],
  [{ encryption: "AES256", "kms-key": "arn:key" }, "UNUSED_KMS_KEY"],
])("nothing is uploaded with %j", async (keys, code) => {
  await using service = await bucketOf((_request, response) => response.end());
  await using secret = await secretOf({ ...LOGIN, endpoint: service.endpoint, bucket: "backups", ...keys });
  const upload = async () => {
    await using bucket = await openBucketOfSecret(secret.path, FULL_ACCESS);
    await bucket.write("one", Readable.from([Buffer.of(1)]), service.signal);
  };
  await expect(upload()).rejects.toMatchObject({ code });
});

test("deleting a missing object succeeds, whatever the service responds", async () => {
  await using service = await bucketOf((_request, response) => {
    response.writeHead(404).end("<Error><Code>NoSuchKey</Code></Error>");
  });
  await service.bucket.delete("one", service.signal);
});

test.each(["S3", "Azure"] as const)("the retry of a write to %s waits for the fence", async (provider) => {
  const events: string[] = [];
  await using service = await bucketOf((request, response) => {
    request.resume();
    response.writeHead(events.push("request") === 1 ? 503 : 201).end();
  });
  const whenWritable = async (): Promise<void> => {
    if (events.length > 0) events.push("fence");
  };
  const settings = { provider, endpoint: service.endpoint, bucket: "backups", usesRole: false };
  await using bucket = await openBucket(settings, fencedAccess({ ...NO_FENCE, whenWritable }));
  await bucket.write("one", Readable.from([Buffer.of(1)]), service.signal);
  expect(events).toEqual(["request", "fence", "request"]);
});

const RANGE = { start: 10, end: 19 };

test("a service that sends a whole object instead of a range is not read to the end", async () => {
  let sent = 0;
  await using service = await bucketOf((_request, response) => {
    const endless = new Readable({
      read() {
        sent += MIB;
        this.push(Buffer.alloc(MIB));
      },
    });
    endless.pipe(response);
    response.on("close", () => endless.destroy());
  });
  await expect(service.bucket.readPart(OBJECT, RANGE, false, service.signal)).rejects.toThrow("not the range 10-19");
  expect(sent).toBeLessThan(OBJECT.sizeBytes);
});

test("a range request is retried when its connection breaks", async () => {
  let requested = 0;
  await using service = await bucketOf((_request, response) => {
    requested += 1;
    response.writeHead(206, { "content-length": 10 });
    if (requested > 1) response.end("0123456789");
    else response.write("01234", () => response.destroy());
  });
  expect(String(await service.bucket.readPart(OBJECT, RANGE, false, service.signal))).toBe("0123456789");
});

test.each([
  ["https://storage.googleapis.com", true],
  ["https://storage.europe-west3.rep.googleapis.com/", true],
  ["https://storage.googleapis.com.example.org", false],
  ["https://s3.example.org", false],
])("%s is Google Cloud Storage: %s", (endpoint, isGoogle) => {
  expect(isGoogleEndpoint(endpoint)).toBe(isGoogle);
});

test("requests to Google have no x-id and no x-amz checksum, and ask for the stored bytes in an unsigned header", async () => {
  const received: string[] = [];
  await using secret = await secretOf(LOGIN);
  await using server = await bucketOf(({ method, url, headers }, response) => {
    expect(headers.authorization).not.toMatch(/accept-encoding|checksum/);
    received.push(`${method} ${url} ${headers["accept-encoding"]}`);
    response.writeHead(received.length === 1 ? 503 : 200).end();
  });
  await using service = new S3Service({ endpoint: server.endpoint, bucket: "b", credentials: secret.path }, true);
  const limits = { signal: server.signal, attempts: 2 };
  await Readable.from((await service.get(OBJECT, undefined, limits)).body).toArray();
  await service.put("one", Buffer.from("content"), limits);
  expect(received).toEqual(["GET /b/one gzip", "GET /b/one gzip", "PUT /b/one undefined"]);
});

const KMS_DENIED = "User: arn:aws:iam::123456789012:user/a is not authorized to perform: kms:Decrypt";
test.each([
  ["S3", 403, "InvalidObjectState", "The operation is not valid for the storage class", "ARCHIVED"],
  ["S3", 403, "AccessDenied", KMS_DENIED, "KEY_UNUSABLE"],
  ["S3", 400, "KMS.DisabledException", "The key is disabled.", "KEY_UNUSABLE"],
  ["S3", 400, "KMS.NotFoundException", "Invalid keyId", "KEY_UNUSABLE"],
  ["S3", 400, "CloudKmsDisabledKey", "The key is destroyed.", "KEY_UNUSABLE"],
  ["S3", 403, "AccessDenied", "Access denied. | Permission denied on Cloud KMS key.", "KEY_UNUSABLE"],
  ["S3", 403, "AccessDenied", "An explicit deny in a service control policy", "DENIED"],
  ["S3", 403, "UserProjectAccountProblem", "The billing account is disabled", "REFUSED"],
  ["Azure", 409, "BlobArchived", "This operation is not permitted on an archived blob.", "ARCHIVED"],
  ["Azure", 403, "KeyVaultEncryptionKeyNotFound", "The key vault key is not found.", "KEY_UNUSABLE"],
  ["Azure", 403, "AccountIsDisabled", "The specified account is disabled.", "DENIED"],
] as const)("the cause is kept if %s responds with %i %s", async (provider, status, code, message, expected) => {
  const [text, details] = message.split(" | ");
  const body = `<Error><Code>${code}</Code><Message>${text}</Message>${details ? `<Details>${details}</Details>` : ""}</Error>`;
  const headers = { "content-type": "application/xml", "x-ms-error-code": code };
  await using service = await bucketOf((_request, response) => response.writeHead(status, headers).end(body), {
    provider,
  });
  const reading = service.bucket.readPart(OBJECT, { start: 0, end: 1 }, true, service.signal);
  const error = (await reading.catch((thrown: unknown) => thrown)) as BucketError;
  expect(error.code).toBe(expected);
  expect(error.message).toContain(`${code}: ${message.replace(" | ", " ").replace("123456789012", "*")}`);
  expect(causeForReaders(error)).toContain(`${status} ${code}`);
});

test.each([
  ["has the same bytes", "aabb", ["cc"]],
  ["is damaged", "aaXb", ["bb", "cc"]],
  ["cannot be copied", undefined, ["aa", "bb", "cc"]],
])("only equal parts are taken from a similar object that %s", async (_name, source, uploaded) => {
  const received: string[] = [];
  await using service = await bucketOf(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString();
    const [start, end = 0] = String(request.headers["x-amz-copy-source-range"]).match(/\d+/g)?.map(Number) ?? [];
    if (request.method === "POST") return response.end("<Result><UploadId>1</UploadId></Result>");
    if (start === undefined) return response.setHeader("etag", `"${received.push(body)}"`).end();
    if (source === undefined) return response.writeHead(501).end();
    const md5 = createHash("md5").update(source.slice(start, end + 1));
    return response.end(`<CopyPartResult><ETag>"${md5.digest("hex")}"</ETag></CopyPartResult>`);
  });
  const parts = Readable.from(["aa", "bb", "cc"].map((part) => Buffer.from(part)));
  await service.bucket.write("two", parts, service.signal, { ...OBJECT, sizeBytes: 4 });
  expect(received).toEqual(uploaded);
});
