// Uploads files one at a time with the tus protocol. An upload resumes after a lost connection, and when the same file is chosen again.

/** @typedef {"waiting" | "running" | "paused" | "done" | "warned" | "refused" | "logged out" | "cancelled"} State */
/** @typedef {HTMLInputElement & { files: FileList }} Picker */
/** @typedef {{ body?: Blob | null, signal?: AbortSignal, onProgress?: (sentBytes: number) => void }} Sending */

(() => {
  const { formToken, root } = /** @type {ScriptWith<{ formToken: string, root: string }>} */ (document.currentScript)
    .dataset;
  /** @type {import("../../../web/ui/texts/texts.generated.ts").Texts["uploads"]["script"]} */
  const texts = JSON.parse(/** @type {ScriptWith<{ texts: string }>} */ (document.currentScript).dataset.texts);
  const transfers = /** @type {HTMLElement} */ (document.getElementById("transfers"));
  const template = /** @type {HTMLTemplateElement} */ (document.getElementById("transfer"));
  const drop = /** @type {HTMLElement} */ (document.getElementById("drop"));
  /** Proxies limit the request size, and browsers automatically resend a failed request once. */
  const FIRST_PART_BYTES = 16 * 1024 ** 2;
  const SMALLEST_PART_BYTES = 256 * 1024;
  const pausesMs = /** @type {ScriptWith<{ retryMs: string }>} */ (document.currentScript).dataset.retryMs
    .split(",")
    .map(Number);
  /** Halved while a proxy refuses parts of this size. */
  let partBytes = FIRST_PART_BYTES;
  const headers = { "tus-resumable": "1.0.0", "archive-form-token": formToken };

  /** `cause` is the archive's explanation, which is in English. */
  class Refusal extends Error {}
  /** The upload can be resumed after a new login. */
  class LoggedOut extends Refusal {}

  /** @type {Record<string, string>} */
  const REFUSALS = {
    "not-an-archive": texts.notAnArchive,
    "withdrawn-before": texts.withdrawn,
    "payload-too-large": texts.tooLarge,
  };

  /**
   * @param {string} text
   * @param {Record<string, string | number>} values
   */
  const fill = (text, values) => text.replace(/\{(\w+)\}/g, (_, name) => /** @type {string} */ (values[name]));
  /** @param {number} bytes */
  const sizeOf = (bytes) => {
    const units = [texts.bytes, "KB", "MB", "GB", "TB"];
    const step = bytes === 0 ? 0 : Math.min(units.length - 1, Math.floor(Math.log10(bytes) / 3));
    const digits = step === 0 ? 0 : 1;
    const format = { minimumFractionDigits: digits, maximumFractionDigits: digits };
    return `${(bytes / 1000 ** step).toLocaleString(document.documentElement.lang, format)} ${units[step]}`;
  };
  /** @param {string} text */
  const base64 = (text) => btoa(String.fromCharCode(...new TextEncoder().encode(text)));

  /**
   * A request that reports how much it has sent, which `fetch` does not.
   * @param {string} method
   * @param {string} url
   * @param {Record<string, string | number>} [more]
   * @param {Sending} [sending]
   * @returns {Promise<XMLHttpRequest>}
   */
  const send = (method, url, more, { body = null, signal, onProgress } = {}) =>
    new Promise((resolve, reject) => {
      const request = new XMLHttpRequest();
      request.open(method, url);
      for (const [name, value] of Object.entries({ ...headers, ...more })) request.setRequestHeader(name, value);
      request.onload = () => resolve(request);
      request.onerror = () => reject(new Error(texts.connectionLost));
      request.onabort = () => reject(new Error("stopped"));
      if (onProgress) request.upload.onprogress = ({ loaded }) => onProgress(loaded);
      signal?.addEventListener("abort", () => request.abort());
      request.send(body);
    });

  /**
   * @param {XMLHttpRequest} request
   * @returns {{ code?: string, detail?: string }}
   */
  const problemOf = (request) => {
    const isFromArchive = request.getResponseHeader("content-type")?.startsWith("application/problem+json");
    return isFromArchive ? JSON.parse(request.responseText) : {};
  };
  /** @param {number} status */
  const isTemporary = (status) => status >= 500 || status === 409 || status === 429;
  /** @param {XMLHttpRequest} request */
  const refuse = (request) => {
    const { status } = request;
    if (status === 401 || status === 403) throw new LoggedOut(texts.loggedOut);
    const { code, detail } = problemOf(request);
    if (/** @type {string} */ (code) in REFUSALS)
      throw new Refusal(REFUSALS[/** @type {string} */ (code)], { cause: detail });
    const proxyError = code === undefined ? fill(texts.proxyError, { status }) : undefined;
    if (isTemporary(status)) throw new Error(proxyError ?? texts.unavailable, { cause: detail });
    throw new Refusal(proxyError ?? texts.rejected, { cause: detail });
  };

  /** @param {number} refusedBytes */
  const shortenParts = (refusedBytes) => {
    if (refusedBytes <= SMALLEST_PART_BYTES) {
      throw new Refusal(fill(texts.proxyLimit, { size: sizeOf(refusedBytes) }));
    }
    while (partBytes >= refusedBytes) partBytes /= 2;
  };

  /**
   * A request with a deleted or changed file fails like a lost connection, and would be retried forever.
   * @param {Blob} part
   */
  const mustBeReadable = async (part) => {
    try {
      await part.slice(0, 1).arrayBuffer();
    } catch {
      throw new Refusal(texts.unreadable);
    }
  };

  class Transfer {
    /**
     * @param {File} file
     * @param {string} collection
     */
    constructor(file, collection) {
      this.file = file;
      this.collection = collection;
      this.uploads = `${root}api/v1/collections/${collection}/uploads`;
      this.key = [`archive-upload${root}${collection}`, file.name, file.size, file.lastModified].join("/");
      /** @type {State} */
      this.state = "waiting";
      this.row = /** @type {HTMLElement} */ (
        /** @type {Element} */ (template.content.firstElementChild).cloneNode(true)
      );
      /** @type {HTMLElement} */ (this.row.querySelector("b")).textContent = file.name;
      /** @type {HTMLProgressElement} */ (this.row.querySelector("progress")).ariaLabel = file.name;
      /** @type {HTMLElement} */ (this.row.querySelector('[data-do="pause"]')).addEventListener("click", () =>
        this.toggle(),
      );
      /** @type {HTMLElement} */ (this.row.querySelector('[data-do="cancel"]')).addEventListener("click", () =>
        this.cancel(),
      );
      this.show(0, texts.waiting);
      transfers.append(this.row);
    }

    /**
     * @param {number} offset
     * @param {string} state
     * @param {unknown} [detail]
     */
    show(offset, state, detail) {
      this.offset = offset;
      /** @type {HTMLProgressElement} */ (this.row.querySelector("progress")).value = offset / (this.file.size || 1);
      this.describe(fill(texts.progress, { state, sent: sizeOf(offset), size: sizeOf(this.file.size) }), detail);
      /** @type {HTMLElement} */ (this.row.querySelector('[data-do="pause"]')).textContent =
        this.state === "paused" ? texts.resume : texts.pause;
    }

    /**
     * @param {string} text
     * @param {unknown} [detail]
     */
    describe(text, detail) {
      const status = /** @type {HTMLElement} */ (this.row.querySelector("p"));
      status.textContent = text;
      if (detail)
        status.append(" ", Object.assign(document.createElement("span"), { lang: "en", textContent: `(${detail})` }));
    }

    /**
     * @param {State} state
     * @param {string} text
     * @param {unknown} [detail]
     */
    end(state, text, detail) {
      this.state = state;
      this.row.classList.toggle("failed", hasFailed(this) || state === "warned");
      if (state !== "logged out") localStorage.removeItem(this.key);
      this.describe(text, detail);
      /** @type {HTMLProgressElement} */ (this.row.querySelector("progress")).hidden = state !== "done";
      if (this.row.contains(document.activeElement)) this.row.focus();
      for (const button of this.row.querySelectorAll("button")) button.remove();
      summarize();
    }

    toggle() {
      const isPaused = this.state === "paused";
      this.state = isPaused ? "waiting" : "paused";
      this.stopping?.abort();
      this.show(/** @type {number} */ (this.offset), isPaused ? texts.waiting : texts.paused);
      void work();
    }

    async cancel() {
      const url = localStorage.getItem(this.key);
      this.end("cancelled", url === null ? texts.cancelled : texts.cancelling);
      this.stopping?.abort();
      if (url === null) return;
      const answer = await send("DELETE", url).catch(() => undefined);
      // The result of the upload has arrived meanwhile.
      if (this.state !== "cancelled") return;
      if (answer?.status === 204) return this.describe(texts.cancelled);
      // After a restart, the archive responds with 404 also for a file that it has stored.
      if (answer === undefined || problemOf(answer).code !== "operation-refused")
        return this.end("warned", texts.maybeStored);
      await this.showResult(url).catch(() => this.end("done", fill(texts.done, { size: sizeOf(this.file.size) })));
    }

    /** @returns where the upload is, and how much of it has arrived */
    async begin() {
      if (this.file.size === 0) throw new Refusal(texts.empty);
      const known = localStorage.getItem(this.key);
      if (known !== null) {
        const found = await send("GET", known);
        if (found.status === 200) return { url: known, offset: JSON.parse(found.responseText).offset };
        if (found.status !== 404) refuse(found);
      }
      const metadata = `filename ${base64(this.file.name)}`;
      const begun = await send("POST", this.uploads, { "upload-length": this.file.size, "upload-metadata": metadata });
      if (begun.status !== 201) refuse(begun);
      const url = /** @type {string} */ (begun.getResponseHeader("location"));
      localStorage.setItem(this.key, url);
      return { url, offset: 0 };
    }

    async sendRest() {
      const { url, ...begun } = await this.begin();
      const { size } = this.file;
      for (let { offset } = begun; offset < size;) {
        const body = this.file.slice(offset, offset + partBytes);
        await mustBeReadable(body);
        if (this.state !== "running") return;
        this.show(offset, texts.uploading);
        /** @param {number} sent */
        const onProgress = (sent) => {
          if (this.state !== "running") return;
          this.show(offset + sent, offset + sent < size ? texts.uploading : texts.processing);
        };
        const more = { "upload-offset": offset, "content-type": "application/offset+octet-stream" };
        const answer = await send("PATCH", url, more, {
          body,
          signal: /** @type {AbortController} */ (this.stopping).signal,
          onProgress,
        });
        if (answer.status === 413) shortenParts(body.size);
        else if (answer.status === 204) offset += body.size;
        else refuse(answer);
      }
      await this.showResult(url);
    }

    /**
     * An archive that has restarted no longer knows the result, so the file is sent again.
     * @param {string} url
     */
    async showResult(url) {
      const found = await send("GET", url);
      if (found.status === 404) throw new Error(texts.connectionLost);
      if (found.status !== 200) refuse(found);
      const { complete = true, warnings = [] } = JSON.parse(found.responseText).result ?? {};
      const values = { size: sizeOf(this.file.size) };
      if (warnings.length === 0) return this.end("done", fill(texts.done, values));
      this.end("warned", fill(complete ? texts.doneWithWarnings : texts.partly, values));
      for (const warning of warnings) {
        this.row.append(
          Object.assign(document.createElement("p"), { className: "facts", lang: "en", textContent: warning }),
        );
      }
    }

    /** @returns whether to try once more */
    async attempt() {
      this.stopping = new AbortController();
      try {
        await this.sendRest();
      } catch (error) {
        if (this.state !== "running") return false;
        if (error instanceof LoggedOut) this.end("logged out", error.message);
        else if (error instanceof Refusal) this.end("refused", error.message, error.cause);
        else
          this.show(
            /** @type {number} */ (this.offset),
            fill(texts.retrying, { reason: /** @type {Error} */ (error).message }),
            /** @type {Error} */ (error).cause,
          );
      }
      return this.state === "running";
    }

    async run() {
      this.state = "running";
      let failures = 0;
      for (
        let before = /** @type {number} */ (this.offset);
        await this.attempt();
        before = /** @type {number} */ (this.offset)
      ) {
        failures = /** @type {number} */ (this.offset) > before ? 0 : failures + 1;
        const pauseMs = pausesMs[failures] ?? pausesMs.at(-1);
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
        if (this.state !== "running") return;
      }
    }
  }

  /** @type {Transfer[]} */
  const all = [];
  let isWorking = false;
  const work = async () => {
    if (isWorking) return;
    isWorking = true;
    for (let next = all.find(isWaiting); next !== undefined; next = all.find(isWaiting)) await next.run();
    isWorking = false;
  };
  /** @param {Transfer} transfer */
  const isWaiting = ({ state }) => state === "waiting";
  /** @param {Transfer} transfer */
  const hasFailed = ({ state }) => state === "refused" || state === "logged out";
  /** Screen readers announce this line instead of every step of every file. */
  const summarize = () => {
    const done = all.filter(({ state }) => state === "done");
    const total = all.filter(({ state }) => state !== "cancelled").length;
    const failed = all.filter(hasFailed).length;
    const text = failed === 0 ? texts.summary : texts.summaryWithFailures;
    const warned = all.filter(({ state }) => state === "warned");
    const values = { done: done.length, total, failed, warned: warned.length };
    /** @type {HTMLElement} */ (document.getElementById("summary")).textContent = fill(
      warned.length === 0 ? text : `${text}. ${texts.warned}`,
      values,
    );
    const last = done.at(-1) ?? warned.at(-1);
    if (last === undefined) return;
    Object.assign(/** @type {HTMLElement} */ (document.getElementById("result")), {
      href: `${root}${last.collection}/`,
      hidden: false,
    });
  };
  /** @param {Iterable<File>} files */
  const add = (files) => {
    const collection = /** @type {HTMLSelectElement} */ (document.getElementById("collection")).value;
    for (const file of files) all.push(new Transfer(file, collection));
    summarize();
    void work();
  };

  /**
   * The files of a dropped folder and its subfolders.
   * @param {FileSystemEntry} entry
   * @returns {Promise<File[]>}
   */
  const filesIn = async (entry) => {
    if (entry.isFile)
      return [await new Promise((resolve, reject) => /** @type {FileSystemFileEntry} */ (entry).file(resolve, reject))];
    const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
    const files = [];
    for (;;) {
      // Each call returns the next batch.
      /** @type {FileSystemEntry[]} */
      const entries = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
      if (entries.length === 0) return files;
      for (const child of entries) files.push(...(await filesIn(child)));
    }
  };
  /** @param {DataTransfer} dropped */
  const addDropped = async ({ items }) => {
    const dropped = [...items].map((item) => {
      const entry = item.webkitGetAsEntry();
      return entry?.isDirectory ? filesIn(entry).then(withoutHidden) : (item.getAsFile() ?? []);
    });
    add((await Promise.all(dropped)).flat());
  };
  /**
   * Folders contain files such as `.DS_Store` that the user does not see.
   * @param {Iterable<File>} files
   */
  const withoutHidden = (files) => [...files].filter(({ name }) => !name.startsWith("."));

  drop.addEventListener("change", ({ target }) => {
    add(
      /** @type {Picker} */ (target).webkitdirectory
        ? withoutHidden(/** @type {Picker} */ (target).files)
        : /** @type {Picker} */ (target).files,
    );
    /** @type {Picker} */ (target).value = "";
  });
  for (const name of ["dragover", "dragleave", "drop"]) {
    drop.addEventListener(name, (event) => {
      event.preventDefault();
      drop.classList.toggle("over", name === "dragover");
      if (name === "drop") void addDropped(/** @type {DataTransfer} */ (/** @type {DragEvent} */ (event).dataTransfer));
    });
  }
  addEventListener("beforeunload", (event) => {
    if (all.some(({ state }) => state === "running")) event.preventDefault();
  });
})();
