/** Validates the proxy that a user entered for a crawl, and keeps the passwords of proxy and seeds out of the definition. */
import type { SeedCredentials } from "../../../model/crawls/seed-credentials.ts";
import { parseProxyUrl } from "../../../platform/outgoing/proxy-address.ts";
import type { SavedSecrets } from "../../sessions/saved-secrets.ts";
import type { CrawlSettings, ProxyRequest, ProxySetting } from "../crawl-service.ts";
import { CrawlError } from "../errors.ts";
import { seedListOf } from "../frontier/seed-list.ts";

const invalid = (reason: string) => new CrawlError("SETTING_INVALID", { reason });

/** A password is only ever sent to the proxy for which it was entered. */
const purposeOf = ({ url, username }: ProxySetting): string => JSON.stringify([url, username]);

const purposeOfSeeds = ({ name }: CrawlSettings): string => `seeds of ${name}`;

export interface EnteredProxy {
  readonly proxy: ProxySetting;
  /** Absent if none is needed, or the previous one still applies. */
  readonly password?: string;
}

/**
 * @param previous - of the crawl that is edited. Its credentials are kept while the URL and the user name are the same
 * @throws {CrawlError} `SETTING_INVALID`
 */
export function enteredProxy(request: ProxyRequest, previous?: ProxySetting): EnteredProxy {
  const address = parseProxyUrl(request.url);
  if (address === undefined) throw invalid("enter the proxy as http://HOST:PORT or https://HOST:PORT");
  const { origin: url, userInfo = ":" } = address;
  const colon = userInfo.indexOf(":");
  const username = request.username || userInfo.slice(0, colon);
  const password = request.password || userInfo.slice(colon + 1);
  if (request.credentials !== undefined) return { proxy: { url, credentials: request.credentials } };
  if (password === "" && previous?.url === url && (previous.username ?? "") === username) return { proxy: previous };
  if (username === "" && password === "") return { proxy: { url } };
  if (username === "" || password === "") throw invalid("enter both the user name and the password for the proxy");
  return { proxy: { url, username }, password };
}

/** The caller must not overlap changes. */
export class CrawlPasswords {
  readonly #secrets: SavedSecrets;
  #loading: Promise<void> | undefined;

  constructor(secrets: SavedSecrets) {
    this.#secrets = secrets;
  }

  /** @throws {CrawlError} `SETTING_INVALID` */
  async save({ proxy, password }: EnteredProxy): Promise<ProxySetting> {
    if (password === undefined) return proxy;
    await this.#load();
    const passwordSecret = await this.#secrets.add({ purpose: purposeOf(proxy), text: password });
    if (passwordSecret !== undefined) return { ...proxy, passwordSecret };
    throw invalid("the proxy's password cannot be encrypted without an access token: use --proxy-credentials");
  }

  /** @returns `undefined` if the proxy has no saved password, or it was lost, as with the identity key */
  async of(proxy: ProxySetting | undefined): Promise<string | undefined> {
    if (proxy?.passwordSecret === undefined) return undefined;
    await this.#load();
    return this.#secrets.get(proxy.passwordSecret, purposeOf(proxy));
  }

  /**
   * @param previous - the crawl before an edit. Its credentials are kept for the origins that are still among the seeds
   * @throws {CrawlError} `SETTING_INVALID`
   */
  async withCredentials(
    crawl: CrawlSettings,
    entered?: SeedCredentials,
    previous?: CrawlSettings,
  ): Promise<CrawlSettings> {
    const all = Object.entries({ ...(previous && (await this.credentialsOf(previous))), ...entered });
    const origins = new Set(all.length === 0 ? [] : seedListOf(crawl).urls.map((url) => new URL(url).origin));
    const needed = all.filter(([origin]) => origins.has(origin));
    if (needed.length === 0) return crawl;
    await this.#load();
    const text = JSON.stringify(Object.fromEntries(needed));
    const credentialsSecret = await this.#secrets.add({ purpose: purposeOfSeeds(crawl), text });
    if (credentialsSecret !== undefined) return { ...crawl, credentialsSecret };
    throw invalid("the password in a URL cannot be encrypted without an access token: use the configuration file");
  }

  /** @returns `undefined` if the crawl has none, or they were lost, as with the identity key */
  async credentialsOf(crawl: CrawlSettings): Promise<SeedCredentials | undefined> {
    if (crawl.credentialsSecret === undefined) return crawl.credentials;
    await this.#load();
    const text = this.#secrets.get(crawl.credentialsSecret, purposeOfSeeds(crawl));
    return text === undefined ? undefined : (JSON.parse(text) as SeedCredentials);
  }

  async keepOnlyFor(crawls: readonly CrawlSettings[]): Promise<void> {
    await this.#load();
    await this.#secrets.keepOnly(
      new Set(crawls.flatMap(({ proxy, credentialsSecret }) => [proxy?.passwordSecret, credentialsSecret])),
    );
  }

  #load(): Promise<void> {
    // The passwords of a damaged file count as lost, which each of their crawls reports.
    this.#loading ??= this.#secrets.load().catch(() => undefined);
    return this.#loading;
  }
}
