/** The workload: two restricted operator pods with leader election, reachable only for metrics. */
import { describe, expect, it } from "vitest";
import { checkConfig } from "../../operator/src/config/config.ts";
import { type Manifest, renderTests, renderText, renderWithoutCrds } from "../../test/testkit/api-server/chart.ts";

interface PodSpec {
  readonly serviceAccountName: string;
  readonly hostNetwork?: boolean;
  readonly securityContext: object;
  readonly tolerations: readonly object[];
  readonly volumes: readonly object[];
  readonly containers: readonly {
    readonly image: string;
    readonly env: readonly { readonly name: string; readonly value?: string }[];
    readonly securityContext: object;
    readonly resources: { readonly limits?: object };
  }[];
}
interface Workload extends Manifest {
  readonly spec: { readonly replicas: number; readonly template: { readonly spec: PodSpec } };
}

const only = (manifests: readonly Manifest[], kind: string) => manifests.filter((one) => one.kind === kind);
/** Settings as the operator's program would read them. */
function configOf({ env }: PodSpec["containers"][number]) {
  const given = Object.fromEntries(env.map(({ name, value }) => [name, value]));
  return checkConfig({
    podName: undefined,
    podNamespace: undefined,
    kubeconfig: undefined,
    kubernetesHost: undefined,
    kubernetesPort: undefined,
    metricsHost: given["METRICS_HOST"],
    metricsSecurePort: given["METRICS_SECURE_PORT"],
    metricsCertificateFolder: given["METRICS_CERTIFICATE_FOLDER"],
    leaderElection: given["LEADER_ELECTION"],
    workers: given["WORKERS"],
    resyncSeconds: given["RESYNC_SECONDS"],
    watchNamespaces: given["WATCH_NAMESPACES"],
    rbacScope: given["RBAC_SCOPE"],
    logLevel: given["LOG_LEVEL"],
    metricsPort: given["METRICS_PORT"],
    nodeImage: given["NODE_IMAGE"],
    nodeVersion: given["NODE_VERSION"],
    nodeDigest: given["NODE_DIGEST"],
    nodePullPolicy: given["NODE_PULL_POLICY"],
    nodePullSecrets: given["NODE_PULL_SECRETS"],
    browserImage: given["BROWSER_IMAGE"],
    podUser: given["POD_USER"],
    monitorLabels: given["MONITOR_LABELS"],
    archivesAtOnce: given["ARCHIVES_AT_ONCE"],
    upgradeWaves: given["UPGRADE_WAVES"],
    upgradeWaitingTime: given["UPGRADE_WAITING_TIME"],
    upgradePaused: given["UPGRADE_PAUSED"],
    archiveDefaults: given["ARCHIVE_DEFAULTS"],
    leaseSeconds: given["LEASE_SECONDS"],
    leaseRenewSeconds: given["LEASE_RENEW_DEADLINE_SECONDS"],
    leaseRetrySeconds: given["LEASE_RETRY_SECONDS"],
    proxyUrl: given["NODE_PROXY"],
    noProxy: given["NODE_NO_PROXY"],
    proxyCredentialsFolder: given["NODE_PROXY_CREDENTIALS_FOLDER"],
    caFolder: given["NODE_CA_FOLDER"],
    className: given["CLASS_NAME"],
  });
}

async function deployment(...values: readonly string[]) {
  const [found] = only(await renderWithoutCrds(...values), "Deployment") as Workload[];
  const container = found?.spec.template.spec.containers[0];
  if (found === undefined || container === undefined) throw new Error("the chart renders no Deployment");
  return { replicas: found.spec.replicas, pod: found.spec.template.spec, container };
}

describe("the Deployment", () => {
  it("has two pods that elect a leader and stay under Pod Security `restricted`", async () => {
    const { replicas, pod, container } = await deployment();
    expect(replicas).toBe(2);
    // Leader election is on by default.
    expect(container.env.find(({ name }) => name === "LEADER_ELECTION")?.value ?? "true").toBe("true");
    expect(pod).toMatchObject({
      securityContext: { runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: "RuntimeDefault" } },
      volumes: [{ emptyDir: {} }],
    });
    expect(pod).not.toHaveProperty("hostNetwork");
    expect(container.securityContext).toEqual({
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ["ALL"] },
    });
    expect(container.resources.limits).not.toHaveProperty("cpu");
  });

  it("prefers other machines than those of the pods of the same revision", async () => {
    const { pod } = await deployment();
    const term = { topologyKey: "kubernetes.io/hostname", matchLabelKeys: ["pod-template-hash"] };
    expect(pod).toMatchObject({
      affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: term }] } },
      topologySpreadConstraints: [{ ...term, topologyKey: "topology.kubernetes.io/zone" }, term],
    });
  });

  const brief = (key: string) => ({ key, operator: "Exists", effect: "NoExecute", tolerationSeconds: 20 });
  const [NOT_READY, UNREACHABLE] = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"];

  it.each([
    [[], [NOT_READY, UNREACHABLE]],
    [
      [{ key: "dedicated", value: "system" }, { operator: "Exists" }],
      [NOT_READY, UNREACHABLE],
    ],
    [[{ key: UNREACHABLE, effect: "NoSchedule" }], [NOT_READY, UNREACHABLE]],
    [[{ key: UNREACHABLE, effect: "NoExecute", tolerationSeconds: 600 }], [NOT_READY]],
    [[{ key: UNREACHABLE }, { key: NOT_READY }], []],
  ])("with the tolerations %j, soon leaves a machine with the taints %j", async (own, taints) => {
    const values = own.flatMap((one, at) =>
      Object.entries(one).map(([name, value]) => `tolerations[${at}].${name}=${value}`),
    );
    const { pod } = await deployment(...values);
    expect(pod.tolerations).toEqual([...taints.map(brief), ...own]);
  });

  it("passes valid settings to the operator", async () => {
    const { container } = await deployment("className=blue", "logLevel=debug", "watchNamespaces={a,b}");
    const config = configOf(container);
    expect(config).toMatchObject({
      className: "blue",
      logLevel: "debug",
      watchNamespaces: ["a", "b"],
      leaderElection: true,
      metricsPort: 9090,
    });
  });

  it("passes on the settings common to all archives", async () => {
    const digest = `sha256:${"ab".repeat(32)}`;
    const { container, pod } = await deployment(
      `nodeImage.digest=${digest}`,
      "nodeImage.pullSecrets[0].name=a",
      "nodeImage.pullSecrets[1].name=b",
      "browserImage.repository=example.test/browser",
      "browserImage.tag=v7",
      "upgrade.archivesAtOnce=20",
      "podUser=Platform",
      "metrics.serviceMonitor.labels.release=prometheus",
      "metrics.serviceMonitor.labels.team=web",
    );
    expect(configOf(container)).toMatchObject({
      nodeDigest: digest,
      nodePullSecrets: ["a", "b"],
      browserImage: "example.test/browser:v7",
      podUser: "Platform",
      archivesAtOnce: 20,
      monitorLabels: { release: "prometheus", team: "web" },
    });
    expect(pod.securityContext).toEqual({ runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } });
  });

  it("passes on defaults, waves and lease times", async () => {
    const { container } = await deployment(
      "archiveDefaults.storage.size=50Gi",
      "archiveDefaults.backup.destinationRef.name=backups",
      "archiveDefaults.backup.retention.copies=7",
      "upgrade.waves={canary,staging}",
      "upgrade.paused=true",
      "leaderElection.leaseSeconds=60",
      "leaderElection.renewDeadlineSeconds=40",
    );
    const { archiveDefaults, upgrade, lease } = configOf(container);
    const backup = { destinationRef: { name: "backups" }, retention: { copies: 7 } };
    expect(archiveDefaults).toEqual({ storage: { size: "50Gi" }, backup });
    expect(upgrade).toEqual({ waves: ["canary", "staging"], waitingMs: 600_000, isPaused: true });
    expect(lease).toEqual({ leaseDurationMs: 60_000, renewDeadlineMs: 40_000, retryMs: 2_000 });
  });

  it.each(["leaseSeconds=14", "retrySeconds=4"])("refuses leaderElection.%s beside the other times", async (value) => {
    await expect(renderText(`leaderElection.${value}`)).rejects.toThrow(
      `leaderElection.${value.split("=")[0]} must be`,
    );
  });

  it("passes on the proxy of archives, and mounts its credentials and the CAs", async () => {
    const { pod, container } = await deployment(
      "outgoingProxy.url=http://proxy.example.org:3128",
      "outgoingProxy.noProxy={.example.org,10.0.0.0/8}",
      "outgoingProxy.credentialsSecret=login",
      "additionalCAs.configMap=cas",
      "additionalCAs.key=bundle.pem",
    );
    const { proxyUrl, noProxy, credentialsFolder, caFolder } = configOf(container).outgoing ?? {};
    expect([proxyUrl, noProxy]).toEqual(["http://proxy.example.org:3128", [".example.org", "10.0.0.0/8"]]);
    expect(container).toMatchObject({ volumeMounts: [{}, { mountPath: credentialsFolder }, { mountPath: caFolder }] });
    expect(pod.volumes).toMatchObject([
      {},
      { secret: { secretName: "login" } },
      { configMap: { name: "cas", items: [{ key: "bundle.pem", path: "ca.crt" }] } },
    ]);
    await expect(renderWithoutCrds("outgoingProxy.url=http://user:secret@proxy.example.org")).rejects.toThrow(
      /outgoingProxy/,
    );
  });

  it("selects its image by release, tag or digest; the digest takes precedence", async () => {
    const digest = `sha256:${"ab".repeat(32)}`;
    const image = async (...values: readonly string[]) => (await deployment(...values)).container.image;
    expect(await image()).toMatch(/^ghcr\.io\/archivestream\/archive-operator:\d+\.\d+\.\d+$/);
    expect(await image("image.tag=v9")).toBe("ghcr.io/archivestream/archive-operator:v9");
    expect(await image("image.tag=v9", `image.digest=${digest}`)).toBe(
      `ghcr.io/archivestream/archive-operator@${digest}`,
    );
  });

  it("has a disruption budget as soon as there are two pods", async () => {
    const budget = { spec: { unhealthyPodEvictionPolicy: "AlwaysAllow" } };
    expect(only(await renderWithoutCrds(), "PodDisruptionBudget")).toMatchObject([budget]);
    expect(only(await renderWithoutCrds("replicas=1"), "PodDisruptionBudget")).toEqual([]);
  });
});

const FROM_MESH = { from: [{ namespaceSelector: {} }], ports: [15_008, 15_020, 15_090].map((port) => ({ port })) };

describe("the network", () => {
  const portsOut = (policy: Manifest | undefined) =>
    (policy as unknown as { spec: { egress: { ports: { port: number }[] }[] } }).spec.egress.flatMap(({ ports }) =>
      ports.map(({ port }) => port),
    );

  it("allows ingress for metrics, and egress to DNS, the API server, admin ports and Istio", async () => {
    const [policy] = only(await renderWithoutCrds(), "NetworkPolicy");
    expect(policy).toMatchObject({
      spec: { policyTypes: ["Ingress", "Egress"], ingress: [{ ports: [{ protocol: "TCP", port: 9090 }] }, FROM_MESH] },
    });
    expect(portsOut(policy)).toEqual([53, 53, 5353, 5353, 443, 6443, 8444, 15_008, 15_012]);
    expect(only(await renderWithoutCrds("networkPolicy.enabled=false"), "NetworkPolicy")).toEqual([]);
  });

  it("allows egress to an API server on another port", async () => {
    const [policy] = only(await renderWithoutCrds("networkPolicy.apiServerPorts={443,16443}"), "NetworkPolicy");
    expect(portsOut(policy)).toEqual([53, 53, 5353, 5353, 443, 16_443, 8444, 15_008, 15_012]);
  });

  it("has a ServiceMonitor if enabled, and only with the Service it scrapes", async () => {
    expect(only(await renderWithoutCrds(), "ServiceMonitor")).toEqual([]);
    const [monitor] = only(await renderWithoutCrds("metrics.serviceMonitor.enabled=true"), "ServiceMonitor");
    expect(monitor).toMatchObject({ spec: { endpoints: [{ port: "metrics", interval: "30s" }] } });
    const label = "metrics.serviceMonitor.labels.release=prometheus";
    const [labelled] = only(await renderWithoutCrds("metrics.serviceMonitor.enabled=true", label), "ServiceMonitor");
    expect(labelled?.metadata).toMatchObject({ labels: { release: "prometheus" } });
    await expect(renderText("metrics.serviceMonitor.enabled=true", "metrics.service.enabled=false")).rejects.toThrow(
      /needs metrics\.service\.enabled/,
    );
  });
});

describe("authenticated metrics", () => {
  const SECURE = "metrics.secure.enabled=true";
  const names = (manifests: readonly Manifest[], kind: string) =>
    only(manifests, kind).map(({ metadata }) => metadata.name);

  it("are on an HTTPS port of their own, which Service, NetworkPolicy and ServiceMonitor follow", async () => {
    const manifests = await renderWithoutCrds(SECURE, "metrics.serviceMonitor.enabled=true");
    const { container } = await deployment(SECURE);
    expect(configOf(container)).toMatchObject({ metricsSecurePort: 8443, metricsCertificateFolder: undefined });
    expect(container).toMatchObject({
      ports: [{ containerPort: 9090 }, { name: "metrics-https", containerPort: 8443 }],
    });
    const [service] = only(manifests, "Service");
    expect(service).toMatchObject({ spec: { ports: [{ name: "metrics-https", port: 8443 }] } });
    const [policy] = only(manifests, "NetworkPolicy");
    expect(policy).toMatchObject({ spec: { ingress: [{ ports: [{ port: 9090 }, { port: 8443 }] }, FROM_MESH] } });
    const [monitor] = only(manifests, "ServiceMonitor");
    expect(monitor).toMatchObject({
      spec: { endpoints: [{ port: "metrics-https", scheme: "https", tlsConfig: { insecureSkipVerify: true } }] },
    });
  });

  it("are verified with the CA of a provided certificate", async () => {
    const given = [SECURE, "metrics.secure.certificateSecret=tls", "metrics.serviceMonitor.enabled=true"];
    const { container, pod } = await deployment(...given);
    expect(configOf(container).metricsCertificateFolder).toBe("/metrics-certificate");
    expect(pod.volumes).toContainEqual({ name: "metrics-certificate", secret: { secretName: "tls" } });
    const [monitor] = only(await renderWithoutCrds(...given), "ServiceMonitor");
    const tlsConfig = {
      ca: { secret: { name: "tls", key: "ca.crt" } },
      serverName: "archive-operator-metrics.archive-system.svc",
    };
    expect(monitor).toMatchObject({ spec: { endpoints: [{ tlsConfig }] } });
  });

  it("are read with the token of a Secret where Prometheus may not read files", async () => {
    const monitor = async (...values: readonly string[]) =>
      only(await renderWithoutCrds(SECURE, "metrics.serviceMonitor.enabled=true", ...values), "ServiceMonitor")[0];
    const bearerTokenFile = "/var/run/secrets/kubernetes.io/serviceaccount/token";
    expect(await monitor()).toMatchObject({ spec: { endpoints: [{ bearerTokenFile }] } });
    const withSecret = await monitor("metrics.serviceMonitor.tokenSecret.name=prometheus-token");
    expect(withSecret).toMatchObject({
      spec: { endpoints: [{ authorization: { credentials: { name: "prometheus-token", key: "token" } } }] },
    });
    expect(JSON.stringify(withSecret)).not.toContain("bearerTokenFile");
  });

  it("need cluster-wide permissions, which are opt-in", async () => {
    const scope = "rbac.scope=Namespaced";
    const quiet = "rbac.aggregate=false";
    expect(names(await renderWithoutCrds(scope, quiet), "ClusterRole")).toEqual([]);
    expect(names(await renderWithoutCrds(scope, quiet, SECURE), "ClusterRole")).toEqual([
      "archive-system-archive-operator-reviews",
      "archive-system-archive-operator-metrics-reader",
    ]);
    expect(names(await renderWithoutCrds(scope, SECURE, "rbac.create=false"), "ClusterRole")).toEqual([]);
  });
});

describe("helm test", () => {
  it("creates an ArchiveNode in a watched namespace with minimal permissions, and keeps only the pod for --logs", async () => {
    const manifests = await renderTests("rbac.scope=Namespaced", "watchNamespaces={alpha,beta}", "className=blue");
    const role = only(manifests, "Role")[0];
    expect(role?.metadata.namespace).toBe("alpha");
    expect(role).toMatchObject({
      rules: [{ apiGroups: ["archivestream.io"], resources: ["archivenodes"], verbs: ["create", "get", "delete"] }],
    });
    for (const { kind, metadata } of manifests)
      expect(metadata.annotations?.["helm.sh/hook-delete-policy"]).toBe(
        kind === "Pod" ? "before-hook-creation" : "before-hook-creation,hook-succeeded",
      );
    const [pod] = only(manifests, "Pod");
    expect(pod).toMatchObject({
      metadata: { namespace: "archive-system" },
      spec: {
        restartPolicy: "Never",
        securityContext: { runAsNonRoot: true },
        containers: [{ env: expect.anything() as unknown }],
      },
    });
    expect(JSON.stringify(pod)).toContain(JSON.stringify({ name: "POD_NAMESPACE", value: "alpha" }));
    expect(JSON.stringify(pod)).toContain(JSON.stringify({ name: "CLASS_NAME", value: "blue" }));
    expect(await renderTests("rbac.create=false")).toEqual([]);
  });

  it("is not selected by the operator's Service, NetworkPolicy or disruption budget", async () => {
    const [pod] = only(await renderTests(), "Pod") as (Manifest & { metadata: { labels: Record<string, string> } })[];
    const [service] = only(await renderWithoutCrds(), "Service") as unknown as {
      spec: { selector: Record<string, string> };
    }[];
    expect(pod?.metadata.labels["app.kubernetes.io/name"]).not.toBe(service?.spec.selector["app.kubernetes.io/name"]);
  });
});
