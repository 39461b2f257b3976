// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import type { FunctionComponent } from "preact";
import { useEffect, useErrorBoundary } from "preact/hooks";
import { challenge, messageOf } from "../api/http";
import { ClusterPage } from "../cluster/ClusterPage";
import { JobsPage } from "../jobs/JobsPage";
import { MapPage } from "../map/MapPage";
import { NodesPage } from "../nodes/NodesPage";
import { loaded } from "../state/fleet";
import { notice } from "../state/notice";
import { route } from "../state/route";
import { connection, connectionError } from "../state/watch";
import { Dialog } from "../ui/Dialog";
import { Header } from "./Header";
import { Holds } from "./Holds";

type LaterPages = typeof import("./laterPages");

/** It is null if the download has failed. */
const laterPages = signal<LaterPages | null | undefined>(undefined);

async function loadLaterPages() {
  laterPages.value = await import("./laterPages").catch(() => null);
}

function setTitle() {
  document.title = `${document.querySelector("h1")?.textContent} · Ferrite`;
}

/** Returns a page that loads its code when it is shown. */
const later = (name: Exclude<keyof LaterPages, `${string}Form`>) => (props: { id: string }) => {
  const pages = laterPages.value;
  useEffect(() => void loadLaterPages(), []);
  useEffect(setTitle);
  if (!pages) return <h1 class="note">{pages === null ? "This page could not be loaded. Reload the dashboard." : "Loading…"}</h1>;
  const Content = pages[name];
  return <Content {...props} />;
};

const SignIn = later("SignIn");

const PAGES = new Map<string, FunctionComponent<{ id: string }>>(
  Object.entries({
    map: MapPage,
    nodes: NodesPage,
    node: later("NodePage"),
    problems: later("ProblemsPage"),
    cluster: ClusterPage,
    consoles: later("ConsolesPage"),
    firmware: later("FirmwarePage"),
    jobs: JobsPage,
    job: later("JobPage"),
    enroll: later("EnrollPage"),
    tokens: later("TokensPage"),
  }),
);

function Page({ page, id }: { page: string; id: string }) {
  const [error] = useErrorBoundary((error) => console.error(error));
  useEffect(setTitle);
  const Content = PAGES.get(page);
  if (error)
    return (
      <div class="sheet">
        <h1>This page failed</h1>
        <p class="error">{messageOf(error)}</p>
      </div>
    );
  if (!Content)
    return (
      <div class="sheet">
        <h1>No such page</h1>
        <a class="link" href="#map">
          Show the map
        </a>
      </div>
    );
  return loaded.value ? <Content id={id} /> : <h1 class="note">Loading the fleet…</h1>;
}

function Notice() {
  const shown = notice.value;
  return (
    <div role="status">
      {shown && (
        <div class="notice">
          <span class={shown.failed ? "bad" : ""}>
            {shown.text}{" "}
            {shown.link && (
              <a class="link" href={shown.link}>
                Show
              </a>
            )}
          </span>
          <button class="quiet" aria-label="Dismiss" onClick={() => (notice.value = undefined)}>
            ×
          </button>
        </div>
      )}
    </div>
  );
}

/** The whole dashboard. */
export function App() {
  if (challenge.value) return <SignIn id="" />;
  const { page, id } = route.value;
  const offline = connection.value === "offline";
  return (
    <>
      <Header />
      <main class={offline ? "column offline" : "column"}>
        {offline && (
          <p class="error" role="alert">
            {connectionError.value} {loaded.value && "This is the last known state."} Trying again.
          </p>
        )}
        <Holds />
        <Page key={`${page}=${id}`} page={page} id={id} />
        <Notice />
      </main>
      <Dialog />
    </>
  );
}
