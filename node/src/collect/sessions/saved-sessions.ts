/** Logins that a user saved for crawls. */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import type { SealedSecret } from "../../archive/secrets/sealed-secrets.ts";
import type { SecretStore } from "../../archive/secrets/secret-store.ts";
import { CrawlConfigSchema } from "../../contract/settings/crawls.ts";
import { CrawlError } from "../crawl/errors.ts";
import type { RenewedLogin } from "../crawl/run/crawl-calls.ts";
import { siteOf } from "../crawl/scope/scope.ts";
import { readSessionState, type SavedCookie, type SessionState } from "./session-state.ts";

export const SavedSessionSchema = Type.Object({
  name: Type.String(),
  savedAt: Type.String({ description: "RFC 3339" }),
  hosts: Type.Array(Type.String(), { description: "Hosts that it applies to; empty if it is locked" }),
  condition: Type.Enum(["usable", "expired", "refused", "locked"], {
    description: "`refused`: a site still asked a crawl to log in. `locked`: it was encrypted with another key",
  }),
});
export type SavedSession = Static<typeof SavedSessionSchema>;
export type SessionCondition = SavedSession["condition"];

const KIND = "login";

export interface SavedSessionsParts {
  readonly secrets: SecretStore;
  readonly nowMs: () => number;
  /** Called when a session was saved or removed: crawls may wait for it. */
  readonly changed: () => void;
}

/** Never returns cookies. */
export class SavedSessions {
  readonly #parts: SavedSessionsParts;

  constructor(parts: SavedSessionsParts) {
    this.#parts = parts;
  }

  /**
   * Replaces the session of this name.
   *
   * @param exported - cookies in one of the forms of `cookie-exports.ts`
   * @param site - where they belong if the export does not say
   * @throws {CrawlError} `SESSION_MISNAMED`, `SESSION_UNREADABLE`
   */
  async save(name: string, exported: string, site?: string): Promise<void> {
    if (!Value.Check(CrawlConfigSchema.properties.name, name)) throw new CrawlError("SESSION_MISNAMED", { name });
    const sealed = this.#parts.secrets.seal(JSON.stringify(readSessionState(exported, site)));
    if (sealed === undefined) {
      throw new CrawlError("SESSION_UNREADABLE", {
        reason: "the archive has no valid access token to encrypt it with",
      });
    }
    await this.#parts.secrets.put(KIND, name, { savedMs: this.#parts.nowMs(), sealed });
    this.#parts.changed();
  }

  /** @returns false when there is none of this name */
  async remove(name: string): Promise<boolean> {
    if ((await this.#entry(name)) === undefined) return false;
    await this.#parts.secrets.remove(KIND, [name]);
    this.#parts.changed();
    return true;
  }

  async list(): Promise<readonly SavedSession[]> {
    await this.#parts.secrets.load();
    return this.#parts.secrets.list(KIND).map((entry) => {
      const state = this.#opened(entry);
      return {
        name: entry.id,
        savedAt: new Date(entry.savedMs ?? 0).toISOString(),
        hosts: state === undefined ? [] : hostsOf(state),
        condition: this.#conditionOf(entry, state),
      };
    });
  }

  /** For crawls. @returns `undefined` when there is none of this name, or it is locked */
  async stateOf(name: string): Promise<SessionState | undefined> {
    const entry = await this.#entry(name);
    return entry === undefined ? undefined : this.#opened(entry);
  }

  /** @throws {CrawlError} `SESSION_UNKNOWN`, `SESSION_UNUSABLE` unless the session applies to the site of this URL */
  async check(name: string, url: string): Promise<void> {
    const entry = await this.#entry(name);
    if (entry === undefined) throw new CrawlError("SESSION_UNKNOWN", { name });
    const state = this.#opened(entry);
    if (state === undefined) {
      throw new CrawlError("SESSION_UNUSABLE", {
        name,
        reason: "it was encrypted with a key that the archive does not have",
      });
    }
    // Many sites redirect between hosts, for example to `www`.
    const site = siteOf(url);
    const cookies = state.cookies.filter((cookie) => siteOfCookie(cookie) === site);
    if (state.origins.some(({ origin }) => siteOf(origin) === site) || cookies.some(this.#isValid)) return;
    const reason = cookies.length === 0 ? `it has no cookies for ${site}` : "it has expired";
    throw new CrawlError("SESSION_UNUSABLE", { name, reason });
  }

  /** Replaces stored cookies with those that sites set during a crawl. */
  async renew({ name, begunMs, cookies }: RenewedLogin): Promise<void> {
    const entry = await this.#entry(name);
    const state = entry === undefined || (entry.savedMs ?? 0) > begunMs ? undefined : this.#opened(entry);
    if (entry === undefined || state === undefined) return;
    const sites = new Set(state.cookies.map(siteOfCookie));
    const own = cookies.filter((cookie) => sites.has(siteOfCookie(cookie)));
    const sealed = this.#parts.secrets.seal(JSON.stringify({ ...state, cookies: own }));
    if (sealed !== undefined) await this.#parts.secrets.amend(entry, { sealed });
  }

  /** Records that a site asked for a new login during the crawl that started at this time. */
  async refuse(name: string, begunMs: number): Promise<void> {
    const entry = await this.#entry(name);
    if (entry === undefined || entry.isRefused === true || (entry.savedMs ?? 0) > begunMs) return;
    await this.#parts.secrets.amend(entry, { isRefused: true });
  }

  #conditionOf({ isRefused }: SealedSecret, state: SessionState | undefined): SessionCondition {
    if (state === undefined) return "locked";
    if (state.origins.length === 0 && !state.cookies.some(this.#isValid)) return "expired";
    return isRefused === true ? "refused" : "usable";
  }

  readonly #isValid = ({ expires }: SavedCookie): boolean => expires === -1 || expires * 1_000 > this.#parts.nowMs();

  #opened(entry: SealedSecret): SessionState | undefined {
    const text = this.#parts.secrets.open(entry);
    return text === undefined ? undefined : (JSON.parse(text) as SessionState);
  }

  async #entry(name: string): Promise<SealedSecret | undefined> {
    await this.#parts.secrets.load();
    return this.#parts.secrets.get(KIND, name);
  }
}

const siteOfCookie = ({ domain }: SavedCookie): string => siteOf(`http://${domain.replace(/^\./, "")}`);

function hostsOf({ cookies, origins }: SessionState): string[] {
  const ofCookies = cookies.map(({ domain }) => domain.replace(/^\./, ""));
  const ofPages = origins.flatMap(({ origin }) => URL.parse(origin)?.hostname ?? []);
  return [...new Set([...ofCookies, ...ofPages])].sort();
}
