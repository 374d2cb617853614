/** The modules that declare commands, in the order of the help. Only the one that a command line names is loaded. */
import type { Commands } from "./declaration.ts";

/** By the first words of their commands. */
const GROUPS: Readonly<Record<string, () => Promise<{ readonly COMMANDS: Commands }>>> = {
  "serve rebuild": () => import("./commands/serve.ts"),
  "status audit settings": () => import("./commands/status.ts"),
  decision: () => import("./commands/decision.ts"),
  upload: () => import("./commands/upload.ts"),
  crawl: () => import("./commands/crawl.ts"),
  session: () => import("./commands/session.ts"),
  campaign: () => import("./commands/campaign.ts"),
  check: () => import("./commands/check.ts"),
  search: () => import("./commands/search.ts"),
  coverage: () => import("./commands/coverage.ts"),
  copy: () => import("./commands/archive-copy.ts"),
  "backup backups restore": () => import("./commands/backup.ts"),
  journal: () => import("./commands/journal.ts"),
  primary: () => import("./commands/primary.ts"),
  replica: () => import("./commands/replica.ts"),
  folder: () => import("./commands/folder.ts"),
  identity: () => import("./commands/identity.ts"),
  group: () => import("./commands/group.ts"),
  peer: () => import("./commands/peer.ts"),
  policy: () => import("./commands/policy.ts"),
  mirror: () => import("./commands/mirror.ts"),
  source: () => import("./commands/source.ts"),
  collection: () => import("./commands/collection.ts"),
  site: () => import("./commands/site.ts"),
  trial: () => import("./commands/trial.ts"),
  import: () => import("./commands/import-pywb.ts"),
  copies: () => import("./commands/copies.ts"),
  relay: () => import("./commands/relay.ts"),
  appearance: () => import("./commands/appearance.ts"),
  translation: () => import("./commands/translation.ts"),
  watch: () => import("./commands/watch.ts"),
  cite: () => import("./commands/cite.ts"),
  evidence: () => import("./commands/evidence.ts"),
  export: () => import("./commands/export.ts"),
  "export-wacz": () => import("./commands/export-wacz.ts"),
  token: () => import("./commands/token.ts"),
  "withdraw withdraw-page free freed verify": () => import("./commands/files.ts"),
  "withdrawn request": () => import("./commands/withdrawals.ts"),
  "erase-page erasure": () => import("./commands/erasures.ts"),
  call: () => import("./commands/call.ts"),
  trash: () => import("./commands/trash.ts"),
  warc: () => import("./commands/warc.ts"),
  completion: async () => ({ COMMANDS: (await import("./commands/completion.ts")).completionOf(loadCommands) }),
};

/** The commands of the group with this first word, or else all commands. */
export async function loadCommands(word = ""): Promise<Commands> {
  const all = Object.entries(GROUPS);
  const named = all.filter(([words]) => words.split(" ").includes(word));
  const loaded = await Promise.all((named.length > 0 ? named : all).map(([, load]) => load()));
  return Object.fromEntries(loaded.flatMap(({ COMMANDS }) => Object.entries(COMMANDS)));
}
