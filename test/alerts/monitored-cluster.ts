/** An API server, the operator, and a kubelet that runs real archive nodes. All of them can be scraped. */
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { type ApiServerProxy, startApiServerProxy } from "../testkit/api-server/api-server-proxy.ts";
import { installKinds, SERVICE_MONITOR_KIND } from "../testkit/api-server/optional-kinds.ts";
import { proxiedKubeconfig } from "../testkit/api-server/proxied-kubeconfig.ts";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import { createOperatorNamespace, OPERATOR_NAMESPACE } from "../testkit/operator/operator-installation.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { DEADLINE_MS } from "./deadline.ts";
import { type OperatorPod, type OperatorSettings, startOperatorPod } from "./operator-pod.ts";
import { Kubelet } from "./pods/kubelet.ts";
import { type Samples, type Service, type ServiceMonitor, scrape, type Target, targetsOf } from "./scrape.ts";

export interface MonitoredCluster extends AsyncDisposable {
  readonly world: OperatorEnv;
  readonly kubelet: Kubelet;
  /** Manages all archives without a class. It holds no Lease, so that it can skip time. */
  readonly operator: OperatorPod;
  /** Between that operator and the API server. */
  readonly proxy: ApiServerProxy;
  /** Starts a further installation, with leader election and the permissions of the chart. */
  install(namespace: string, className: string, environment?: OperatorSettings["environment"]): Promise<OperatorPod>;
  /** All operators, and the archives of one namespace. */
  targets(namespace: string): Promise<readonly Target[]>;
  /** Scrapes these targets. */
  scrape(namespace?: string): Promise<Samples>;
  /** Speeds up the time of `operator` while it is called repeatedly, by however many callers. */
  hurry(): void;
}

/** Per second. Less than the deadline of a request to the API server. */
const SKIPPED_MS = 5_000;
const RUN_MS = 3_600_000;

export async function startMonitoredCluster(): Promise<MonitoredCluster> {
  await using stack = new AsyncDisposableStack();
  const options = { namespace: "archives", deadlineMs: DEADLINE_MS, lifetimeMs: RUN_MS };
  const world = stack.use(await dedicatedOperatorEnv(options));
  const { admin, server, signal } = world;
  await installKinds(admin, signal, SERVICE_MONITOR_KIND);
  const kubelet = stack.use(new Kubelet(admin, stack.use(await tempDir("pods")).path));
  const proxy = stack.use(await startApiServerProxy(server));
  const operator = stack.use(
    await startOperatorPod({
      namespace: OPERATOR_NAMESPACE,
      kubeconfig: await proxiedKubeconfig(server, proxy.url),
      environment: { LEADER_ELECTION: "false" },
    }),
  );
  const operators = [operator];
  const targets = async (namespace: string) => {
    const monitors = await admin.list<ServiceMonitor>(RESOURCES.ServiceMonitor, { namespace }, signal);
    const services = await admin.list<Service>(RESOURCES.Service, { namespace }, signal);
    const archives = monitors.items.flatMap((monitor) => targetsOf(monitor, services.items, kubelet.pods));
    return [...operators.flatMap((one) => one.targets), ...archives];
  };
  let hurriedMs = 0;
  const started = stack.move();
  return {
    world,
    kubelet,
    operator,
    proxy,
    hurry: () => {
      if (performance.now() - hurriedMs < 1_000) return;
      hurriedMs = performance.now();
      operator.skip(SKIPPED_MS);
    },
    install: async (namespace, className, environment) => {
      await createOperatorNamespace(admin, namespace, signal);
      const kubeconfig = await server.userKubeconfig(world.installation.user, []);
      const pod = await startOperatorPod({
        namespace,
        kubeconfig,
        environment: { CLASS_NAME: className, ...environment },
      });
      operators.push(pod);
      return pod;
    },
    targets,
    scrape: async (namespace = world.namespace) => scrape(await targets(namespace)),
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}
