/** The operator and two archives that trust each other; the annex copies the manuals of the library. */
import { ArchiveNodeObject, FederationPeerObject, Operator, SyncPolicyObject } from "@archivestream/pulumi";
import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";

const config = new pulumi.Config();
const operator = new Operator("archive-operator", {
  chart: config.require("chart"),
  namespace: "archive-system",
  values: config.getObject("values") ?? {},
});
const archives = new kubernetes.core.v1.Namespace("archives", { metadata: { name: config.require("namespace") } });
const namespace = archives.metadata.name;

function archive(name: string): ArchiveNodeObject {
  return new ArchiveNodeObject(
    name,
    {
      namespace,
      spec: { storage: { size: "2Gi" }, collections: [{ name: "manuals", access: "Public" }] },
    },
    { dependsOn: operator },
  );
}

/** Node id and address work for an archive in another cluster too. */
function peer(name: string, nodeID: pulumi.Input<string>, trustedBy: string): FederationPeerObject {
  return new FederationPeerObject(name, {
    namespace,
    labels: { archive: name },
    spec: {
      nodeID,
      endpoints: [{ name: "main", url: pulumi.interpolate`https://${name}.${namespace}.svc:8443` }],
      nodeName: trustedBy,
    },
  });
}

const library = archive("library");
const annex = archive("annex");
const peers = [peer("library", library.nodeID, "annex"), peer("annex", annex.nodeID, "library")];

new SyncPolicyObject(
  "manuals",
  {
    namespace,
    spec: {
      nodeName: "annex",
      peerSelector: { matchLabels: { archive: "library" } },
      collections: { include: ["manuals"] },
      interval: config.get("interval") ?? "10m",
    },
  },
  { dependsOn: peers },
);

export const libraryID = library.nodeID;
