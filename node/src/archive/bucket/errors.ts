/** Why a bucket cannot be used, and what to do. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";
import { peerText } from "../../platform/outgoing/errors.ts";

interface BucketLocation {
  readonly endpoint: string;
  readonly bucket: string;
}

export interface BucketRequest {
  readonly action: "listing" | "reading" | "writing" | "deleting";
  readonly key?: string;
}

/** What to do depends on the provider and on the kind of credentials. */
interface WithRemedy extends Answered {
  readonly remedy: string;
}

/** The error response of a service. */
export interface ServiceAnswer {
  readonly status: number;
  /** Such as `AccessDenied`. It and the message may be empty. */
  readonly code: string;
  readonly message: string;
}

interface Answered extends BucketLocation {
  readonly answer?: ServiceAnswer;
}

function answerText({ code, message }: ServiceAnswer): string {
  // Readers may see it, so the numbers of AWS accounts are left out.
  return (
    peerText(
      [code, message]
        .filter(Boolean)
        .join(": ")
        .replace(/(?<=:)\d{12}(?=:)/g, "*"),
    ) || "without a reason"
  );
}

const said = (answer: ServiceAnswer | undefined): string => (answer === undefined ? "" : ` (${answerText(answer)})`);

export const BucketError = errorKind("BucketError", {
  NO_BUCKET: ({ endpoint, bucket }: BucketLocation) =>
    `${endpoint} has no bucket ${bucket}: create it, or correct the bucket or the endpoint`,
  /** The service does not know the access key, or the secret key is wrong. */
  BAD_CREDENTIALS: ({ endpoint, bucket, remedy, answer }: WithRemedy) =>
    `${endpoint} does not accept the credentials for bucket ${bucket}: ${remedy}${said(answer)}`,
  /** The temporary credentials have expired. */
  EXPIRED_CREDENTIALS: ({ endpoint, bucket, remedy, answer }: WithRemedy) =>
    `the credentials for bucket ${bucket} of ${endpoint} have expired: ${remedy}${said(answer)}`,
  /** The environment specifies a role, but no credentials could be obtained for it. */
  NO_ROLE: ({ role, reason }: { role: string; reason: string }) =>
    `no credentials could be obtained for role ${role} (${reason}): check that its trust policy names the ServiceAccount of the pod and the audience of its token`,
  /** The environment names an agent for credentials, but it gave none. */
  NO_AGENT_CREDENTIALS: ({ agent, reason }: { agent: string; reason: string }) =>
    `no credentials could be obtained from ${agent} (${reason}): check that the Pod Identity agent runs, and that the role's trust policy names pods.eks.amazonaws.com`,
  /** The environment specifies an Azure workload identity, but no token could be obtained for it. */
  NO_IDENTITY: ({ clientId, reason }: { clientId: string; reason: string }) =>
    `no token could be obtained for the workload identity ${clientId} (${reason}): check that its federated credential names the issuer of the cluster and the ServiceAccount of the pod`,
  /** Azure credentials would be sent to a host that is neither Azure's nor named in their Secret. */
  HOST_NOT_NAMED: ({ host }: { host: string }) =>
    `the credentials are not sent to ${host}, which is not a host of Azure Blob Storage: correct the endpoint, or add the key host with this name to the Secret`,
  /** The bucket was opened for reading only. */
  READ_ONLY: ({ bucket, action }: { bucket: string; action: string }) =>
    `${action} is not allowed in bucket ${bucket}, which this node may only read`,
  /** The key is valid but lacks the permission. */
  DENIED: ({ endpoint, bucket, action, remedy, answer }: WithRemedy & { action: string }) =>
    `${endpoint} does not allow ${action} in bucket ${bucket}: ${remedy}${said(answer)}`,
  /** The object is in Glacier, or in another tier that is offline. */
  ARCHIVED: ({ bucket, key, answer }: Answered & { key: string }) =>
    `${key} in bucket ${bucket} is in an archive tier: restore it, and exempt it from the rule that moved it there${said(answer)}`,
  /** The service cannot use the key with which it encrypts the objects. */
  KEY_UNUSABLE: ({ endpoint, bucket, answer }: Answered) =>
    `${endpoint} cannot use the encryption key of bucket ${bucket}: check that the key exists and is enabled, and that its policy allows this access${said(answer)}`,
  /** A file of the mounted Secret is not there. */
  NO_SETTING: ({ name }: { name: string }) => `the Secret of the bucket has no key ${name}: add it`,
  /** The Secret's `endpoint` is invalid. */
  BAD_ENDPOINT: () =>
    "the key endpoint in the Secret of the bucket is not a URL: set it to the URL of the service, such as https://s3.example.org",
  /** The Secret's `provider` is invalid. */
  BAD_PROVIDER: ({ given }: { given: string }) =>
    `the key provider in the Secret of the bucket is ${given}: write S3 or Azure`,
  /** The Secret's `addressing` is invalid. */
  BAD_ADDRESSING: ({ given }: { given: string }) =>
    `the key addressing in the Secret of the bucket is ${given}: write Path or VirtualHost, or remove it`,
  /** The Secret's `encryption` is invalid. */
  BAD_ENCRYPTION: ({ given }: { given: string }) =>
    `the key encryption in the Secret of the bucket is ${given}: write AES256, aws:kms or aws:kms:dsse, or remove it`,
  /** The settings name a KMS key, and an encryption that uses none. */
  UNUSED_KMS_KEY: ({ bucket }: { bucket: string }) =>
    `the encryption AES256 of bucket ${bucket} uses no KMS key: set encryption to aws:kms, or remove the key`,
  /** The folder is new, or its share is not mounted. */
  NO_MARKER: ({ folder, marker }: { folder: string; marker: string }) =>
    `the folder ${folder} is unavailable, because it has no file ${marker}: mount its share, or give its claim the former volume; only if there are no earlier backups or files, run the command "folder init", or create that file`,
  /** A folder of backups was named where the settings of a bucket are expected. */
  NOT_SETTINGS: ({ folder }: { folder: string }) =>
    `${folder} is a folder for backups, and has no settings of a bucket: write ${JSON.stringify({ folder })} in the configuration, or use --from-folder`,
  /** A system call on the folder has not returned in time. */
  FOLDER_HANGS: ({ folder }: { folder: string }) =>
    `the folder ${folder} does not respond: check its file server and the network to it`,
  /** The folder has no space left, or its quota is reached. */
  FOLDER_FULL: ({ folder }: { folder: string }) => `the folder ${folder} is full: free space there, or raise its quota`,
  /** The folder is read-only, or the node's user lacks a permission. */
  FOLDER_DENIED: ({ folder, reason, explanation }: { folder: string; reason: string; explanation?: string }) =>
    explanation ??
    `the folder ${folder} denies access (${reason}): let the node's user write there; with systemd, add it to ReadWritePaths`,
  /** The folder's file system returned another error. */
  FOLDER_FAILED: ({ folder, reason }: { folder: string; reason: string }) =>
    `the folder ${folder} cannot be used (${reason}): check its mount and its file server`,
  /** The object was replaced or deleted after it was listed. */
  CHANGED: ({ key }: { key: string }) => `${key} was changed or deleted while being read: will retry`,
  /** A stored file no longer has its original content. */
  NOT_THE_FILE: ({ hash }: { hash: string }) =>
    `the archived file ${hash} is damaged on the volume, so it is not sent to the bucket: upload it again, or restore it from a backup`,
  REFUSED: ({ endpoint, bucket, status, reason }: Answered & { status: number; reason: string }) =>
    `${endpoint} responded with ${status} for bucket ${bucket} (${reason}): check the endpoint, the provider and the region`,
});
export type BucketError = typeof BucketError.prototype;

export const isFolderFull = (error: unknown): boolean => error instanceof BucketError && error.code === "FOLDER_FULL";

export function refusal({ endpoint, bucket }: BucketLocation, status: number, reason: string): BucketError {
  return new BucketError("REFUSED", { endpoint, bucket, status, reason });
}

/** Of S3 and Azure. Google's archive class is online. */
const ARCHIVED = /^(?:InvalidObjectState|BlobArchived|BlobBeingRehydrated)$/;
/** Of AWS KMS, Azure Key Vault and Google Cloud KMS, and for keys that the client would have to send. */
const OF_KEY = /^(?!.*Throttl)(?:KMS|KeyVault|CloudKms)|EncryptionScope|Customer\w*Encryption/i;
/** A missing permission for a key has the same code as one for the bucket. */
const ABOUT_KEY = /\bkms:[A-Z]|Cloud KMS|KMS key|stored using a form of Server Side Encryption/;

/** The causes that lie neither in the credentials nor in the settings, although their status suggests it. */
export function storageCause(place: BucketLocation, key: string, answer: ServiceAnswer): BucketError | undefined {
  if (ARCHIVED.test(answer.code)) return new BucketError("ARCHIVED", { ...place, key, answer });
  const isOfKey = answer.status < 500 && (OF_KEY.test(answer.code) || ABOUT_KEY.test(answer.message));
  return isOfKey ? new BucketError("KEY_UNUSABLE", { ...place, answer }) : undefined;
}

export function otherRefusal(place: BucketLocation, answer: ServiceAnswer): BucketError {
  return new BucketError("REFUSED", { ...place, status: answer.status, reason: answerText(answer), answer });
}

/** Why a working service or folder does not allow a request on one object. `undefined` for any other failure. */
export function refusalIn(error: unknown): string | undefined {
  if (!(error instanceof BucketError)) return undefined;
  if (error.code === "FOLDER_DENIED") return error.message;
  const { answer } = error.details as Partial<Answered>;
  const isRefusal =
    error.code === "DENIED" || (error.code === "REFUSED" && [400, 403, 409].includes(answer?.status ?? 0));
  return isRefusal && answer !== undefined ? answerText(answer) : undefined;
}

/** The cause without addresses and names, for readers. */
export function causeForReaders({ code, details }: BucketError): string | undefined {
  const { answer } = details as Partial<Answered>;
  const response = answer && [answer.status, /^[\w.]{1,64}$/.exec(answer.code)?.[0]].filter(Boolean).join(" ");
  if (code === "ARCHIVED") return `it is in an archive tier, and has to be restored first: ${response}`;
  if (code === "KEY_UNUSABLE") return `its encryption key cannot be used: ${response}`;
  return response && `its server responded with ${response}`;
}
