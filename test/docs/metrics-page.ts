/** `docs/reference/metrics.md`, from the metrics themselves and the chart's alerts. Pure. */
import { code, GENERATED, page, sentence, table } from "./markdown.ts";

/** A metric as the library describes it. */
export interface KnownMetric {
  readonly name: string;
  readonly help: string;
  readonly type: string;
  readonly labelNames: readonly string[];
  readonly values: readonly { readonly labels: Readonly<Partial<Record<string, string | number>>> }[];
}

export interface AlertRule {
  readonly alert: string;
  readonly for?: string;
  readonly labels: { readonly severity: string };
  readonly annotations: { readonly summary: string };
}

export interface MetricsPageParts {
  readonly node: readonly KnownMetric[];
  readonly operator: readonly KnownMetric[];
  readonly alerts: readonly AlertRule[];
}

export function metricsPage({ node, operator, alerts }: MetricsPageParts): string {
  return page(
    "# Metrics and alerts",
    GENERATED,
    `How to scrape them: [Monitoring](../operate/monitoring.md). Both programs also serve the \`process_*\` and \`nodejs_*\` metrics of
[prom-client](https://github.com/siimon/prom-client), and archives serve \`archivestream_node_event_loop_delay_seconds\`. Node ids are never labels, since there may be thousands.`,
    "## Archives",
    metricTable(node),
    "## Operator",
    metricTable(operator),
    "## Alerts",
    "The chart installs these with `metrics.alerts.enabled`. Each name links to what to do.",
    table(
      ["alert", "severity", "after", "summary"],
      alerts.map(({ alert, for: after = "", labels, annotations }) => [
        `[${code(alert)}](alerts.md#${alert.toLowerCase()})`,
        labels.severity,
        after,
        sentence(annotations.summary.replaceAll(/\{\{ \$labels\.(\w+) \}\}/g, "`$1`").replaceAll("{{ $value }}", "N")),
      ]),
    ),
  );
}

function metricTable(metrics: readonly KnownMetric[]): string {
  const rows = metrics
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map((metric) => [code(metric.name), metric.type, labelsOf(metric), sentence(metric.help)]);
  return table(["name", "type", "labels", "meaning"], rows);
}

/** All values are known if the metric initializes each of them to 0. A single value is only an example. */
function labelsOf({ labelNames, values }: KnownMetric): string {
  return labelNames
    .map((label) => {
      const known = [...new Set(values.flatMap(({ labels }) => labels[label] ?? []))];
      return known.length < 2 ? code(label) : `${code(label)}: ${known.join(", ")}`;
    })
    .join("; ");
}
