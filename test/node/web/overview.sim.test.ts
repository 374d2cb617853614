/** The start page for staff leads with what needs attention and what runs. */
import { expect, test } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { startWebsite } from "../../testkit/servers/website.ts";

test("the overview shows running, failed and planned crawls to those who may see them", async () => {
  await using site = await startWebsite((path) =>
    path === "/" ? `<p>Our club</p><a href="/more">more</a>` : undefined,
  );
  await using node = await startTestNode({ web: true });
  const admin = await logIn(node);
  const overview = async (user = admin) => (await user.get("/manage")).text;
  const named = async (id: string, user = admin) => {
    const section = new RegExp(`<section id="${id}">.*?</section>`, "s").exec(await overview(user))?.[0] ?? "";
    return [...section.matchAll(/<b><a [^>]*>(.*?)</g)].map(([, name]) => name ?? "").sort();
  };
  const start = (title: string, more: object) =>
    sendNodeCommand(node.dataDir, "crawl-start", {
      title,
      seed: site.url,
      scope: "Host",
      collection: "default",
      ...more,
    });
  expect(await overview()).toContain("Nothing needs your attention.");

  await admin.send("/manage", "/collection", { name: "town", new: "true", access: "Public" });
  await start("Gone", { seed: `${site.url}/gone` });
  await expect.poll(() => named("ended"), { timeout: 60_000 }).toEqual(["Gone"]);
  await start("Leap day", { schedule: "0 0 29 2 *" });
  await start("Clubs", { delayMs: 3_600_000 });
  await start("Choirs", { delayMs: 3_600_000, collection: "town" });
  await expect.poll(() => named("running"), { timeout: 60_000 }).toEqual(["Choirs", "Clubs"]);
  expect(await named("planned")).toEqual(["Leap day"]);
  await expect
    .poll(() => overview(), { timeout: 60_000 })
    .toMatch(/1 item needs attention.*Gone.*id="running".*"group-more"><summary>All pages/s);

  const userWith = async (role: "contributor" | "reader") => {
    const token = await sendNodeCommand(node.dataDir, "token-create", {
      name: role,
      role,
      collection: "town",
      days: 1,
    });
    return logIn({ ...node, token, loginLink: undefined });
  };
  const contributor = await userWith("contributor");
  expect(await named("running", contributor)).toEqual(["Choirs"]);
  expect(await overview(contributor)).not.toMatch(/Gone|Clubs|Leap day|class="finding/);
  expect(await overview(await userWith("reader"))).not.toMatch(/Choirs|id="running"/);
});
