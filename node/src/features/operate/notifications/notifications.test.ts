/** What people are told of, by a webhook and a mail server that run here. */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer as createWebServer } from "node:http";
import { type AddressInfo, createServer, type Server } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import {
  type DescribedArchive,
  HEALTHY,
  problemsOf,
} from "../../../../../test/testkit/components/described-archive.ts";
import { settingsInMemory } from "../../../../../test/testkit/components/settings-in-memory.ts";
import { startWebsite } from "../../../../../test/testkit/servers/website.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { SecretStore } from "../../../archive/secrets/secret-store.ts";
import { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import type { AdminBackup } from "../../../contract/admin/admin-api.ts";
import type { MirrorStatus } from "../../../contract/reports/mirror-status.ts";
import { type CrawlConfig, DEFAULT_CRAWL_LIMITS, DEFAULT_POLITENESS } from "../../../contract/settings/crawls.ts";
import { NodeState } from "../../../platform/lifecycle/node-state.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { reportedProblem } from "../status/problems.ts";
import { noticesOf, type Watched } from "./notices.ts";
import { Notifications } from "./notifications.ts";

const ENDED = {
  id: "news",
  owner: "file",
  seed: "",
  collection: "web",
  isOver: true,
  isPaused: false,
  isCurrent: true,
  round: 1,
} as const;
const QUIET: Watched = { crawls: [], problems: [] };

const watchedIn = async (change: Partial<DescribedArchive>): Promise<Watched> => ({
  crawls: [],
  problems: await problemsOf(change),
});
const withBackup = (backup: AdminBackup) => ({ status: { ...HEALTHY.status, backup } });

const ANSWERS: Readonly<Record<string, string>> = { DATA: "354 go on\r\n", QUIT: "221 bye\r\n" };

/** Takes every message. */
function mailServer(messages: string[], greetings: string[]): Server {
  return createServer((socket) => {
    let text = "";
    let isMessage = false;
    socket.write("220 here\r\n");
    socket.on("data", (chunk: Buffer) => {
      text += chunk.toString();
      if (isMessage) {
        if (!text.endsWith("\r\n.\r\n")) return;
        messages.push(text);
        [isMessage, text] = [false, ""];
        socket.write("250 taken\r\n");
        return;
      }
      const command = text.slice(0, 4).toUpperCase();
      if (command === "EHLO") greetings.push(text.trim());
      text = "";
      isMessage = command === "DATA";
      socket.write(ANSWERS[command] ?? "250 ok\r\n");
    });
    socket.on("error", () => undefined);
  });
}

async function portOf(server: Server): Promise<number> {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

async function notificationsIn(folder: string, watched: () => Watched, settings = settingsInMemory()) {
  const state = new NodeState();
  const notifications = new Notifications({
    config: { name: "library", publicUrl: "https://archive.example.org" },
    settings,
    secrets: new SavedSecrets(new SecretStore(folder, () => [Buffer.alloc(32)]), "notification"),
    watched: async () => watched(),
    state,
    logger: createLogger("error", "test"),
    now: () => new Date(),
  });
  await notifications.start();
  onTestFinished(() => notifications.stop());
  return { notifications, settings, state };
}

const SETTINGS: CrawlConfig = {
  name: "news",
  collection: "default",
  seeds: [],
  scope: "Host",
  limits: DEFAULT_CRAWL_LIMITS,
  ...DEFAULT_POLITENESS,
};

test.each([
  ["crawl-ended", { kind: "robots", pages: 1, failed: 0, endedMs: 20 }],
  ["crawl-blocked", { kind: "login", pages: 1, failed: 0, endedMs: 20 }],
  ["crawl-blocked", { kind: "robots", pages: 0, failed: 0, endedMs: 20 }],
  ["crawl-failed", { kind: "consent", pages: 0, failed: 0, endedMs: 20 }],
  ["crawl-failed", { kind: "unreachable", pages: 0, failed: 5, endedMs: 20 }],
  // It ended before the node started.
  [undefined, { kind: "login", pages: 1, failed: 0, endedMs: 5 }],
] as const)("%s: %j", (event, { kind, ...figures }) => {
  const report = {
    ...figures,
    captured: figures.pages,
    excluded: 0,
    problems: [{ kind, count: 5, examples: [] }],
    traps: [],
  };
  const crawl = { ...figures, settings: SETTINGS, begunMs: 1, bytes: 9, excluded: 0, report };
  const notices = noticesOf({ ...QUIET, crawls: [{ ...ENDED, ...crawl, state: "finished" }] }, 10);
  expect(notices[0]?.event).toBe(event);
});

test("a crawl that was stopped for lack of its saved login has failed", () => {
  const settings = { ...SETTINGS, session: "club" };
  const report = { pages: 0, captured: 0, failed: 0, excluded: 0, problems: [], traps: [] };
  const crawl = { settings, begunMs: 1, endedMs: 20, pages: 0, failed: 0, bytes: 0, excluded: 0, report };
  const notices = noticesOf({ ...QUIET, crawls: [{ ...ENDED, ...crawl, state: "stopped" }] }, 10);
  expect(notices[0]?.event).toBe("crawl-failed");
});

test("a failed backup is sent once, by e-mail and by a webhook that fails at first, and a peer only after five minutes", async () => {
  await using folder = await tempDir("notifications");
  const posted: { readonly event: string; readonly text: string }[] = [];
  const mails: string[] = [];
  let failures = 2;
  const web = createWebServer((request, response) => {
    void json(request).then((body) => {
      failures -= 1;
      if (failures < 0) posted.push(body as (typeof posted)[number]);
      response.writeHead(failures < 0 ? 204 : 503).end();
    });
  });
  const greetings: string[] = [];
  const mail = mailServer(mails, greetings);
  const webhookFile = join(folder.path, "webhook");
  const serverFile = join(folder.path, "mail");
  await writeFile(webhookFile, `http://127.0.0.1:${await portOf(web)}/hook\n`);
  await writeFile(serverFile, `smtp://127.0.0.1:${await portOf(mail)}\n`);
  let watched = QUIET;
  const { notifications, settings, state } = await notificationsIn(folder.path, () => watched);
  const email = { serverFile, from: "archive@example.org", to: ["ann@example.org"] };
  settings.declare("file", { notifications: [{ name: "default", webhookFile, email }] });
  try {
    const away = { nodeID: "a".repeat(64), state: "dead", trust: "unknown" } as const;
    const backup = { begun: "2026-01-01T00:00:00Z", result: "Failed", message: "the bucket is full" } as const;
    watched = await watchedIn({ ...withBackup(backup), peers: { peers: [away], addresses: [] } });
    await notifications.check();
    expect(state.message).toMatch(/^the last notification by webhook could not be sent: .* status 503$/);
    for (let checks = 1; checks < 9; checks += 1) await notifications.check();
    expect(state.message).toBe("");
    expect(posted).toMatchObject([{ event: "backup-failed", text: "A backup failed: the bucket is full" }]);
    expect(posted[0]).toHaveProperty("url", "https://archive.example.org/state");
    expect(mails).toHaveLength(1);
    expect(mails[0]).toContain("https://archive.example.org/state");
    expect(greetings).toEqual([expect.stringMatching(/^EHLO [a-z0-9-]+\.[a-z]/)]);
    expect(mails[0]).toContain("Subject: Web archive library: A backup failed");
    for (let checks = 0; checks < 3; checks += 1) await notifications.check();
    expect(posted.map(({ event }) => event)).toEqual(["backup-failed", "peer-unreachable"]);
    for (const id of ["first", "grown"]) {
      const pending = [{ kind: "custodians" as const, id, summary: "let 1 new custodian copy", added: [] }];
      const status = { name: "news", state: "Following", files: 0, bytes: 0, pending } as unknown as MirrorStatus;
      watched = await watchedIn({ mirrors: [{ status, files: undefined }] });
      await notifications.check();
    }
    const text = "The owner of the mirror news asks for your consent to let 1 new custodian copy";
    expect(posted.slice(2)).toMatchObject([{ event: "consent-needed", text }]);
  } finally {
    web.close();
    mail.close();
  }
}, 60_000);

test("any other error is sent once after 15 minutes, without its subject, also if a check fails meanwhile", async () => {
  await using folder = await tempDir("notifications");
  const posted: unknown[] = [];
  await using web = createWebServer((request, response) => {
    void json(request).then((body) => response.writeHead(204).end(() => posted.push(body)));
  });
  const webhookFile = join(folder.path, "webhook");
  await writeFile(webhookFile, `http://127.0.0.1:${await portOf(web)}/hook`);
  const withdrawals = [{ collection: "web", address: "hidden.example", from: "201435" }];
  const misdated = await watchedIn({ withdrawals, undecidedRequests: 1, failedCrawls: ["news"] });
  let watched = misdated;
  const { notifications, settings } = await notificationsIn(folder.path, () => watched);
  settings.declare("file", { notifications: [{ name: "default", webhookFile }] });
  for (let checks = 0; checks < 28; checks += 1) await notifications.check();
  expect(posted).toEqual([]);
  for (let checks = 0; checks < 2; checks += 1) await notifications.check();
  watched = { ...QUIET, problems: [reportedProblem({ code: "check-failed", cause: "locked" }, "en")] };
  await notifications.check();
  watched = misdated;
  for (let checks = 0; checks < 30; checks += 1) await notifications.check();
  const text = "Problem withdrawal-misdated: a withdrawal has an invalid date";
  expect(posted).toMatchObject([{ event: "problem", text }]);
});

test("the notice of a problem leaves out its cause", () => {
  const problems = [reportedProblem({ code: "source-failing", cause: "skipped dossiers/jane-doe.warc" }, "en")];
  expect(noticesOf({ ...QUIET, problems }, 0)).toMatchObject([
    { text: "Problem source-failing: a source cannot be read" },
  ]);
});

test("the status names a webhook that cannot be reached without its secret URL", async () => {
  await using folder = await tempDir("notifications");
  await using web = createServer((socket) => socket.destroy());
  const webhookFile = join(folder.path, "webhook");
  await writeFile(webhookFile, `http://127.0.0.1:${await portOf(web)}/hook/TOKEN`);
  const { notifications, settings, state } = await notificationsIn(folder.path, () => QUIET);
  settings.declare("file", { notifications: [{ name: "default", webhookFile }] });
  expect(await notifications.test("default")).toBe(false);
  expect(state.message).toContain("the webhook cannot be reached");
  expect(state.message).not.toContain("TOKEN");
});

test.each([
  [{ problem: "wrong key" }, "Backups will fail: wrong key"],
  [{ uncontinued: [{ backup: "2026-12-20T02:30:00Z", archive: "a".repeat(64), files: 558 }] }, "with 558 files"],
])("a finding about the bucket of backups is sent: %j", async (backup, text) => {
  const notice = { event: "backup-failed", text: expect.stringContaining(text) as string };
  expect(noticesOf(await watchedIn(withBackup(backup)), 0)).toMatchObject([notice]);
});

test("destinations of users get later notices, reach only allowed servers, and report a missing secret", async () => {
  await using folder = await tempDir("notifications");
  await using site = await startWebsite(() => "ok");
  const mails: string[] = [];
  const greetings: string[] = [];
  await using mail = mailServer(mails, greetings);
  const mailHost = `127.0.0.1:${await portOf(mail)}`;
  let watched: Watched = await watchedIn(withBackup({ problem: "known before" }));
  const { notifications, settings } = await notificationsIn(folder.path, () => watched);
  const email = { server: `smtp://${mailHost}`, from: "archive@example.org", to: ["ann@example.org"] };
  await notifications.save({ name: "chat" }, `${site.url}/TOKEN`, "Ada");
  await notifications.save({ name: "staff", email }, undefined, "Ada");
  await writeFile(join(folder.path, "url"), `${site.url}/file`);
  await settings.save("notifications", { name: "file", webhookFile: join(folder.path, "url") }, "Ada");
  for (const name of ["chat", "staff"]) {
    expect(await notifications.test(name)).toBe(false);
    expect(notifications.statusOf(name).failures[0]).toContain("allowInBrowser.hosts");
  }
  expect([...site.asked, ...greetings]).toEqual([]);

  settings.declare("file", { allowInBrowser: [{ hosts: [new URL(site.url).host, mailHost] }] });
  await notifications.check();
  watched = await watchedIn(withBackup({ begun: "2026-01-01T00:00:00Z", result: "Failed", message: "full" }));
  await notifications.check();
  expect(site.asked).toEqual(["/TOKEN"]);
  expect(mails).toEqual([expect.stringContaining("A backup failed: full")]);

  expect((await notificationsIn(folder.path, () => QUIET, settings)).state.message).toBe("");
  await using promoted = await tempDir("promoted");
  const { state } = await notificationsIn(promoted.path, () => QUIET, settings);
  expect(state.message).toMatch(/^notifications to "chat" cannot be sent: [^;]* enter it again$/);
});

test("a campaign is reported when a run ends, and when the number of refused sites gains a digit", () => {
  const open = { waiting: 0, blocked: 0, crawling: 0, stored: 0 };
  const totals = { ...open, sites: 30, done: 18, refused: 12, pages: 54, bytes: 1, failed: 0, problems: {} };
  const noticesWith = (change: object, refused = 12) => {
    const progress = {
      state: "running" as const,
      run: 5,
      totals: { ...totals, refused },
      earlierRuns: [],
      participants: [],
      ...change,
    };
    return noticesOf({ ...QUIET, campaigns: new Map([["vote", progress]]) }, 10);
  };
  const keys = [0, 1, 9, 10, 12].flatMap((refused) => noticesWith({}, refused).map(({ key }) => key));
  expect([keys.length, new Set(keys).size]).toEqual([4, 2]);
  const ended = noticesWith({ state: "complete", endedMs: 10 });
  expect(ended).toMatchObject([
    { event: "crawl-blocked", text: "In the campaign vote, 12 sites refuse their crawlers: see its page" },
    {
      event: "crawl-ended",
      text: "A run of the campaign vote ended: 18 of 30 sites done, 12 refused, 54 pages captured",
    },
  ]);
  const earlierRuns = [9, 10].map((endedMs) => ({ run: endedMs - 5, endedMs, totals }));
  expect(noticesWith({ run: 20, earlierRuns }, 0)).toEqual(ended.slice(1));
  const cutOff = { state: "complete", endedMs: 10, totals: { ...totals, problems: { "host-limit": 3 } } };
  expect(noticesWith(cutOff).at(-1)?.text).toMatch(/54 pages captured; a limit per host left out 3 URLs$/);
  const blocked = { state: "blocked", participants: [{ state: "limit" }] };
  expect(noticesWith(blocked, 0)).toMatchObject([{ text: expect.stringContaining("has reached a limit") as string }]);
});
