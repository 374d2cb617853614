/** Builds the images for each CPU architecture, and pushes them under one name. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { packBrowserBase } from "../../tools/cluster/base-images.mjs";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import type { Containers } from "../../tools/cluster/containers.mjs";
import { logged, output } from "../../tools/scripts/command.mjs";
import { step } from "../../tools/scripts/steps.mjs";
import { ARCHITECTURES, type Architecture, makeBaseTree } from "./base-image.ts";
import { contentsOf } from "./contents.ts";
import { publish } from "./publish.ts";
import type { Release } from "./release-of.ts";
import type { Signer } from "./signer.ts";

type Program = "node" | "operator" | "browser";

interface Recipe {
  readonly folder: string;
  readonly architectures: readonly Architecture[];
  /** Dockerfile target that omits the steps that run programs in the image. */
  readonly target?: string;
}

const RECIPES: Readonly<Record<Program, Recipe>> = {
  node: { folder: "node", architectures: ARCHITECTURES, target: "program" },
  operator: { folder: "operator", architectures: ARCHITECTURES },
  // Chromium's packages run programs during installation, which needs a machine of that architecture.
  browser: { folder: "node/browser", architectures: ["amd64"] },
};

const programsOf = ({ hasBrowser }: Release): readonly Program[] =>
  hasBrowser ? ["node", "operator", "browser"] : ["node", "operator"];

interface Building {
  readonly release: Release;
  readonly containers: Containers;
  /** Folder with the files of the commit. */
  readonly sources: string;
}

/** An image for one architecture, in the container engine's local store. */
interface BuiltImage {
  readonly program: Program;
  readonly architecture: Architecture;
  readonly name: string;
}

export async function buildImages(building: Building): Promise<readonly BuiltImage[]> {
  const { sources, release } = building;
  await step("programs", async () => {
    const build = [join(sources, "build/programs.mjs"), ...programsOf(release)];
    await logged("release-programs", process.execPath, build, { cwd: sources });
  });
  const module = pathToFileURL(join(sources, "build/image-files.mjs")).href;
  const contents = (await import(module)) as typeof import("../image-files.mjs");
  const built: BuiltImage[] = [];
  for (const architecture of ARCHITECTURES) {
    const base = await buildBase(building, architecture, makeBase);
    for (const program of programsOf(release).filter((one) => RECIPES[one].architectures.includes(architecture))) {
      const { folder, target } = RECIPES[program];
      const name = `localhost/release/archive-${program}:${release.version}-${architecture}`;
      await step(`image ${program} for ${architecture}`, async () => {
        const from = program === "browser" ? await buildBase(building, architecture, packBrowserBase) : base;
        const context = contents.makeContext(program, join(CACHE, "release", "context"));
        writeFileSync(
          join(context, "root/app/contents.spdx.json"),
          contentsOf(release, program, join(sources, folder)),
        );
        const values = [`BASE=${from}`, `VERSION=${release.version}`, `REVISION=${release.commit}`];
        const args = [...values.flatMap((value) => ["--build-arg", value]), ...(target ? ["--target", target] : [])];
        await build(building, architecture, name, [...args, context]);
      });
      built.push({ program, architecture, name });
    }
  }
  return built;
}

async function makeBase(archive: string, architecture: Architecture): Promise<void> {
  const tree = await makeBaseTree(architecture);
  await output("tar", ["-C", tree, "-cf", archive, "--owner=0", "--group=0", "--sort=name", "."]);
}

/** @param pack - writes the files of the base into an archive */
async function buildBase(
  building: Building,
  architecture: Architecture,
  pack: (archive: string, architecture: Architecture) => Promise<void>,
): Promise<string> {
  const context = join(CACHE, "release", "base-context");
  mkdirSync(context, { recursive: true });
  rmSync(join(context, "base.tar"), { force: true });
  await pack(join(context, "base.tar"), architecture);
  writeFileSync(join(context, "Dockerfile"), "FROM scratch\nADD base.tar /\n");
  const name = `localhost/release/base:${building.release.version}-${architecture}`;
  await build(building, architecture, name, [context]);
  return name;
}

/** All files and the image itself get the time of the commit. */
async function build(
  { release, containers }: Building,
  architecture: Architecture,
  name: string,
  args: readonly string[],
): Promise<void> {
  const fixed = [
    "--pull=never",
    "--network=none",
    "--layers=false",
    "--platform",
    `linux/${architecture}`,
    "--timestamp",
    String(release.epoch),
  ];
  await logged("release-image", containers.program, ["build", ...fixed, "-t", name, ...args], { env: containers.env });
}

interface Pushing extends Pick<Building, "release" | "containers"> {
  readonly images: readonly BuiltImage[];
  readonly signer: Signer;
}

/** Pushes each program as one multi-architecture image. */
export async function pushImages({ release, containers, images, signer }: Pushing): Promise<void> {
  const { registry, version } = release;
  const podman = (...args: readonly string[]) =>
    logged("release-push", containers.program, [...args], { env: containers.env });
  for (const program of programsOf(release)) {
    const list = `localhost/release/archive-${program}:${version}`;
    const folder = join(CACHE, "release", "artifacts", program);
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(dirname(folder), { recursive: true });
    await podman("manifest", "rm", list).catch(() => undefined);
    await podman("manifest", "create", list);
    for (const { name } of images.filter((image) => image.program === program)) {
      await podman("manifest", "add", list, `containers-storage:${name}`);
    }
    await podman("manifest", "push", "--all", list, `oci:${folder}:${version}`);
    await podman("manifest", "rm", list);
    const target = `${registry}/archive-${program}:${version}`;
    await publish(release, `${folder}:${version}`, target, signer);
    await signer.attachContents(target, RECIPES[program].architectures);
  }
  await podman("rmi", ...images.map(({ name }) => name));
}
