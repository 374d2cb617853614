/** Why a bucket cannot be used, and what to do. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";

interface BucketLocation {
  readonly endpoint: string;
  readonly bucket: string;
}

export interface BucketErrorDetails {
  readonly NO_BUCKET: BucketLocation;
  /** The service does not know the access key, or the secret key is wrong. */
  readonly BAD_CREDENTIALS: BucketLocation;
  /** The temporary credentials have expired. */
  readonly EXPIRED_CREDENTIALS: BucketLocation;
  /** The environment specifies a role, but no credentials could be obtained for it. */
  readonly NO_ROLE: { readonly role: string; readonly reason: string };
  /** The environment names an agent for credentials, but it gave none. */
  readonly NO_AGENT_CREDENTIALS: { readonly agent: string; readonly reason: string };
  /** The key is valid but lacks the permission. */
  readonly DENIED: BucketLocation & { readonly action: string };
  /** A file of the mounted Secret is not there. */
  readonly NO_SETTING: { readonly name: string };
  /** The Secret's `endpoint` is invalid. */
  readonly BAD_ENDPOINT: object;
  /** The Secret's `addressing` is invalid. */
  readonly BAD_ADDRESSING: { readonly given: string };
  /** The object was replaced or deleted after it was listed. */
  readonly CHANGED: { readonly key: string };
  /** A stored file no longer has its original content. */
  readonly NOT_THE_FILE: { readonly hash: string };
  readonly REFUSED: BucketLocation & { readonly status: number; readonly reason: string };
}
export type BucketErrorCode = keyof BucketErrorDetails;

const MESSAGES: { readonly [C in BucketErrorCode]: (details: BucketErrorDetails[C]) => string } = {
  NO_BUCKET: ({ endpoint, bucket }) =>
    `${endpoint} has no bucket ${bucket}: create it, or correct the bucket or the endpoint`,
  BAD_CREDENTIALS: ({ endpoint, bucket }) =>
    `${endpoint} does not accept the credentials for bucket ${bucket}: correct access-key-id and secret-access-key in the Secret`,
  EXPIRED_CREDENTIALS: ({ endpoint, bucket }) =>
    `the credentials for bucket ${bucket} of ${endpoint} have expired: write new ones into the Secret, with their session-token`,
  NO_ROLE: ({ role, reason }) =>
    `no credentials could be obtained for role ${role} (${reason}): check that its trust policy names the ServiceAccount of the pod and the audience of its token`,
  NO_AGENT_CREDENTIALS: ({ agent, reason }) =>
    `no credentials could be obtained from ${agent} (${reason}): check that the Pod Identity agent runs, and that the role's trust policy names pods.eks.amazonaws.com`,
  DENIED: ({ endpoint, bucket, action }) =>
    `${endpoint} does not allow ${action} in bucket ${bucket}: grant the access key that permission, or use a Secret with a key that has it`,
  NO_SETTING: ({ name }) => `the Secret of the bucket has no key ${name}: add it`,
  BAD_ENDPOINT: () =>
    "the key endpoint in the Secret of the bucket is not a URL: set it to the URL of the S3 service, such as https://s3.example.org",
  BAD_ADDRESSING: ({ given }) =>
    `the key addressing in the Secret of the bucket is ${given}: write Path or VirtualHost, or remove it`,
  CHANGED: ({ key }) => `${key} was changed or deleted while being read: will retry`,
  NOT_THE_FILE: ({ hash }) =>
    `the archived file ${hash} is damaged on the volume, so it is not sent to the bucket: upload it again, or restore it from a backup`,
  REFUSED: ({ endpoint, bucket, status, reason }) =>
    `${endpoint} responded with ${status} for bucket ${bucket} (${reason}): check the endpoint and the region`,
};

export const BucketError = errorKind<BucketErrorDetails>("BucketError", MESSAGES);
export type BucketError<C extends BucketErrorCode = BucketErrorCode> = CodedErrorOf<BucketErrorDetails, C>;
