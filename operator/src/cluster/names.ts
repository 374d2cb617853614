/** Names of the objects that belong to an ArchiveNode, for every controller that reads or writes one of them. */

export interface ChildNames {
  readonly serviceAccount: string;
  readonly identity: string;
  readonly recovery: string;
  readonly keys: string;
  readonly adminTls: string;
  /** The cert-manager Certificate, and the Secret that it populates. */
  readonly certificate: string;
  readonly access: string;
  readonly trust: string;
  readonly config: string;
  readonly federation: string;
  readonly settings: string;
  /** Gives each pod its DNS name; the admin certificates name pods through it. */
  readonly headlessService: string;
  /** Entry point for clients and peers; routes to the primary. */
  readonly service: string;
  /** Routes reads to every ready pod. */
  readonly readService: string;
  /** The HTTPRoute for the hosts of archived sites, if the archive has a path prefix. */
  readonly sitesRoute: string;
  readonly statefulSet: string;
  /** Shared by all objects of the browser pod. */
  readonly browser: string;
}

/** An ArchiveNode's name has at most 40 characters, so every name here stays under 63. */
export function childNames(node: string): ChildNames {
  return {
    serviceAccount: node,
    identity: `${node}-identity`,
    recovery: `${node}-recovery`,
    keys: `${node}-keys`,
    adminTls: `${node}-admin-tls`,
    certificate: `${node}-certificate`,
    access: `${node}-access`,
    trust: `${node}-trust`,
    config: `${node}-config`,
    federation: `${node}-federation`,
    settings: `${node}-settings`,
    headlessService: `${node}-headless`,
    service: node,
    readService: `${node}-read`,
    sitesRoute: `${node}-sites`,
    statefulSet: node,
    browser: `${node}-browser`,
  };
}

/** Name of the volume claim template; its claims are called `data-<pod>`. */
export const DATA_VOLUME = "data";
/** Names of the volumes with the configuration file and the settings document. */
export const CONFIG_VOLUME = "config";
export const SETTINGS_VOLUME = "settings";

export function podName(node: string, ordinal: number): string {
  return `${node}-${ordinal}`;
}

/** Host names under which clients in the cluster reach the `federation` port. */
export function serviceHosts(node: string, namespace: string): readonly string[] {
  const { service, readService } = childNames(node);
  return [service, readService].flatMap((name) => [name, `${name}.${namespace}`, `${name}.${namespace}.svc`]);
}

/** DNS name of a pod. It is in the certificate of the admin port, so the operator uses it as the server name. */
export function podHost(node: string, pod: string, namespace: string): string {
  return `${pod}.${childNames(node).headlessService}.${namespace}.svc`;
}
