/** Gitea with one repository. It builds absolute addresses, and loads the list of branches on first use. */
import { join } from "node:path";
import { freePort } from "../../../testkit/free-port.ts";
import { chapterMarkdown, INTRODUCTION, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, condaPackages, run, writeFiles } from "./packages.ts";
import { link, see, visible } from "./reader.ts";
import { type Program, serveProgram, startProgram } from "./servers.ts";
import type { Site } from "./site.ts";

const HOST = "code.gitea.example";
const PINS = ["gitea=1.25.5"];
const USER = { name: "keeper", password: "only-for-the-bench" };
const ISSUE = { title: "The lamp flickers", body: "It started after the storm." };
const BRANCH = "second-edition";
const FILES = {
  "app.ini": `RUN_MODE = prod
; The bench runs as root in its network namespace.
I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
[server]
ROOT_URL = https://${HOST}/
HTTP_ADDR = 127.0.0.1
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[service]
DISABLE_REGISTRATION = true
[cron.update_checker]
ENABLED = false
[repository]
DISABLED_REPO_UNITS = repo.actions,repo.packages,repo.projects,repo.wiki
`,
};
const newFile = (path: string, text: string) => ({ operation: "create", path, content: btoa(text) });
const CONTENT = [
  ["user/repos", { name: "handbook", default_branch: "main" }],
  [
    "repos/keeper/handbook/contents",
    {
      message: "First draft",
      files: [newFile("README.md", `# ${TITLE}\n\n${INTRODUCTION}\n`), newFile("towers.md", chapterMarkdown(TOWERS))],
    },
  ],
  ["repos/keeper/handbook/branches", { new_branch_name: BRANCH }],
  ["repos/keeper/handbook/issues", ISSUE],
] as const;

const giteaIn = (programs: string, folder: string) => [
  join(programs, "gitea"),
  ...["--work-path", folder, "--config", join(folder, "app.ini")],
];

const web = (programs: string, folder: string, port: number): Program => ({
  command: [...giteaIn(programs, folder), "web", "--port", String(port)],
});

async function addContent(port: number): Promise<void> {
  const headers = {
    authorization: `Basic ${btoa(`${USER.name}:${USER.password}`)}`,
    "content-type": "application/json",
  };
  for (const [path, content] of CONTENT) {
    const body = JSON.stringify(content);
    const response = await fetch(`http://127.0.0.1:${port}/api/v1/${path}`, { method: "POST", headers, body });
    if (!response.ok) throw new Error(`Gitea refused ${path}: ${await response.text()}`);
  }
}

export const gitea: Site = {
  name: "gitea",
  startUrl: `https://${HOST}/keeper/handbook`,
  hosts: [HOST],
  pageLimit: 36,
  mainText: INTRODUCTION,
  install: async () => {
    const programs = await condaPackages(PINS);
    return cachedFolder("gitea", [PINS, FILES, CONTENT], async (folder) => {
      await writeFiles(folder, FILES);
      await run(folder, [...giteaIn(programs, folder), "migrate"]);
      const account = ["--username", USER.name, "--password", USER.password, "--email", `keeper@${HOST}`];
      await run(folder, [...giteaIn(programs, folder), "admin", "user", "create", ...account]);
      const port = await freePort();
      await using _server = await startProgram(web(programs, folder, port), folder, port);
      await addContent(port);
      // Gitea has added the port and the folder.
      await writeFiles(folder, FILES);
    });
  },
  serve: async (folder) => {
    const programs = await condaPackages(PINS);
    return serveProgram(folder, HOST, (port, copy) => web(programs, copy, port));
  },
  actions: [
    {
      name: "open a file",
      run: async (frame) => {
        await link(frame, "towers.md").click();
        await see(frame, TOWERS.lead);
      },
    },
    {
      name: "list the issues",
      run: async (frame) => {
        await visible(frame.getByRole("link", { name: "Issues" })).click();
        await see(frame, ISSUE.title);
        // The start page has a menu of languages.
        await see(frame, "Milestones");
      },
    },
    {
      name: "open the menu of branches",
      run: async (frame) => {
        await visible(frame.locator(".branch-dropdown-button")).click();
        await see(frame, BRANCH);
      },
    },
  ],
};
