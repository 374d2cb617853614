/**
 * Removes secrets from a response fetched with a saved session: sites also put session ids and tokens into their pages.
 */
import { createHash, randomUUID } from "node:crypto";
import { open, rm } from "node:fs/promises";
import { join } from "node:path";
import { decodeContent } from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import type { FetchedPage } from "../crawl/fetch/fetched-page.ts";
import { streamOf } from "../crawl/warc/held-body.ts";
import { BODY } from "../crawl/warc/warc-writer.ts";
import type { SecretMasker } from "./secret-masker.ts";

/** Images, videos and fonts hold no tokens. */
const TEXT = /^\s*(?:text\/|application\/(?:[\w.-]*\+)?(?:json|xml|(?:x-)?javascript|ecmascript))/i;
/** Matches new tokens that sites pass to their scripts. */
const TOKEN =
  /"(?:\w*token|access|refresh|jwt|bearer|session_?id|sid|api_?key|\w*secret)"\s*:\s*"([^"]{16,})"|\b(eyJ[\w-]{8,}\.eyJ[\w-]{8,}\.[\w-]+)/gi;
/** A higher compression ratio indicates a decompression bomb. */
const MAX_COMPRESSION_RATIO = 100;
/** The body is stored without them. */
const CODINGS = /^content-(?:encoding|length):.*\r\n/gim;

/**
 * @param folder - for a body that has to be changed
 * @returns disposing of it leaves the given page as it is
 * @throws file system errors
 */
export async function redactPage(page: FetchedPage, secrets: SecretMasker, folder: string): Promise<FetchedPage> {
  const cookies = page.headers.filter(([name]) => name.toLowerCase() === "set-cookie");
  for (const [, cookie] of cookies) {
    secrets.learnCookie(cookie.replace(/^[^=]*=|;.*$/g, ""), /;\s*httponly\b/i.test(cookie));
  }
  const anonymous = { ...page, request: secrets.hide(page.request), [Symbol.asyncDispose]: async () => {} };
  const isText = TEXT.test(fieldOf(page.headers, "content-type") ?? "text/html");
  const hasSecrets = secrets.hide(page.head) !== page.head || (isText && (await bodyHasSecrets(page, secrets)));
  return hasSecrets ? withoutSecrets(anonymous, secrets, folder) : anonymous;
}

async function bodyHasSecrets(page: FetchedPage, secrets: SecretMasker): Promise<boolean> {
  let isSecret = false;
  const chunks = secrets.hideIn(learning(decoded(page), secrets), () => {
    isSecret = true;
  });
  for await (const _chunk of chunks) if (isSecret) return true;
  return isSecret;
}

async function* learning(chunks: AsyncIterable<Buffer>, secrets: SecretMasker): AsyncGenerator<Buffer, void> {
  for await (const chunk of chunks) {
    for (const [, named, signed] of chunk.toString("latin1").matchAll(TOKEN)) secrets.learn(named ?? signed ?? "");
    yield chunk;
  }
}

async function withoutSecrets(page: FetchedPage, secrets: SecretMasker, folder: string): Promise<FetchedPage> {
  const path = join(folder, `${randomUUID()}${BODY}`);
  const head = Buffer.from(secrets.hide(page.head).toString("latin1").replace(CODINGS, ""), "latin1");
  const payload = createHash("sha1");
  const block = createHash("sha1").update(head);
  let size = 0;
  await using file = await open(path, "wx");
  for await (const chunk of secrets.hideIn(decoded(page), () => {})) {
    payload.update(chunk);
    block.update(chunk);
    size += chunk.length;
    await file.appendFile(chunk);
  }
  return {
    ...page,
    head,
    body: { path, size },
    payloadSha1: payload.digest(),
    blockSha1: block.digest(),
    [Symbol.asyncDispose]: () => rm(path, { force: true }),
  };
}

/** The body, as far as it can be decoded. */
async function* decoded({ status, headers, body }: FetchedPage): AsyncGenerator<Buffer, void> {
  const http = { startLine: "", status, method: undefined, headers, length: 0 };
  const stream = streamOf(body);
  try {
    const chunks = decodeContent({ http, body: stream, length: undefined }, body.size * MAX_COMPRESSION_RATIO);
    for await (const chunk of chunks) yield Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
  } catch {
    // A damaged remainder cannot reveal anything.
  } finally {
    stream.destroy();
  }
}
