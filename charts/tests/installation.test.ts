/**
 * What an installation contains: CRDs, permissions, notes, and which values it rejects.
 *
 * @module-tag system
 */

import { describe, expect, it } from "vitest";
import { firstArchive, type Manifest, render, renderNotes, renderText } from "../../test/testkit/api-server/chart.ts";
import { pasteProblems } from "../../tools/scripts/pasted-commands.mjs";

interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}
interface Role extends Manifest {
  readonly rules: readonly Rule[];
}

const only = (manifests: readonly Manifest[], kind: string) => manifests.filter((one) => one.kind === kind);
const places = (manifests: readonly Manifest[], kind: string) =>
  only(manifests, kind).map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);

describe("the CRDs", () => {
  it("are installed with the chart and kept after an uninstall", async () => {
    const kinds = only(await render(), "CustomResourceDefinition");
    expect(kinds.map(({ metadata }) => metadata.name).sort()).toEqual([
      "archivecollections.archivestream.io",
      "archivenodes.archivestream.io",
      "crawls.archivestream.io",
      "federationgroups.archivestream.io",
      "federationpeers.archivestream.io",
      "syncpolicies.archivestream.io",
    ]);
    for (const { metadata } of kinds) expect(metadata.annotations?.["helm.sh/resource-policy"]).toBe("keep");
  });

  it("can be removed with it, or omitted", async () => {
    const kinds = only(await render("crds.keep=false"), "CustomResourceDefinition");
    expect(kinds).toHaveLength(6);
    for (const { metadata } of kinds) expect(metadata.annotations ?? {}).not.toHaveProperty("helm.sh/resource-policy");
    expect(only(await render("crds.enabled=false"), "CustomResourceDefinition")).toEqual([]);
  });
});

describe("the permissions", () => {
  it("are one ClusterRole, without wildcards", async () => {
    const manifests = await render("rbac.aggregate=false");
    const [role] = only(manifests, "ClusterRole") as Role[];
    expect(only(manifests, "ClusterRoleBinding")).toHaveLength(1);
    expect(places(manifests, "Role")).toEqual(["archive-system/archive-operator"]);
    const words = (role?.rules ?? [])
      .flatMap(({ apiGroups, resources, verbs }) => [apiGroups, resources, verbs])
      .flat();
    expect(words.length).toBeGreaterThan(20);
    expect(words).not.toContain("*");
    // Fields such as `why` document a rule; the API server does not know them.
    for (const rule of role?.rules ?? [])
      expect(["apiGroups", "resourceNames", "resources", "verbs"]).toEqual(expect.arrayContaining(Object.keys(rule)));
  });

  it("are Roles in the watched namespaces only, with scope Namespaced", async () => {
    const manifests = await render("rbac.scope=Namespaced", "watchNamespaces={alpha,beta}", "rbac.aggregate=false");
    expect(only(manifests, "ClusterRole")).toEqual([]);
    expect(only(manifests, "ClusterRoleBinding")).toEqual([]);
    const expected = ["alpha/archive-operator-nodes", "beta/archive-operator-nodes", "archive-system/archive-operator"];
    expect(places(manifests, "Role")).toEqual(expected);
    expect(places(manifests, "RoleBinding")).toEqual(expected);
  });

  it("cover the release's own namespace when Namespaced lists none", async () => {
    expect(places(await render("rbac.scope=Namespaced"), "Role")).toEqual([
      "archive-system/archive-operator-nodes",
      "archive-system/archive-operator",
    ]);
  });

  it("of users are extended to the CRDs, once per cluster", async () => {
    const roles = async (...values: readonly string[]) =>
      (only(await render(...values), "ClusterRole") as Role[]).flatMap(({ metadata, rules }) => {
        const { name, labels = {} } = metadata as typeof metadata & { labels?: object };
        const [label] = Object.keys(labels).filter((key) => key.includes("aggregate-to-"));
        return label === undefined ? [] : [{ name, label, rules }];
      });
    const resources = [
      "archivenodes",
      "archivenodes/scale",
      "federationpeers",
      "syncpolicies",
      "crawls",
      "federationgroups",
      "archivecollections",
      "archivecollections/quota",
    ];
    const rule = (...verbs: readonly string[]) => [{ apiGroups: ["archivestream.io"], resources, verbs }];
    const named = (role: string) => ({
      name: `archive-system-archive-operator-${role}`,
      label: `rbac.authorization.k8s.io/aggregate-to-${role}`,
    });
    expect(await roles()).toEqual([
      { ...named("edit"), rules: rule("create", "update", "patch", "delete", "deletecollection") },
      { ...named("view"), rules: rule("get", "list", "watch") },
    ]);
    // The second operator of a cluster is installed without the CRDs.
    expect(await roles("crds.enabled=false")).toEqual([]);
  });

  it("of the authors of Crawls let them write nothing else", async () => {
    const roles = only(await render(), "ClusterRole") as Role[];
    const { rules = [] } = roles.find(({ metadata }) => metadata.name.endsWith("-crawl-author")) ?? {};
    const writing = rules.filter(({ verbs }) => verbs.some((verb) => !["get", "list", "watch"].includes(verb)));
    expect(writing.flatMap(({ resources }) => resources)).toEqual(["crawls"]);
  });

  it("of the curators of collections let them edit existing ones, and write nothing else", async () => {
    const roles = only(await render(), "ClusterRole") as Role[];
    const { rules = [] } = roles.find(({ metadata }) => metadata.name.endsWith("-collection-editor")) ?? {};
    const writing = rules.filter(({ verbs }) => verbs.some((verb) => !["get", "list", "watch"].includes(verb)));
    expect(writing.map(({ resources, verbs }) => `${resources.join()}: ${verbs.join()}`)).toEqual([
      "archivecollections: get,list,watch,update,patch",
    ]);
  });

  it("of curators let them forward a port, and open neither Secrets nor a shell", async () => {
    const roles = only(await render(), "ClusterRole") as Role[];
    const { rules = [] } = roles.find(({ metadata }) => metadata.name.endsWith("-curator")) ?? {};
    expect(rules.map(({ resources, verbs }) => `${resources.join()}: ${verbs.join()}`)).toEqual([
      "archivenodes: get,list",
      "pods: get",
      "pods/portforward: get,create",
    ]);
  });

  it("can be managed externally", async () => {
    const manifests = await render("rbac.create=false", "serviceAccount.create=false", "serviceAccount.name=mine");
    for (const kind of ["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding", "ServiceAccount"])
      expect(only(manifests, kind)).toEqual([]);
    await expect(renderText("serviceAccount.create=false")).rejects.toThrow(/serviceAccount\.name is needed/);
  });
});

describe("the notes", () => {
  const NAMES_ARCHIVES = /^ *kubectl .*(apply -f|my-archive|archivenodes)/;

  it("explain what the operator watches and how to create a first archive", async () => {
    const notes = await renderNotes();
    expect(notes).toContain("rollout status deployment/archive-operator");
    expect(notes).toContain("It acts on ArchiveNodes in all namespaces.");
    expect(notes).toContain("kubectl wait --for=condition=Ready archivenode/my-archive");
    expect(notes).toContain("helm test archive-operator --namespace archive-system --logs");
    expect(pasteProblems(notes.match(/^ *(kubectl|helm) .*/gm)?.join("\n") ?? "")).toEqual([]);
    expect(notes).not.toContain("clusterrolebinding");
    expect(await renderNotes("metrics.secure.enabled=true")).toContain(
      "--clusterrole=archive-system-archive-operator-metrics-reader",
    );
  });

  it("name namespaces and class, and warn that CRDs are missing", async () => {
    const notes = await renderNotes("watchNamespaces={alpha}", "className=blue", "crds.enabled=false");
    expect(notes).toContain("It acts on ArchiveNodes in namespace(s) alpha with spec.className blue.");
    expect(notes).toContain("the CRDs must be installed");
  });

  it.each([
    [["watchNamespaces={beta,alpha}"], "kubectl -n beta"],
    [["rbac.scope=Namespaced"], "kubectl -n archive-system"],
    [["rbac.scope=Namespaced", "watchNamespaces={alpha}"], "kubectl -n alpha"],
    [[], "kubectl"],
  ])("with %j the first archive is created in a watched namespace", async (values, kubectl) => {
    const commands = (await renderNotes(...values)).split("\n").filter((line) => NAMES_ARCHIVES.test(line));
    expect(commands.length).toBeGreaterThanOrEqual(5);
    for (const command of commands) expect(command.trim()).toMatch(new RegExp(`^${kubectl} [a-z]`));
  });

  it("give the first archive the operator's class, if there is one", async () => {
    expect(firstArchive(await renderNotes("className=blue"))).toContain('\n  className: "blue"\n');
    expect(firstArchive(await renderNotes())).not.toContain("className");
  });
});

describe("values", () => {
  it.each([
    ["replica=2", "replica"],
    ["image.name=x", "name"],
    ["metrics.port=1", "port"],
    ["replicas=0", "replicas"],
    ["image.digest=sha256:abc", "digest"],
    ["rbac.scope=Everything", "scope"],
    ["logLevel=chatty", "logLevel"],
    ["watchNamespaces={Not_A_Name}", "watchNamespaces"],
  ])("%s is rejected with its name", async (value, named) => {
    const failure = await renderText(value).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(Error);
    expect(String(failure)).toContain("values don't meet the specifications of the schema");
    expect(String(failure)).toContain(named);
  });
});

it("renders no Secret and no key", async () => {
  const text = await renderText();
  expect(text).not.toMatch(/^kind: Secret$/m);
  expect(text).not.toMatch(/-----BEGIN|password:|token: /);
});
