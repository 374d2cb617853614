/** The rules of docs/internals/architecture.md. `test/run/planted-violations.test.ts` proves that these rules fire. */
import { globSync } from "node:fs";
import { dirname } from "node:path";

const node = (folders) => `^node/src/(${folders})/`;
/** A folder imports only from those before it. */
const NODE_LAYERS = [
  "contract",
  "client",
  "model",
  "protocol",
  "platform",
  "archive",
  "search",
  "federation",
  "replay",
  "collect",
  "buckets",
  "operations",
  "web",
  "features",
  "start",
  "cli",
];
const CREATE_FILES = globSync("node/src/features/*/*/create.ts", { cwd: import.meta.dirname });
const FEATURES_WITH_SERVICES = `^(${CREATE_FILES.map(dirname).join("|")})/`;
const operator = (folders) => `^operator/src/(${folders})/`;
const OPERATOR_LAYERS = ["config", "observability", "cluster", "model", "documents", "wiring", "controllers", "start"];
const forbid = (name, comment, from, to) => ({ name, severity: "error", comment, from, to });
const TESTS = "\\.(test|bench)\\.ts$";
/** The files that render pages. */
const WEB_PAGES =
  "^node/src/(web/ui/|features/.+/(pages|paths|limits|forms|timeline|commands|archive-state|.*-(page|items|forms))\\.ts$)";

/** One rule per folder: it cannot import from the folders that come after it. */
function layerRules(program, layers, pathOf) {
  return layers.slice(0, -1).map((layer, position) => {
    const above = layers.slice(position + 1).join("|");
    return forbid(
      `${program}-layer-${layer}`,
      `${layer} imports only from the folders before it in docs/internals/architecture.md`,
      { path: pathOf(layer), pathNot: TESTS },
      { path: pathOf(above) },
    );
  });
}

export default {
  forbidden: [
    forbid("no-cycles", "files never import each other in a circle", {}, { circular: true }),
    forbid(
      "crds-alone",
      "the API contract imports nothing of ours",
      { path: "^crds/src" },
      { path: "^(kube-runtime|node|operator|charts|demo|tools|test)/" },
    ),
    forbid(
      "contract-alone",
      "the node contract imports nothing of ours",
      { path: "^node/src/contract", pathNot: TESTS },
      { path: "^(crds|kube-runtime|operator|demo|tools|test|node/src/(?!contract))" },
    ),
    forbid(
      "client-alone",
      "the client imports only the contract, and nothing of Node.js",
      { path: "^node/src/client/", pathNot: TESTS },
      { pathNot: "^node/src/(client|contract)/" },
    ),
    forbid(
      "operator-sees-contract-only",
      "the operator knows the node by its contract",
      { path: "^operator/" },
      { path: "^node/src/(?!contract)" },
    ),
    forbid(
      "plugin-sees-exports-only",
      "the plugin knows the node by its contract, its client and the index of its command line",
      { path: "^kubectl/" },
      { path: "^(node/src/(?!contract/|client/index\\.ts$|cli/index\\.ts$)|operator/|kube-runtime/)" },
    ),
    forbid(
      "node-never-operator",
      "the node runs without the operator",
      { path: "^node/" },
      { path: "^(operator|kube-runtime)/" },
    ),
    forbid(
      "scripts-without-tests",
      "the demos, the tools and the build import nothing from test/",
      { path: "^(build|demo|tools)/", pathNot: TESTS },
      { path: "^test/" },
    ),
    ...layerRules("node", NODE_LAYERS, node),
    ...layerRules("operator", OPERATOR_LAYERS, operator),
    forbid(
      "features-by-their-index",
      "the composition knows a feature with services by its index and its create.ts, apart from what reads the archive on every member",
      { path: "^node/src/(start/(?!archive/)|features/features\\.ts$)", pathNot: TESTS },
      { path: `${FEATURES_WITH_SERVICES}(?!(index|create)\\.ts$)`, dependencyTypesNot: ["type-only"] },
    ),
    forbid(
      "index-for-the-composition",
      "commands and other features know the declaration of a feature through the list of features",
      { path: "^node/src/(?!features/(features|problems)\\.ts$)", pathNot: TESTS },
      { path: "^node/src/features/[^/]+/[^/]+/index\\.ts$" },
    ),
    forbid(
      "create-for-the-primary",
      "the create.ts of a feature loads its services, which only the start of a primary needs",
      { path: "^node/src/(?!start/primary/features\\.ts$)", pathNot: TESTS },
      { path: "^node/src/features/[^/]+/[^/]+/create\\.ts$" },
    ),
    forbid(
      "feature-services-without-http",
      "in a feature with services, only the routes and the files that they share know fastify",
      { path: FEATURES_WITH_SERVICES, pathNot: `(routes|api|campaigns/shown|coverage/downloads)\\.ts$|${TESTS}` },
      { path: "node_modules/(@?fastify)" },
    ),
    forbid(
      "warc-by-its-index",
      "the WARC reader is known by its index, apart from its digests and its errors",
      { path: "^node/src/(?!archive/warc/)", pathNot: TESTS },
      { path: "^node/src/archive/warc/(?!(index|digest|errors)\\.ts$)" },
    ),
    forbid(
      "history-encoding",
      "only the history, the catalog, the quota and the owner's access know the names of the trash and the quarantine",
      {
        path: "^node/src/(?!archive/(history/|catalog/(queries|attachments|policy-copies|takedown-index|sites/restricted-sites)\\.ts$|ingest/room\\.ts$|access\\.ts$))",
        pathNot: TESTS,
      },
      { path: "^node/src/archive/history/stored-names\\.ts$" },
    ),
    forbid(
      "history-by-its-service",
      "what does not read or write journals knows files by their state, and not by their lines",
      { path: "^node/src/(?!archive/|buckets/backup/)", pathNot: TESTS },
      {
        path: "^node/src/archive/history/(encode|decode|history-table|page-decider)\\.ts$",
        dependencyTypesNot: ["type-only"],
      },
    ),
    forbid(
      "lifecycle-encoding",
      "only code that reads or writes journals decodes entries and mirror states; other code asks for the lifecycle",
      { path: "^node/src/(?!archive/|buckets/backup/|cli/rebuild\\.ts$)", pathNot: TESTS },
      { path: "^node/src/archive/lifecycle/(stored-entry|stored-flags|long-mirror-rules)\\.ts$" },
    ),
    forbid(
      "federation-services",
      "gossip, sync, search and captures meet in start/ only",
      { path: "^node/src/federation/(gossip|sync|search|captures)/", pathNot: TESTS },
      { path: "^node/src/federation/(gossip|sync|search|captures)/", pathNot: "^node/src/federation/$1/" },
    ),
    forbid(
      "peers-answer-locally",
      "a peer's query is answered from the local index and never forwarded",
      {
        path: "^node/src/(features/federate/peer-api/(search|captures)|search/(leaf|local)-search|start/archive/full-text)\\.ts$",
      },
      {
        path: "^node/src/federation/(search/(federated|fan-out|peer-client)|peers/(?!peer-calls))",
        reachable: true,
      },
    ),
    forbid(
      "one-way-out",
      "every outgoing connection goes through the one file that filters addresses",
      { path: "^node/src/(?!platform/outgoing/)", pathNot: TESTS },
      { path: "^(node:|node_modules/)?undici" },
    ),
    forbid(
      "node-edge",
      "web calls services through the interfaces that it declares",
      { path: node("web"), pathNot: TESTS },
      {
        path: "^node/src/(?!contract|model|protocol|platform|archive/(access|caller)\\.ts|operations|web|.*/errors\\.ts)",
        dependencyTypesNot: ["type-only"],
      },
    ),
    forbid(
      "console-pages",
      "pages are made of what they are given: they know the types of the archive, and no service",
      { path: WEB_PAGES, pathNot: TESTS },
      { path: "^node/src/(?!contract|model)", pathNot: WEB_PAGES, dependencyTypesNot: ["type-only"] },
    ),
    forbid(
      "kube-runtime-alone",
      "kube-runtime knows no kind of ours",
      { path: "^kube-runtime/", pathNot: TESTS },
      { path: "^(crds|node|operator|charts|demo|tools|test)/" },
    ),
    forbid(
      "kube-client-alone",
      "requests to the API server do not depend on controllers",
      { path: "^kube-runtime/src/client/", pathNot: TESTS },
      { path: "^kube-runtime/src/runtime/" },
    ),
    forbid(
      "operator-controllers",
      "one controller never imports another",
      { path: "^operator/src/controllers/([^/]+)/", pathNot: TESTS },
      { path: "^operator/src/controllers/([^/]+)/", pathNot: "^operator/src/controllers/$1/" },
    ),
    forbid(
      "sqlite-in-storage",
      "only storage, the indexes and the stores that have a database of their own may import SQLite",
      {
        path: "^node/src/(?!archive/(storage|catalog|history/history-table|journal-fixity)|search/(index|query|sites)|federation/(sync/wanted|copy-map/store)|collect/crawl/frontier|replay/hollow/hollow-(store|revisits)|features/read/watches/watch-store)",
        pathNot: TESTS,
      },
      { path: "^node:sqlite$" },
    ),
    forbid(
      "cookies-in-their-jar",
      "the cookie library is known to one file only",
      { path: "^node/src/(?!collect/crawl/fetch/cookies\\.ts$)" },
      { path: "node_modules/tough-cookie/" },
    ),
    forbid(
      "redis-in-coordination",
      "the Redis client is known to coordination only",
      { path: "^node/src/(?!federation/coordination/)" },
      { path: "node_modules/ioredis" },
    ),
    forbid(
      "ws-in-web-socket",
      "the WebSocket library is known to one file only",
      { path: "^node/src/(?!platform/outgoing/web-socket\\.ts$)", pathNot: TESTS },
      { path: "node_modules/(@types/)?ws/" },
    ),
    forbid(
      "opensearch-in-its-client",
      "the OpenSearch library is known to one file only",
      { path: "^node/src/(?!search/opensearch/client\\.ts$)" },
      { path: "node_modules/@opensearch-project/" },
    ),
    forbid(
      "aws-in-s3",
      "the AWS SDK is known to s3 only",
      { path: "^node/src/(?!archive/bucket/s3/)" },
      { path: "node_modules/@(aws-sdk|smithy)/" },
    ),
    forbid(
      "azure-in-its-provider",
      "the Azure SDK is known to its provider only",
      { path: "^node/src/(?!archive/bucket/azure/)" },
      { path: "node_modules/@azure/" },
    ),
    forbid(
      "providers-behind-buckets",
      "buckets are opened in one place, and only that place knows the providers",
      { path: "^node/src/(?!archive/bucket/(open-bucket\\.ts$|s3/|azure/|folder/))" },
      { path: "^node/src/archive/bucket/(s3|azure|folder)/" },
    ),
    forbid(
      "fastify-in-web",
      "only routes and their listeners import fastify",
      { path: "^node/src/(?!web|features|start/apps/)", pathNot: TESTS },
      { path: "node_modules/(@?fastify)" },
    ),
    forbid(
      "commander-in-cli",
      "only the command line imports commander",
      { path: "^node/src/(?!cli/)" },
      { path: "node_modules/commander/" },
    ),
    forbid(
      "undici-at-the-edge",
      "undici is known to the client of kube-runtime only",
      { path: "^(operator/|kube-runtime/src/(?!client))", pathNot: TESTS },
      { path: "node_modules/undici" },
    ),
    forbid(
      "kube-client",
      "the Kubernetes client is known to the client of kube-runtime only",
      { path: "^(operator/|kube-runtime/src/(?!client))", pathNot: TESTS },
      { path: "node_modules/@kubernetes", dependencyTypesNot: ["type-only"] },
    ),
    forbid(
      "metrics",
      "prom-client is known to metrics files and observability only",
      { path: "^(node|operator|kube-runtime)/src/", pathNot: `(metrics\\.ts$|/observability/|${TESTS})` },
      { path: "node_modules/prom-client", dependencyTypesNot: ["type-only"] },
    ),
    forbid(
      "pure-files",
      "pure decisions touch no built-in and no library",
      { path: "(^operator/src/.*/(plan|conditions)\\.ts$|/resources/|federation/search/merge\\.ts$)", pathNot: TESTS },
      { dependencyTypes: ["core", "npm"], dependencyTypesNot: ["type-only"] },
    ),
    forbid(
      "no-vague-names",
      "name a file for its job",
      {},
      {
        path: "^(crds|kube-runtime|node|operator|charts|demo|tools|test)/.*(util|helper|common|misc)",
        pathNot: "node_modules",
      },
    ),
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    exclude: { path: "(^|/)dist/|^coverage/" },
    skipAnalysisNotInRules: true,
    tsPreCompilationDeps: true,
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["import", "node", "default"],
      extensions: [".ts", ".js", ".mjs"],
    },
    moduleSystems: ["es6"],
  },
};
