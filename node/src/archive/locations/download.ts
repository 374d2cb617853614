/** HTTP requests of sources. Redirects are followed, and credentials are sent only to permitted hosts. */

import type { Readable } from "node:stream";
import { fieldOf } from "../../model/captures/header-field.ts";
import { ERROR_PAGE_BYTES, explanationIn } from "../../platform/outgoing/error-page.ts";
import {
  asciiLocation,
  configuredSites,
  headersOf,
  WebClient,
  type WebResponse,
} from "../../platform/outgoing/web-client.ts";
import { publicSuffixes } from "../../protocol/public-suffixes.ts";
import { beginningOf } from "../bucket/bucket.ts";
import type { HeaderField } from "../warc/index.ts";
import { SourceError } from "./errors.ts";
import { SilentServers } from "./silent-servers.ts";

const MAX_REDIRECTS = 5;
const RANGE_NOT_SATISFIABLE = 416;

export interface OpenedFile {
  readonly stream: Readable;
  /** Offset of the first byte: 0 if the source has no range support or the content has changed. */
  readonly from: number;
}

export interface Downloaded {
  /** Names in their original case. */
  readonly headers: readonly HeaderField[];
  readonly body: WebResponse["body"];
}

interface DownloadOptions {
  /** Whether a site (`host:port`) may have an internal address. Absent: those of the named URLs may. */
  readonly isNamed?: ((site: string) => boolean) | undefined;
  /** The value of the header, read for each request. */
  readonly authorization?: (() => Promise<string | undefined>) | undefined;
}

export class Downloads implements AsyncDisposable {
  readonly #client: WebClient;
  readonly #authorization: () => Promise<string | undefined>;
  readonly #domains: ReadonlySet<string>;
  readonly #servers = new SilentServers();

  /** @param named - URLs that a user specified. Credentials are sent to hosts of their domains, by HTTPS only. */
  constructor(named: readonly string[], { isNamed, authorization = async () => undefined }: DownloadOptions = {}) {
    const urls = named.flatMap((url) => URL.parse(url) ?? []);
    const sites = new Set(urls.flatMap(configuredSites));
    this.#client = new WebClient({ isNamed: isNamed ?? ((site) => sites.has(site)) });
    this.#authorization = authorization;
    this.#domains = new Set(urls.map(domainOf));
  }

  /**
   * Opens a file, from an offset if the server supports ranges.
   *
   * @param part - `etag`: the strong ETag of the file that the offset refers to; absent when the file behind the URL
   * never changes
   * @throws as {@link request}
   */
  async open(
    url: string,
    { from, etag }: { readonly from: number; readonly etag?: string | undefined },
    signal: AbortSignal,
  ): Promise<OpenedFile> {
    if (from === 0) return { stream: (await this.request("GET", url, signal)).body, from };
    const headers = { range: `bytes=${from}-`, ...(etag === undefined ? {} : { "if-range": etag }) };
    try {
      const response = await this.request("GET", url, signal, headers);
      const isRest = fieldOf(response.headers, "content-range")?.startsWith(`bytes ${from}-`) === true;
      return { stream: response.body, from: isRest ? from : 0 };
    } catch (error) {
      // Either nothing is left or the file has shrunk; only downloading all of it shows which.
      if (error instanceof SourceError && error.code === "REFUSED" && error.details.status === RANGE_NOT_SATISFIABLE)
        return this.open(url, { from: 0 }, signal);
      throw error;
    }
  }

  /** @throws {SourceError} {PeerError}; the signal's reason */
  async request(
    method: "GET" | "HEAD",
    url: string,
    signal: AbortSignal,
    fields: Readonly<Record<string, string>> = {},
  ): Promise<Downloaded> {
    let at = url;
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
      const sent = { ...(await this.#headers(at)), ...fields };
      const response = await this.#servers.ask(at, () => this.#client.request(method, at, sent, signal));
      const headers = headersOf(response);
      if (response.status < 300) return { headers, body: response.body };
      if (response.status >= 400) throw await this.#refusal(url, response, "authorization" in sent);
      await response.body.dump();
      const location = URL.parse(asciiLocation(fieldOf(headers, "location") ?? ""), at);
      if (location === null) throw new SourceError("REFUSED", { url, status: response.status });
      at = location.href;
    }
    throw new SourceError("TOO_MANY_REDIRECTS", { url });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client.close();
  }

  async #refusal(url: string, response: WebResponse, hasSentLogin: boolean): Promise<Error> {
    const { status } = response;
    const said = await explanationOf(response);
    const isWithheld = status === 401 && !hasSentLogin && (await this.#authorization()) !== undefined;
    return new SourceError("REFUSED", { url, status, said, isWithheld });
  }

  async #headers(url: string): Promise<Record<string, string>> {
    const target = new URL(url);
    const isPermitted = target.protocol === "https:" && this.#domains.has(domainOf(target));
    const authorization = isPermitted ? await this.#authorization() : undefined;
    return { "accept-encoding": "identity", ...(authorization === undefined ? {} : { authorization }) };
  }
}

/** Without the signed query, which the page may repeat, and without the numbers of AWS accounts. */
async function explanationOf({ body }: WebResponse): Promise<string | undefined> {
  const page = await beginningOf(body, ERROR_PAGE_BYTES).catch(() => "");
  return explanationIn(page.toString().replace(/\?[^\s<>"]+/g, ""))?.replace(/(?<=:)\d{12}(?=:)/g, "*");
}

/** Each subdomain of a suffix such as `github.io` has its own owner. */
const domainOf = ({ hostname }: URL): string =>
  publicSuffixes().getDomain(hostname, { allowPrivateDomains: true }) ?? hostname;
