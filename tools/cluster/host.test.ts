import { expect, test } from "vitest";
import { installedPackages } from "./host.mjs";

test("names that an installed package provides count as installed, so that Docker is not removed for them", () => {
  const listed = [
    "install ok installed,containerd.io,containerd, runc (= 1.2)",
    "deinstall ok config-files,podman,docker-cli",
    "unknown ok not-installed,jq,",
  ];
  expect([...installedPackages(listed.join("\n"))]).toEqual(["containerd.io", "containerd", "runc"]);
});
