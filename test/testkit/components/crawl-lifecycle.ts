import { type Edit, Edits } from "../../../node/src/archive/edits/edits.ts";
import { SecretStore } from "../../../node/src/archive/secrets/secret-store.ts";
import { Settings } from "../../../node/src/archive/settings/settings.ts";
import { BrowserLimit } from "../../../node/src/collect/browser/browser-limit.ts";
import { CrawlUrls } from "../../../node/src/collect/crawl/frontier/crawl-urls.ts";
import { CrawlLifecycle, type CrawlLifecycleParts } from "../../../node/src/collect/crawl/lifecycle/crawl-lifecycle.ts";
import { CrawlPasswords } from "../../../node/src/collect/crawl/lifecycle/crawl-passwords.ts";
import { CrawlRetention } from "../../../node/src/collect/crawl/lifecycle/crawl-retention.ts";
import { CrawlStore } from "../../../node/src/collect/crawl/lifecycle/crawl-store.ts";
import { ScopePreviews } from "../../../node/src/collect/crawl/scope/scope-previews.ts";
import { SavedSecrets } from "../../../node/src/collect/sessions/saved-secrets.ts";
import { SavedSessions } from "../../../node/src/collect/sessions/saved-sessions.ts";

export class MemoryJournal {
  readonly #lines = new Map<string, string>();

  store = async (edits: readonly Edit[]): Promise<void> => {
    for (const edit of edits) this.#lines.set(`${edit.kind} ${edit.key}`, JSON.stringify(edit));
  };

  list(kind: string): readonly Edit[] {
    const edits = [...this.#lines.values()].map((line) => JSON.parse(line) as Edit);
    return edits.filter((edit) => edit.kind === kind && edit.value !== null);
  }
}

const noTrials = () => Promise.reject(new Error("trials need an archive"));

/** @param journal - pass the same one again for a restart */
export async function crawlLifecycle(
  folder: string,
  parts: Partial<CrawlLifecycleParts> = {},
  journal = new MemoryJournal(),
): Promise<{ readonly crawls: CrawlLifecycle; readonly settings: Settings }> {
  const { nowMs = () => 0 } = parts;
  const edits = new Edits({
    store: (written) => journal.store(written),
    get: async () => undefined,
    list: async ({ kind, prefix = "" }) => journal.list(kind).filter(({ key }) => key.startsWith(prefix)),
    isReplica: false,
    now: () => new Date(nowMs()),
  });
  const settings = new Settings({ edits, failed: () => {} });
  await edits.start(new AbortController().signal);
  const secrets = new SecretStore(folder, () => [Buffer.alloc(32)]);
  const crawls = new CrawlLifecycle({
    settings,
    store: new CrawlStore(edits, settings),
    trials: { get: () => undefined, list: () => [], open: noTrials, discard: noTrials },
    collections: () => ["default"],
    isPrivate: () => false,
    sessions: new SavedSessions({ secrets, nowMs, changed: () => {} }),
    passwords: new CrawlPasswords(new SavedSecrets(secrets, "crawl")),
    browsers: new BrowserLimit(),
    urls: new CrawlUrls(folder),
    previews: new ScopePreviews({ folder, reserveBytes: 0 }),
    storedRun: async () => undefined,
    isRetained: new CrawlRetention(settings, nowMs).isRetained,
    nowMs,
    changed: () => {},
    ...parts,
  });
  return { crawls, settings };
}
