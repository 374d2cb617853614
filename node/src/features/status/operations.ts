/** The operation that reports the status of the archive. */
import { crawlName, hasFailed } from "../../contract/crawl-requests.ts";
import { operationsWith } from "../../operations/operation.ts";
import { NoInput } from "../../operations/setting-operations.ts";
import type { FeatureOptions } from "../options.ts";
import { StatusSchema } from "./schemas.ts";

export const STATUS_OPERATIONS = {
  status: operationsWith<FeatureOptions>()({
    summary: "The size and the problems of the archive",
    description: "The problems are those of the status page, red copy maps, and crawls that captured nothing.",
    input: NoInput,
    output: StatusSchema,
    role: "administrator",
    run: async (needs, _input, { signal }) => {
      const [{ readState }, { problemsOf }] = await Promise.all([import("./routes.ts"), import("./problems.ts")]);
      const [page, totals, crawls] = await Promise.all([
        readState(needs, signal),
        needs.collections.totals(),
        needs.crawls.all(),
      ]);
      const { status, collections, peers } = page;
      const sumOf = (field: "files" | "captures" | "bytes"): number =>
        collections.reduce((sum, name) => sum + (totals.get(name)?.[field] ?? 0), 0);
      return {
        name: page.owner.archive,
        nodeId: status.nodeID,
        version: status.version,
        phase: status.phase,
        collections: collections.length,
        files: sumOf("files"),
        captures: sumOf("captures"),
        bytes: sumOf("bytes"),
        peers: { total: peers.peers.length, alive: peers.peers.filter(({ state }) => state === "alive").length },
        lastBackupAt: status.backup?.lastSuccess,
        problems: problemsOf(page, crawls.filter(hasFailed).map(crawlName)),
      };
    },
    audit: "read-only",
    http: "GET /api/v1/status",
  }),
};
