/** `npm run bench -- NAME...`: runs the named benches one after the other; without a name, lists them. */
import { arch, cpus, release, totalmem, type } from "node:os";
import { setup } from "../testkit/setup/bundled-node.ts";

const BENCHES: Readonly<Record<string, () => Promise<{ readonly run: () => Promise<void> }>>> = {
  regression: async () => {
    const { run } = await import("./regression.ts");
    return { run: () => run(commit) };
  },
  search: () => import("./search.ts"),
  "search-load": () => import("./search-load.ts"),
  sizing: () => import("./sizing.ts"),
  scale: () => import("./scale.ts"),
  opensearch: () => import("./opensearch.ts"),
  "large-index": () => import("./large-index.ts"),
  "old-archive": () => import("./old-archive.ts"),
  everyday: () => import("./everyday.ts"),
  "shared-engines": () => import("./shared-engines.ts"),
  backup: () => import("./backup.ts"),
  restore: () => import("./restore.ts"),
  "reader-start": () => import("./reader-start.ts"),
  relevance: () => import("./relevance.ts"),
  operator: () => import("./operator.ts"),
  "operator-at-rest": () => import("./operator-at-rest.ts"),
  warc: () => import("./warc.ts"),
  indexing: () => import("./indexing.ts"),
  exports: () => import("./exports.ts"),
  pdf: () => import("./pdf.ts"),
  ingest: () => import("./ingest.ts"),
  "first-load": () => import("./first-load.ts"),
  "in-place-poll": () => import("./in-place-poll.ts"),
  "crawl-controls": () => import("./crawl-controls.ts"),
  "browser-crawl": () => import("./browser-crawl.ts"),
  crawl: () => import("./crawl.ts"),
  "crawl-hosts": () => import("./crawl-hosts.ts"),
  "crawl-tabs": () => import("./crawl-tabs.ts"),
  fidelity: () => import("./fidelity.ts"),
  captures: () => import("./captures.ts"),
  catalog: () => import("./catalog.ts"),
  cdx: () => import("./cdx.ts"),
  replay: () => import("./replay.ts"),
  films: () => import("./films.ts"),
  visit: () => import("./visit.ts"),
  federation: () => import("./federation.ts"),
  "federated-search": () => import("./federation/federated-search.ts"),
  "search-holders": () => import("./federation/holders.ts"),
  "kept-copy": () => import("./federation/kept-copy.ts"),
  "many-peers": () => import("./federation/many-peers.ts"),
  "large-federation": () => import("./federation/large-federation.ts"),
  sync: () => import("./sync.ts"),
  tunnel: () => import("./federation/tunnel.ts"),
  "peer-page": () => import("./federation/peer-page.ts"),
  "replica-reads": () => import("./federation/replica-reads.ts"),
  holdings: () => import("./federation/holdings.ts"),
  "seed-lists": () => import("./federation/seed-lists.ts"),
  "copy-map": () => import("./federation/copy-map.ts"),
  group: () => import("./group.ts"),
  coverage: () => import("./federation/coverage.ts"),
  "site-table": () => import("./site-table.ts"),
  sites: () => import("./sites.ts"),
  scrapers: () => import("./scrapers.ts"),
  node: () => import("./node.ts"),
  start: async () => ({ run: (await import("./node.ts")).runStarts }),
  soak: () => import("./soak.ts"),
  "soak-report": async () => ({ run: (await import("./soak.ts")).printReport }),
  reconcile: () => import("./reconcile.ts"),
  "worst-queries": () => import("./worst-queries.ts"),
  // Its name in earlier releases.
  "worst-questions": () => import("./worst-queries.ts"),
};

function describeMachine(): string {
  const [cpu] = cpus();
  const memory = `${Math.round(totalmem() / 2 ** 30)} GiB`;
  return `${cpus().length} × ${cpu?.model ?? "unknown processor"}, ${memory}, ${type()} ${release()} ${arch()}, Node ${process.version}`;
}

const args = process.argv.slice(2);
// Only a hash: an installed commit is cached by this name, and a branch would move.
const commit = args.find((arg, at) => args[at - 1] === "regression" && /^[0-9a-f]{7,40}$/.test(arg));
const names = args.filter((arg) => arg !== commit);
const unknown = names.filter((name) => !Object.hasOwn(BENCHES, name));
if (names.length === 0 || unknown.length > 0) {
  if (unknown.length > 0) console.error(`no such bench: ${unknown.join(", ")}`);
  console.error(
    `usage: npm run bench -- NAME...\n       npm run bench -- regression [HASH]\nbenches: ${Object.keys(BENCHES).join(", ")}`,
  );
  process.exit(2);
}
console.log(describeMachine());
// Nodes are measured as users install them.
await setup();
process.env["ARCHIVE_TEST_BUNDLE"] = "1";
for (const name of names) {
  console.log(`\n## ${name}\n`);
  const bench = await BENCHES[name]?.();
  await bench?.run();
}
