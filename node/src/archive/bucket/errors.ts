/** Why a bucket cannot be used, and what to do. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

interface BucketLocation {
  readonly endpoint: string;
  readonly bucket: string;
}

export interface BucketRequest {
  readonly action: "listing" | "reading" | "writing" | "deleting";
  readonly key?: string;
}

/** What to do depends on the provider and on the kind of credentials. */
interface WithRemedy extends BucketLocation {
  readonly remedy: string;
}

export const BucketError = errorKind("BucketError", {
  NO_BUCKET: ({ endpoint, bucket }: BucketLocation) =>
    `${endpoint} has no bucket ${bucket}: create it, or correct the bucket or the endpoint`,
  /** The service does not know the access key, or the secret key is wrong. */
  BAD_CREDENTIALS: ({ endpoint, bucket, remedy }: WithRemedy) =>
    `${endpoint} does not accept the credentials for bucket ${bucket}: ${remedy}`,
  /** The temporary credentials have expired. */
  EXPIRED_CREDENTIALS: ({ endpoint, bucket, remedy }: WithRemedy) =>
    `the credentials for bucket ${bucket} of ${endpoint} have expired: ${remedy}`,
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
  DENIED: ({ endpoint, bucket, action, remedy }: WithRemedy & { action: string }) =>
    `${endpoint} does not allow ${action} in bucket ${bucket}: ${remedy}`,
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
  /** The object was replaced or deleted after it was listed. */
  CHANGED: ({ key }: { key: string }) => `${key} was changed or deleted while being read: will retry`,
  /** A stored file no longer has its original content. */
  NOT_THE_FILE: ({ hash }: { hash: string }) =>
    `the archived file ${hash} is damaged on the volume, so it is not sent to the bucket: upload it again, or restore it from a backup`,
  REFUSED: ({ endpoint, bucket, status, reason }: BucketLocation & { status: number; reason: string }) =>
    `${endpoint} responded with ${status} for bucket ${bucket} (${reason}): check the endpoint, the provider and the region`,
});
export type BucketError = typeof BucketError.prototype;

export function refusal({ endpoint, bucket }: BucketLocation, status: number, reason: string): BucketError {
  return new BucketError("REFUSED", { endpoint, bucket, status, reason });
}
