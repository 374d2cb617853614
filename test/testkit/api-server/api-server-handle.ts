/** A test's handle on an API server, whether it was started for the test or is external. */
import type { Credentials } from "./certificates.ts";

export interface ApiServer {
  readonly url: string;
  /** Kubeconfig of the administrator, who is in `system:masters`. */
  readonly kubeconfigPath: string;
  readonly caPem: string;
  readonly admin: Credentials;
  /** Present when `auditLog` was asked for and the server is ours. */
  readonly auditLogPath: string | undefined;
  /** Client address of etcd. Ours only. */
  readonly etcdUrl?: string;
  /** Data of etcd, to be copied or replaced while it is killed. Ours only. */
  readonly etcdFolder?: string;
  /**
   * Creates a user with a client certificate and no permissions until RBAC grants some; returns the path of its
   * kubeconfig.
   */
  userKubeconfig(name: string, groups: readonly string[]): Promise<string>;
  /** Freezes or resumes the API server, to simulate a machine that is out of memory. Ours only. */
  pause(): void;
  resume(): void;
  /** Kills one program to simulate a crash; its data is kept. Ours only. */
  kill(program: CrashingProgram): Promise<void>;
  /** Starts a killed program with its data, and waits until the API server is ready. Ours only. */
  startAgain(program: CrashingProgram, signal: AbortSignal): Promise<void>;
  /** Stops the processes and removes their data; idempotent. An external cluster is left unchanged. */
  stop(): Promise<void>;
}

export type CrashingProgram = "etcd" | "kube-apiserver" | "kube-controller-manager";
