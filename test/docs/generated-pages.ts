/** Names and contents of all generated files: manifests, and the reference pages in `docs/`. */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Registry } from "prom-client";
import { parse } from "yaml";
import { generatedFiles } from "../../crds/scripts/generated-files.ts";
import { nodeClient } from "../testkit/clients/node-client.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { chartValuesPage } from "./chart-values-page.ts";
import { commandLinePage } from "./command-line-page.ts";
import { configurationPage } from "./configuration-page.ts";
import { dataFolderPage } from "./data-folder-page.ts";
import { errorsPage } from "./errors-page.ts";
import { httpApiPage, type OpenApiDocument } from "./http-api-page.ts";
import { type AlertRule, type KnownMetric, metricsPage } from "./metrics-page.ts";
import { nodeMetrics, operatorMetrics } from "./metrics-registries.ts";
import { clientTypes, operationsPage } from "./operations-page.ts";
import { problemsPage } from "./problems-page.ts";
import { textTypes } from "./text-types.ts";

const CHART = "charts/archive-operator";

/** Contents by path from `root`; with `release` also the baseline of the compatibility gate. */
export async function generatedPages(
  root: string,
  options: { readonly release: boolean },
): Promise<Readonly<Record<string, string>>> {
  const read = (path: string) => readFile(join(root, path), "utf8");
  const { groups } = parse(await read(`${CHART}/files/alerts.yaml`)) as { groups: { rules: AlertRule[] }[] };
  const alerts = groups.flatMap(({ rules }) => rules);
  return {
    ...generatedFiles(options),
    "docs/reference/command-line.md": commandLinePage(),
    "docs/reference/configuration.md": configurationPage(),
    "docs/reference/data-folder.md": dataFolderPage(),
    "docs/reference/errors.md": errorsPage(),
    "docs/reference/problems.md": problemsPage(),
    "docs/reference/operations.md": operationsPage(),
    "node/src/client/operations.generated.ts": clientTypes(),
    "node/src/web/ui/texts/texts.generated.ts": textTypes(),
    "docs/reference/metrics.md": metricsPage({
      node: await known(nodeMetrics()),
      operator: await known(operatorMetrics()),
      alerts,
    }),
    "docs/reference/chart-values.md": chartValuesPage(
      parse(await read(`${CHART}/values.yaml`)) as object,
      JSON.parse(await read(`${CHART}/values.schema.json`)) as object,
    ),
  };
}

/** Text that only the site adds to pages, by their paths. */
export async function siteAppendices(): Promise<Readonly<Record<string, string>>> {
  return { "docs/reference/http-api.md": httpApiPage(await openApiDocument()) };
}

/** As a running node serves it to peers: the only listener with all paths. */
async function openApiDocument(): Promise<OpenApiDocument> {
  await using node = await startArchiveNode();
  await using client = nodeClient(node.url, { ca: node.caPem });
  return (await client.call("/api/v1/openapi.json")).json as OpenApiDocument;
}

async function known(registry: Registry): Promise<readonly KnownMetric[]> {
  return Promise.all(
    registry.getMetricsAsArray().map(async (metric) => {
      const { labelNames } = metric as unknown as Pick<KnownMetric, "labelNames">;
      return { ...(await (metric as unknown as { get(): Promise<KnownMetric> }).get()), labelNames };
    }),
  );
}
