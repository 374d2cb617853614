/** A test environment for the operator: an API server with our CRDs, the operator's permissions and one namespace. */
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { administratorOf } from "../api-server/administrator.ts";
import { startApiServer } from "../api-server/api-server.ts";
import type { ApiServer } from "../api-server/api-server-handle.ts";
import { type AuditedRequest, AuditLog, writesOf } from "../api-server/audit-log.ts";
import { sharedApiServer } from "../api-server/shared-api-server.ts";
import { type ArchiveNamespace, archiveNamespace } from "./archive-namespace.ts";
import { untilQuiet } from "./operator-idle.ts";
import {
  DEFAULT_INSTALLATION,
  grantPermissions,
  type Installation,
  put,
  putKinds,
  shippedRules,
} from "./operator-installation.ts";
import { type OperatorOptions, type RunningOperator, startOperator } from "./running-operator.ts";

export interface OperatorEnv extends ArchiveNamespace, AsyncDisposable {
  readonly server: ApiServer;
  readonly admin: KubeClient;
  readonly signal: AbortSignal;
  readonly installation: Installation;
  /** Creates another namespace. Operators that start later also watch it. */
  beside(namespace: string): Promise<ArchiveNamespace>;
  /** The same namespace with another deadline, milliseconds. */
  within(deadlineMs: number): ArchiveNamespace;
  /** Starts an operator. It stops with the environment, unless the test stops it earlier. */
  startOperator(options?: OperatorOptions): Promise<RunningOperator>;
  /** Requests of the operator so far, in order. */
  requests(): Promise<readonly AuditedRequest[]>;
  /** Its writes so far, in order. */
  writes(): Promise<readonly AuditedRequest[]>;
  /** Waits until the operators have no more work. @returns the number of writes so far */
  quiet(): Promise<number>;
}

export interface OperatorEnvOptions {
  readonly namespace: string;
  /** Timeout of each wait; default 90 s. */
  readonly deadlineMs?: number;
  /** Whether to install our CRDs on a dedicated server; default true. */
  readonly kinds?: boolean;
  /** After this time all requests are aborted; default 15 minutes. */
  readonly lifetimeMs?: number;
  /** For a dedicated server. */
  readonly apiServerFlags?: readonly string[];
  readonly controllerManagerFlags?: readonly string[];
  /** IP family of a dedicated server, its Services and its pods; default `ipv4`. */
  readonly addresses?: "ipv4" | "ipv6";
}

/** A name that is unique on the shared server. */
export function freshName(name: string): string {
  return `${name}-${crypto.randomUUID().slice(0, 8)}`;
}

/**
 * An environment on the shared server, whose operator watches only this test's namespaces.
 * @param options - `namespace`: a {@link freshName}
 */
export async function operatorEnv(options: OperatorEnvOptions): Promise<OperatorEnv> {
  const { namespace } = options;
  const account = { user: `operator-of-${namespace}`, namespace: `operator-${namespace}` };
  return worldOn(await sharedApiServer(), { ...account, isShared: true }, options);
}

/**
 * An environment with a dedicated server, for tests that break the server or change cluster-wide objects, and for
 * operators that watch all namespaces.
 */
export async function dedicatedOperatorEnv(options: OperatorEnvOptions): Promise<OperatorEnv> {
  const server = await startApiServer({
    controllerManager: true,
    auditLog: true,
    apiServerFlags: options.apiServerFlags ?? [],
    controllerManagerFlags: options.controllerManagerFlags ?? [],
    addresses: options.addresses,
    signal: AbortSignal.timeout(150_000),
  });
  try {
    return await worldOn(server, { ...DEFAULT_INSTALLATION, isShared: false }, options);
  } catch (error) {
    await server.stop();
    throw error;
  }
}

interface Account extends Pick<Installation, "user" | "namespace"> {
  readonly isShared: boolean;
}

async function worldOn(server: ApiServer, account: Account, options: OperatorEnvOptions): Promise<OperatorEnv> {
  const { deadlineMs = 90_000 } = options;
  const { isShared, ...identity } = account;
  const stack = new AsyncDisposableStack();
  stack.defer(() => server.stop());
  const signal = AbortSignal.timeout(options.lifetimeMs ?? 900_000);
  const admin = stack.use(await administratorOf(server)).client;
  const watchNamespaces: string[] = [];
  const installation: Installation = { ...identity, watchNamespaces };
  await grantPermissions(admin, await shippedRules(), signal, installation);
  if (!isShared && options.kinds !== false) await putKinds(admin, signal);
  const beside = async (namespace: string) => {
    await put(admin, { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }, signal);
    if (isShared) watchNamespaces.push(namespace);
    return archiveNamespace({ admin, signal, deadlineMs, namespace });
  };
  const own = await beside(options.namespace);
  const audit = new AuditLog(server.auditLogPath, installation.user);
  const requests = () => audit.requests();
  const writes = async () => writesOf(await requests());
  const operators = new Set<RunningOperator>();
  const place = { server, admin, installation, namespace: own.namespace };
  return {
    server,
    admin,
    signal,
    installation,
    beside,
    requests,
    writes,
    ...own,
    within: (another) => archiveNamespace({ admin, signal, deadlineMs: another, namespace: own.namespace }),
    startOperator: async (settings) => {
      const operator = await startOperator(place, settings);
      operators.add(operator);
      return {
        ...operator,
        [Symbol.asyncDispose]: async () => {
          if (operators.delete(operator)) await operator[Symbol.asyncDispose]();
        },
      };
    },
    quiet: () => untilQuiet([...operators], async () => (await writes()).length),
    [Symbol.asyncDispose]: async () => {
      for (const operator of operators) await operator[Symbol.asyncDispose]();
      await stack.disposeAsync();
    },
  };
}
