/** Finds the targets of ServiceMonitors and scrapes them, with the labels that the Prometheus operator configures. */
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { Pod } from "./pods/pod-files.ts";

type Labels = Readonly<Record<string, string>>;

/** Values by series, written as `name{label="value"}`. */
export type Samples = ReadonlyMap<string, string>;

export interface ServiceMonitor extends KubeObject {
  readonly spec: {
    readonly selector: { readonly matchLabels: Labels };
    readonly endpoints: readonly { readonly port: string; readonly path?: string }[];
  };
}

export interface Service extends KubeObject {
  readonly spec: {
    readonly selector: Labels;
    readonly ports: readonly { readonly name: string; readonly targetPort: string }[];
  };
}

export interface Target {
  readonly url: string;
  readonly labels: Labels;
}

const SCRAPE_MS = 10_000;

/** @see https://prometheus-operator.dev/docs/api-reference/api/#monitoring.coreos.com/v1.ServiceMonitorSpec */
export function targetsOf(monitor: ServiceMonitor, services: readonly Service[], pods: readonly Pod[]): Target[] {
  const { namespace = "" } = monitor.metadata;
  const selected = <T extends KubeObject>(objects: readonly T[], selector: Labels) =>
    objects.filter(
      ({ metadata }) =>
        metadata.namespace === namespace &&
        Object.entries(selector).every(([name, value]) => metadata.labels?.[name] === value),
    );
  const endpoints = selected(services, monitor.spec.selector.matchLabels).flatMap((service) =>
    selected(pods, service.spec.selector).map((pod) => ({ service, pod })),
  );
  return monitor.spec.endpoints.flatMap(({ port: endpoint, path = "/metrics" }) =>
    endpoints.flatMap(({ service, pod }) => {
      const [container] = pod.spec.containers;
      const targetPort = service.spec.ports.find(({ name }) => name === endpoint)?.targetPort;
      const port = container.ports.find(({ name }) => name === targetPort)?.containerPort;
      if (port === undefined || pod.status?.podIP === undefined) return [];
      const instance = `${pod.status.podIP}:${port}`;
      const job = service.metadata.name;
      const labels = { namespace, job, service: job, endpoint, instance, pod: pod.metadata.name };
      return { url: `http://${instance}${path}`, labels: { ...labels, container: container.name } };
    }),
  );
}

/** A target that does not respond has no samples. */
export async function scrape(targets: readonly Target[]): Promise<Samples> {
  const scraped = targets.map(async ({ url, labels }) => {
    const text = await fetch(url, { signal: AbortSignal.timeout(SCRAPE_MS) })
      .then((response) => (response.ok ? response.text() : ""))
      .catch(() => "");
    return [...text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)].map(
      ([, name, own = "", value = ""]) => [`${name}{${withTargetLabels(own, labels)}}`, value] as const,
    );
  });
  return new Map((await Promise.all(scraped)).flat());
}

/** Prometheus renames a label of a metric that the target has too. */
function withTargetLabels(own: string, target: Labels): string {
  const renamed = [...own.matchAll(/(\w+)="(?:[^"\\]|\\.)*"/g)].map(([pair, name = ""]) =>
    name in target ? `exported_${pair}` : pair,
  );
  return [...renamed, ...Object.entries(target).map(([name, value]) => `${name}="${value}"`)].join(",");
}
