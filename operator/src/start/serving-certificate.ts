/**
 * The certificate of the operator's own HTTPS port: from mounted files, or self-signed. Part of the composition root.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { ServingCertificate } from "@archivestream/kube-runtime/runtime/metrics-server.ts";
import {
  certificatePeriod,
  makeNodeCertificate,
  periodFrom,
  renewAt,
} from "../controllers/node-identity/certificates.ts";

const SELF_SIGNED_MS = 90 * 24 * 3_600_000;

/** @param folder - with `tls.crt` and `tls.key`, as a Secret of type kubernetes.io/tls is mounted */
export function mountedCertificate(folder: string): () => Promise<ServingCertificate> {
  const read = (name: string) => readFile(join(folder, name), "utf8");
  return async () => ({ certificate: await read("tls.crt"), key: await read("tls.key") });
}

/**
 * An unverifiable certificate that protects only against passive eavesdropping. Renewed at two thirds of its 90 days.
 */
export function selfSignedCertificate(name: string, now: () => Date): () => Promise<ServingCertificate> {
  let made: ServingCertificate | undefined;
  return async () => {
    if (made === undefined || renewAt(certificatePeriod(made.certificate)) <= now())
      made = makeNodeCertificate(name, [name], periodFrom(now(), SELF_SIGNED_MS));
    return made;
  };
}
