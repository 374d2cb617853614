/** The only module that reads environment variables. */
import { delimiter } from "node:path";
import { OUTGOING_VARIABLES, SETTINGS_VARIABLES } from "../../contract/config/variables.ts";

/** This process's name among the members of its archive, such as its pod name. */
export function memberName(): string | undefined {
  return process.env["ARCHIVE_MEMBER"];
}

/** The address by which others reach this process, when it runs in a pod. */
export function podAddress(): string | undefined {
  return process.env["ARCHIVE_POD_IP"];
}

export function isInKubernetes(): boolean {
  return process.env["KUBERNETES_SERVICE_HOST"] !== undefined;
}

/** The proxy variables; empty if unset. Lower case wins, as in curl and wget. */
export function outgoingVariables() {
  const read = (name: string): string => process.env[name.toLowerCase()]?.trim() || (process.env[name]?.trim() ?? "");
  return {
    httpProxy: read("HTTP_PROXY"),
    httpsProxy: read("HTTPS_PROXY"),
    noProxy: read("NO_PROXY"),
    proxyCredentials: read(OUTGOING_VARIABLES.proxyCredentials),
    caFile: read(OUTGOING_VARIABLES.caFile),
  };
}

export type SettingsFolders = Readonly<Record<keyof typeof SETTINGS_VARIABLES, string>>;

/** @returns `undefined` unless an operator delivers a settings document to this process */
export function settingsFolders(): SettingsFolders | undefined {
  const { [SETTINGS_VARIABLES.document]: document, [SETTINGS_VARIABLES.credentials]: credentials } = process.env;
  return document && credentials ? { document, credentials } : undefined;
}

/** Where to find the programs that the node starts. */
export function programLocations(): { readonly chromium: string | undefined; readonly folders: readonly string[] } {
  const { ARCHIVE_NODE_CHROMIUM: chromium, PATH: path = "" } = process.env;
  return { chromium, folders: path.split(delimiter).filter((folder) => folder !== "") };
}

/** The dedicated pod that runs a browser for this node. */
export interface BrowserPod {
  readonly host: string;
  readonly port: number;
  /** Folder with the keys that authenticate this node to the pod. */
  readonly keys: string;
  /** How many open pages its memory is meant for. */
  readonly tabs?: number;
}

/** @param address - `host:port` */
export function browserPodAt(address: string, keys: string): BrowserPod {
  const { hostname: host, port } = new URL(`tcp://${address}`);
  return { host, port: Number(port), keys };
}

/** The one browser pod of a node that gets no settings document. @returns `undefined` if there is none */
export function browserPod(): BrowserPod | undefined {
  const { ARCHIVE_NODE_BROWSER: address = "", ARCHIVE_NODE_BROWSER_KEYS: keys = "" } = process.env;
  return address === "" ? undefined : browserPodAt(address, keys);
}

/** In a browser pod: the id of the node that it serves. */
export function servedNode(): string | undefined {
  return process.env["ARCHIVE_NODE_ID"];
}

/** Sets the folder for temporary files of this thread and of the programs that it starts. */
export function useTemporaryFolder(folder: string): void {
  process.env["TMPDIR"] = folder;
}

/** Chromium exits if the path of a socket in its temporary folder exceeds 103 bytes, of which it adds 46. */
const MAX_BROWSER_TMPDIR_BYTES = 57;

/** Playwright still creates the profile in this thread's temporary folder. */
export function browserEnvironment(): NodeJS.ProcessEnv {
  const { TMPDIR: folder = "", ...others } = process.env;
  return Buffer.byteLength(folder) > MAX_BROWSER_TMPDIR_BYTES ? others : process.env;
}

export interface WebIdentity {
  readonly roleArn: string;
  /** Holds the identity token, which its issuer rotates before it expires. */
  readonly tokenFile: string;
  /** The region of the STS endpoint. */
  readonly region: string | undefined;
}

/** The AWS role configured in the environment, such as that of a Kubernetes ServiceAccount. */
export function webIdentity(): WebIdentity | undefined {
  const { AWS_ROLE_ARN: roleArn = "", AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile = "" } = process.env;
  return roleArn === "" || tokenFile === "" ? undefined : { roleArn, tokenFile, region: process.env["AWS_REGION"] };
}

export interface CredentialAgent {
  readonly url: string;
  /** Holds the token for the agent, which its issuer rotates before it expires. */
  readonly tokenFile: string | undefined;
  /** Used without `tokenFile`. */
  readonly token: string | undefined;
}

/** The service that gives AWS credentials to this container, such as the agent of EKS Pod Identity. */
export function credentialAgent(): CredentialAgent | undefined {
  const [url, tokenFile, token] = ["CREDENTIALS_FULL_URI", "AUTHORIZATION_TOKEN_FILE", "AUTHORIZATION_TOKEN"].map(
    (name) => process.env[`AWS_CONTAINER_${name}`] || undefined,
  );
  return url === undefined ? undefined : { url, tokenFile, token };
}

export interface AzureIdentity {
  readonly clientId: string;
  readonly tenantId: string;
  /** Holds the federated token, which its issuer rotates before it expires. */
  readonly tokenFile: string;
  /** URL of Microsoft Entra ID. */
  readonly authority: string;
}

/** The workload identity that Azure's webhook gives to a pod. */
export function azureIdentity(): AzureIdentity | undefined {
  const names = ["CLIENT_ID", "TENANT_ID", "FEDERATED_TOKEN_FILE", "AUTHORITY_HOST"];
  const [clientId, tenantId, tokenFile, authority = "https://login.microsoftonline.com"] = names.map(
    (name) => process.env[`AZURE_${name}`] || undefined,
  );
  if (clientId === undefined || tenantId === undefined || tokenFile === undefined) return undefined;
  return { clientId, tenantId, tokenFile, authority };
}

/**
 * The defaults of the command line; an empty variable counts as unset. None ends like those that Kubernetes sets for
 * a Service, such as `ARCHIVE_SERVER_PORT`.
 */
export function commandVariables() {
  const read = (name: string): string | undefined => process.env[name] || undefined;
  return {
    data: read("ARCHIVE_DATA"),
    server: read("ARCHIVE_SERVER"),
    token: read("ARCHIVE_TOKEN"),
    tokenFile: read("ARCHIVE_TOKEN_FILE"),
    allowHttp: read("ARCHIVE_ALLOW_HTTP"),
    cache: read("ARCHIVE_CACHE"),
  };
}
